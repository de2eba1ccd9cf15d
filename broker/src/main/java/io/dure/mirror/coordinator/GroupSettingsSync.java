package io.dure.mirror.coordinator;

import io.dure.metadata.ConfigResource;
import io.dure.metadata.MirrorChange;
import io.dure.mirror.source.CopiedGroupSettings;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Copies the settings of groups of any type. Stateless. */
final class GroupSettingsSync {
  private static final int CONCURRENT_REQUESTS = 16;

  private GroupSettingsSync() {}

  /**
   * @param rejected the groups whose offsets were not accepted. Their settings are left unchanged,
   *     because another application in this cluster may use the ID
   */
  static void run(
      Round round, SourceGroups source, Set<String> rejected, Consumer<List<MirrorFinding>> done) {
    List<MirrorFinding> findings = new ArrayList<>();
    Tasks.run(
        source.ownedBy(GroupOwner.MIRROR).groups().entrySet(),
        CONCURRENT_REQUESTS,
        (group, next) -> {
          String id = group.getKey();
          Consumer<List<String>> finish =
              reasons -> {
                if (!reasons.isEmpty()) {
                  findings.add(finding(id, group.getValue(), reasons));
                }
                next.run();
              };
          group
              .getValue()
              .settings()
              .handle(
                  settings -> copy(round, id, settings, rejected.contains(id), finish),
                  reason ->
                      finish.accept(List.of(Messages.because("They cannot be read", reason))));
        },
        () -> done.accept(findings));
  }

  private static void copy(
      Round round,
      String group,
      CopiedGroupSettings settings,
      boolean isRejected,
      Consumer<List<String>> done) {
    Optional<String> disabled = settings.streamsRejection(round.image());
    if (disabled.isPresent()) {
      done.accept(List.of("It is a streams group.", disabled.get()));
      return;
    }
    Map<String, String> overrides = round.image().configs().of(ConfigResource.group(group));
    List<String> reasons = new ArrayList<>(settings.omitted(overrides));
    Consumer<List<String>> finish =
        more -> {
          reasons.addAll(more);
          done.accept(reasons);
        };
    var changes = settings.changes(overrides);
    if (changes.isEmpty() || isRejected) {
      finish.accept(changes.isEmpty() ? List.of() : List.of("They are copied after its offsets."));
      return;
    }
    round.change(
        new MirrorChange.FollowGroup(round.mirror().id(), round.mirror().step(), group, changes),
        problems -> finish.accept(problems.stream().map(MirrorChange.Problem::message).toList()),
        reason -> finish.accept(List.of(reason)));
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
