package io.dure.mirror.check;

import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.FeatureLevel;
import io.dure.mirror.coordinator.GroupOwner;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.CopiedGroupSettings;
import io.dure.mirror.source.Source;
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

  void run(Runnable done) {
    inspection.metadata().unlistedGroups().ifPresent(it -> inspection.findings().block(it, ""));
    inspection
        .source()
        .groups(
            inspection.metadata(),
            result ->
                result.handle(
                    groups -> check(groups, done),
                    reason -> {
                      inspection
                          .findings()
                          .block(
                              "The groups cannot be listed: " + reason + ".",
                              "Correct the cause, and run the check again.");
                      done.run();
                    }));
  }

  private void check(List<Source.Group> groups, Runnable done) {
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
    Set<String> topics = Set.copyOf(inspection.names());
    inspection
        .source()
        .committedOffsets(
            copied.subList(0, Math.min(copied.size(), MAX_SAMPLED)),
            results -> {
              results.forEach((group, result) ->
                  result.handle(
                      offsets -> {
                        if (offsets.committed().keySet().stream()
                            .anyMatch(it -> topics.contains(it.topic()))) {
                          withOffsets.add(group);
                        }
                      },
                      reason ->
                          findings.block(
                              "The offsets of groups cannot be read: " + reason + ".",
                              REMEDY,
                              group)));
              checkOwners(
                  copied.stream().filter(it -> withOffsets.contains(it.id())).toList(), done);
            });
  }

  private void checkOwners(List<Source.Group> groups, Runnable done) {
    Map<String, Boolean> isShare = new LinkedHashMap<>();
    groups.forEach(it -> isShare.put(it.id(), it.isShare()));
    GroupOwner.find(
        inspection.services(),
        isShare,
        owners -> {
          owners.forEach((id, owner) ->
              owner
                  .problem()
                  .ifPresent(it ->
                      inspection.findings().block("A group " + it.effect(), it.remedy(), id)));
          withOffsets.removeIf(it -> owners.get(it) == GroupOwner.CLUSTER);
          checkSettings(groups.stream().filter(it -> withOffsets.contains(it.id())).toList(), done);
        });
  }

  private void checkSettings(List<Source.Group> groups, Runnable done) {
    inspection
        .source()
        .groupSettings(
            groups,
            results -> {
              groups.forEach(it -> check(it, Objects.requireNonNull(results.get(it.id()))));
              done.run();
            });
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
