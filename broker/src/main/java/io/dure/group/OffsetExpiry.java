package io.dure.group;

import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;

/** Deletes offsets that were unused for the retention time, and empty groups without offsets. */
final class OffsetExpiry {
  private final GroupTable table;
  private final GroupSettings settings;

  OffsetExpiry(GroupTable table, GroupSettings settings) {
    this.table = table;
    this.settings = settings;
  }

  void check(GroupDecisionBuilder decision) {
    for (Group group : table.all()) {
      var gone = new ArrayList<GroupRecord>();
      Optional<Set<String>> read = group.subscribedTopics();
      group
          .offsets()
          .forEach((topic, partition, offset) -> {
            if (!group.offsets().hasPending(topic, partition)
                && isPast(group, read, topic, offset, decision.wallMs())) {
              gone.add(new GroupRecord.OffsetForgotten(group.id(), topic, partition));
            }
          });
      gone.forEach(decision::store);
      boolean stillThere = table.find(group.id()).isPresent();
      if (stillThere && group.isEmpty() && group.offsets().isEmpty() && group.pendingCount() == 0) {
        GroupAdminRules.forgetGroup(group, decision);
      }
    }
  }

  /**
   * Returns whether an offset has expired. Its retention time begins
   *
   * <ul>
   *   <li>in an empty classic group: when the group became empty or, if later, at the commit;
   *   <li>in a group that never had members, and for topics to which no member subscribes: at the
   *       commit.
   * </ul>
   *
   * <p>A retention time sent by the client (OffsetCommit up to version 4) takes precedence.
   */
  private boolean isPast(
      Group group, Optional<Set<String>> read, String topic, StoredOffset offset, long wallMs) {
    if (group.consumer().isPresent()) {
      boolean isRead = read.isPresent() && read.get().contains(topic);
      return !isRead && isPast(offset, offset.commitMs(), wallMs);
    }
    return switch (group.phase()) {
      case GroupPhase.Empty e -> {
        long sinceMs =
            group.protocolType().isEmpty()
                ? offset.commitMs()
                : Math.max(e.sinceWallMs(), offset.commitMs());
        yield isPast(offset, sinceMs, wallMs);
      }
      case GroupPhase.Stable _ ->
          read.isPresent()
              && !read.get().contains(topic)
              && isPast(offset, offset.commitMs(), wallMs);
      case GroupPhase.Gathering _, GroupPhase.Rejoining _, GroupPhase.Completing _ -> false;
    };
  }

  private boolean isPast(StoredOffset offset, long sinceMs, long wallMs) {
    return offset.expireMs() >= 0
        ? wallMs >= offset.expireMs()
        : wallMs - sinceMs >= settings.offsetRetentionMs();
  }
}
