package io.dure.mirror.coordinator;

import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/** Describes the groups that have offsets for the partitions of a promotion. */
final class GroupFindings {
  private GroupFindings() {}

  static MirrorFinding committing(String group) {
    return Code.GROUP_ACTIVE.of(
        group,
        "Group %s still commits offsets on the source. Stop its consumers."
            .formatted(Messages.quoted(group)));
  }

  static MirrorFinding unselected(Round round, String id, boolean wasCopied, List<String> typos) {
    String typo = typos.isEmpty() ? "" : Messages.quoted(typos.getFirst()) + " matches no group. ";
    String text =
        "Group %s is not selected, so its offsets in this cluster may be missing or stale. %sTo copy them, select it with %s --groups."
            .formatted(Messages.quoted(id), typo, Messages.command("alter", round.mirror()));
    return (wasCopied || !typo.isEmpty() ? Code.GROUP_NOT_SELECTED : Code.GROUP_OMITTED)
        .of(id, text);
  }

  static List<MirrorFinding> of(SourceGroups source) {
    List<MirrorFinding> found = new ArrayList<>(source.failures());
    source
        .groups()
        .forEach((id, group) -> {
          if (group.active()) {
            found.add(
                Code.GROUP_ACTIVE.of(
                    id,
                    "Group %s has members on the source. Stop its consumers and wait until their sessions have ended."
                        .formatted(Messages.quoted(id))));
          }
          if (!group.pending().isEmpty()) {
            found.add(
                Code.OPEN_TRANSACTION.of(
                    id,
                    "Group %s has offsets in an open transaction on the source. Stop its application, and wait until the transaction ends or times out."
                        .formatted(Messages.quoted(id))));
          }
        });
    return found;
  }

  /**
   * Compares the groups whose offsets were copied with both clusters afterwards.
   *
   * @param matches whether this cluster has a group's offsets, or a finding explains why not
   */
  static List<MirrorFinding> afterCopy(
      SourceGroups copied,
      SourceGroups source,
      BiPredicate<String, SourceGroups.Positions> matches) {
    List<MirrorFinding> found = of(source);
    source
        .groups()
        .forEach((id, group) -> {
          SourceGroups.Positions before = copied.groups().get(id);
          if (before != null
              && (!before.committed().equals(group.committed())
                  || !before.states().equals(group.states()))) {
            found.add(committing(id));
          } else if (before == null || !matches.test(id, group)) {
            String text =
                "The offsets of group %s differ between the clusters, and are copied again."
                    .formatted(Messages.quoted(id));
            found.add(Code.OFFSETS_PENDING.of(id, text));
          }
        });
    return found;
  }
}
