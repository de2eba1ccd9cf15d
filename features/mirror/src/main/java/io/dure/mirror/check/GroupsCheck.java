package io.dure.mirror.check;

import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.FeatureLevel;
import io.dure.mirror.coordinator.GroupOwner;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.CopiedGroupSettings;
import io.dure.mirror.source.Source;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Checks that the groups of the source and their offsets and settings can be copied. */
final class GroupsCheck {
  private static final int MAX_SAMPLED = 2_000;
  private static final String REMEDY = "Correct the cause, or select other groups with --groups.";

  private final Inspection inspection;
  private final List<String> withOffsets = new ArrayList<>();
  private int count;

  GroupsCheck(Inspection inspection) {
    this.inspection = inspection;
  }

  /** Returns the number of selected groups. */
  int count() {
    return count;
  }

  /** Returns the sampled groups that would be copied. */
  List<String> withOffsets() {
    return withOffsets;
  }

  Async<Unit> run() {
    Findings findings = inspection.findings();
    inspection.metadata().unlistedGroups().ifPresent(it -> findings.block(it, ""));
    Async<SourceResult<List<Source.Group>>> listed =
        (done, _) -> inspection.source().groups(inspection.metadata(), done);
    return listed
        .map(SourceResult::orElseThrow)
        .map(this::select)
        .then(this::checkOffsets)
        .then(this::checkOwners)
        .then(this::checkSettings)
        .orElse(
            Unit.UNIT,
            e ->
                findings.block(
                    "The groups cannot be listed: " + e.text() + ".",
                    "Correct the cause, and run the check again."));
  }

  /** Returns a sample of the selected groups. */
  private List<Source.Group> select(List<Source.Group> groups) {
    List<String> ids = groups.stream().map(Source.Group::id).toList();
    inspection.findings().noteUnmatched("--groups", inspection.options().groups(), ids);
    Findings findings = inspection.findings();
    List<Source.Group> copied =
        groups.stream().filter(it -> inspection.selection().copiesGroup(it.id())).toList();
    count = copied.size();
    if (copied.size() > MAX_SAMPLED) {
      findings.note(
          "The offsets were checked for %d of %d groups.".formatted(MAX_SAMPLED, copied.size()),
          "To check the others, select fewer groups with --groups.");
    }
    return copied.subList(0, Math.min(copied.size(), MAX_SAMPLED));
  }

  /** Returns the groups with offsets for the selected topics. */
  private Async<List<Source.Group>> checkOffsets(List<Source.Group> groups) {
    Set<String> topics = Set.copyOf(inspection.names());
    Async<Map<String, SourceResult<Source.GroupOffsets>>> read =
        (done, _) -> inspection.source().committedOffsets(groups, done);
    return read.accept(results -> results.forEach((id, it) -> onOffsets(id, it, topics)))
        .map(_ -> stillCopied(groups));
  }

  private void onOffsets(
      String group, SourceResult<Source.GroupOffsets> result, Set<String> topics) {
    result.handle(
        offsets -> {
          if (offsets.committed().keySet().stream().anyMatch(it -> topics.contains(it.topic()))) {
            withOffsets.add(group);
          }
        },
        reason ->
            inspection
                .findings()
                .block("The offsets of groups cannot be read: " + reason + ".", REMEDY, group));
  }

  /** Returns the groups that do not belong to this cluster. */
  private Async<List<Source.Group>> checkOwners(List<Source.Group> groups) {
    Map<String, Boolean> isShare = new LinkedHashMap<>();
    groups.forEach(it -> isShare.put(it.id(), it.isShare()));
    return GroupOwner.find(inspection.services(), isShare)
        .map(owners -> {
          owners.forEach((id, owner) ->
              owner
                  .problem()
                  .ifPresent(it ->
                      inspection.findings().block("A group " + it.effect(), it.remedy(), id)));
          withOffsets.removeIf(it -> owners.get(it) == GroupOwner.CLUSTER);
          return stillCopied(groups);
        });
  }

  private List<Source.Group> stillCopied(List<Source.Group> groups) {
    return groups.stream().filter(it -> withOffsets.contains(it.id())).toList();
  }

  private Async<Unit> checkSettings(List<Source.Group> groups) {
    Async<Map<String, SourceResult<CopiedGroupSettings>>> read =
        (done, _) -> inspection.source().groupSettings(groups, done);
    return read.accept(
        results -> groups.forEach(it -> check(it, Objects.requireNonNull(results.get(it.id())))));
  }

  private void check(Source.Group group, SourceResult<CopiedGroupSettings> result) {
    Findings findings = inspection.findings();
    ClusterImage image = inspection.image();
    if (group.isShare()) {
      FeatureLevel.SHARE_GROUPS
          .rejection(image)
          .ifPresent(why -> findings.block("Share groups cannot be copied.", why, group.id()));
    }
    result.handle(
        settings -> {
          settings
              .streamsRejection(image)
              .ifPresent(why -> findings.block("Streams groups cannot run here.", why, group.id()));
          for (String omitted :
              settings.omitted(image.configs().of(ConfigResource.group(group.id())))) {
            findings.note(
                "A group setting is not copied: " + omitted,
                "It blocks a promotion until this cluster has it too, or you accept the difference.",
                group.id());
          }
        },
        reason ->
            findings.block(
                "The settings of groups cannot be read: " + reason + ".", REMEDY, group.id()));
  }
}
