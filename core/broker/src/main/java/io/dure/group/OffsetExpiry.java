package io.dure.group;

import io.dure.group.classic.GroupPhase;
import io.dure.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;

/**
 * Deletes offsets that have been unused for the retention period, and empty groups that have no
 * offsets. The offsets of a deleted topic do not expire while it can be restored.
 */
final class OffsetExpiry {
  private final GroupTable table;
  private final GroupSettings settings;
  private final GroupClusterView cluster;

  OffsetExpiry(GroupTable table, GroupSettings settings, GroupClusterView cluster) {
    this.cluster = cluster;
    this.table = table;
    this.settings = settings;
  }

  void check(GroupDecisionBuilder decision) {
    for (Group group : table.all()) {
      if (isSubscriptionUnknown(group)) {
        continue;
      }
      var gone = new ArrayList<GroupRecord>();
      Optional<Set<String>> read = group.subscribedTopics();
      group
          .offsets()
          .forEach((topic, partition, offset) -> {
            Optional<TopicImage> owner = cluster.topicByStorageName(topic);
            String name = owner.map(TopicImage::name).orElse(topic);
            if (!group.offsets().hasPending(topic, partition)
                && owner.filter(TopicImage::isDeleted).isEmpty()
                && isExpired(group, read, name, offset, decision.wallMs())) {
              gone.add(group.offsets().tombstone(topic, partition));
            }
          });
      gone.forEach(decision::store);
      boolean stillThere = table.find(group.id()).isPresent();
      if (stillThere && group.isEmpty() && group.offsets().isEmpty() && group.pendingCount() == 0) {
        GroupAdminRules.deleteGroup(group, decision);
      }
    }
  }

  private boolean isSubscriptionUnknown(Group group) {
    return group
        .roster()
        .filter(it -> !it.isSubscriptionKnown() || cluster.refresh().isPending(group.id()))
        .isPresent();
  }

  /**
   * Returns whether an offset has expired. The retention period starts
   *
   * <ul>
   *   <li>in an empty classic group: when the group became empty, or at the commit if that is
   *       later;
   *   <li>in a group that never had members, and for topics to which no member subscribes: at the
   *       commit.
   * </ul>
   *
   * <p>A retention time sent by the client (OffsetCommit up to version 4) takes precedence.
   */
  private boolean isExpired(
      Group group, Optional<Set<String>> read, String topic, StoredOffset offset, long wallMs) {
    if (group.roster().isPresent()) {
      boolean isRead = read.isPresent() && read.get().contains(topic);
      return !isRead && isExpired(offset, offset.commitMs(), wallMs);
    }
    return switch (group.phase()) {
      case GroupPhase.Empty e -> {
        long sinceMs =
            group.protocolType().isEmpty()
                ? offset.commitMs()
                : Math.max(e.sinceWallMs(), offset.commitMs());
        yield isExpired(offset, sinceMs, wallMs);
      }
      case GroupPhase.Stable _ ->
          read.isPresent()
              && !read.get().contains(topic)
              && isExpired(offset, offset.commitMs(), wallMs);
      case GroupPhase.Gathering _, GroupPhase.Rejoining _, GroupPhase.Completing _ -> false;
    };
  }

  private boolean isExpired(StoredOffset offset, long sinceMs, long wallMs) {
    return offset.expireMs() >= 0
        ? wallMs >= offset.expireMs()
        : wallMs - sinceMs >= settings.offsetRetentionMs();
  }
}
