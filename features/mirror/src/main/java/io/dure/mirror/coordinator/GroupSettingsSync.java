package io.dure.mirror.coordinator;

import io.dure.metadata.ConfigResource;
import io.dure.metadata.MirrorChange;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.CopiedGroupSettings;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Copies the settings of groups of any type. Stateless.
 *
 * <p>A group's settings follow its offsets, so a group whose offsets are rejected keeps its own.
 * Dead-letter settings are never copied, because a mirror has no user with whose permissions the
 * broker could write.
 */
final class GroupSettingsSync {
  private static final int CONCURRENT_REQUESTS = 16;

  private GroupSettingsSync() {}

  /**
   * @param rejected the groups whose offsets were not accepted. Their settings are left unchanged,
   *     because another application in this cluster may use the ID
   */
  static Async<List<MirrorFinding>> run(Round round, SourceGroups source, Set<String> rejected) {
    List<MirrorFinding> findings = new ArrayList<>();
    return Async.each(
            source.ownedBy(GroupOwner.MIRROR).groups().entrySet(),
            CONCURRENT_REQUESTS,
            group ->
                copy(round, group.getKey(), group.getValue().settings(), rejected)
                    .accept(reasons -> {
                      if (!reasons.isEmpty()) {
                        findings.add(
                            finding(group.getKey(), group.getValue(), reasons)
                                .advisory(isSetLater(round, group.getValue(), reasons)));
                      }
                    }))
        .map(_ -> findings);
  }

  /** The settings for dead letters can be set only when their topic has been copied. */
  private static boolean isSetLater(
      Round round, SourceGroups.Positions group, List<String> reasons) {
    return round.isPreview()
        && group.settings() instanceof SourceResult.Ok<CopiedGroupSettings>(var settings)
        && reasons.equals(
            settings.omitted(round.image().configs().of(ConfigResource.group(settings.group()))));
  }

  /** Returns the reasons for which the settings are not copied completely. */
  private static Async<List<String>> copy(
      Round round, String group, SourceResult<CopiedGroupSettings> read, Set<String> rejected) {
    return switch (read) {
      case SourceResult.Ok<CopiedGroupSettings>(var settings) ->
          follow(round, group, settings, rejected.contains(group));
      case SourceResult.Failed<CopiedGroupSettings>(String reason, _) ->
          Async.of(List.of(Messages.because("They cannot be read", reason)));
    };
  }

  private static Async<List<String>> follow(
      Round round, String group, CopiedGroupSettings settings, boolean isRejected) {
    Optional<String> disabled = settings.typeRejection(round.image());
    if (disabled.isPresent()) {
      return Async.of(List.of(disabled.get()));
    }
    Map<String, String> overrides = round.image().configs().of(ConfigResource.group(group));
    List<String> reasons = new ArrayList<>(settings.omitted(overrides));
    var changes = settings.changes(overrides);
    if (changes.isEmpty()) {
      return Async.of(reasons);
    }
    if (isRejected) {
      reasons.add("They are copied after its offsets.");
      return Async.of(reasons);
    }
    return round
        .change(
            new MirrorChange.FollowGroup(
                round.mirror().id(), round.mirror().step(), group, changes))
        .accept(problems -> problems.forEach(it -> reasons.add(it.message())))
        .orElse(Unit.UNIT, e -> reasons.add(e.text()))
        .map(_ -> reasons);
  }

  private static MirrorFinding finding(String id, SourceGroups.Positions group, List<String> why) {
    return Code.GROUP_SETTINGS_NOT_COPIED
        .of(
            id,
            "The settings of group %s are not copied completely. %s"
                .formatted(Messages.quoted(id), String.join(" ", why)))
        .in(group.topics());
  }
}
