package io.dure.group;

import io.dure.group.consumer.HeartbeatResponse;
import io.dure.group.share.ShareContext;
import io.dure.group.share.ShareGroups;
import io.dure.group.share.ShareRecord;
import io.dure.metadata.ClusterImage;
import io.dure.wire.WireError;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Connects the rules in {@code group.share} to the shard, and ensures that a group ID belongs
 * either to a share group or to a group of another type.
 */
final class ShareBridge {
  private final GroupTable table;
  private final GroupSettings settings;
  private final ShareGroups groups;
  private ClusterImage image = ClusterImage.EMPTY;

  ShareBridge(GroupTable table, GroupSettings settings) {
    this.table = table;
    this.settings = settings;
    groups = new ShareGroups(table.shares(), settings.share(), settings.maxSubscriptionBytes());
  }

  /** Stores the image, unless a command has already brought a later one. */
  void onImage(ClusterImage next) {
    if (next.endOffset() >= image.endOffset()) {
      image = next;
    }
  }

  <R> void decide(long ticket, GroupCommand.OfShare<R> command, GroupDecisionBuilder decision) {
    onImage(command.image());
    decision.reply(
        ticket, new GroupResponse.OfShare<>(groups.decide(command.command(), context(decision))));
  }

  void onResume(GroupDecisionBuilder decision) {
    groups.resume(context(decision));
  }

  void onTime(GroupDecisionBuilder decision) {
    if (table.shares().size() > 0) {
      groups.removeExpiredMembers(context(decision));
    }
  }

  void forgetErasedTopics(GroupDecisionBuilder decision) {
    groups.forgetErasedTopics(context(decision));
  }

  List<GroupResponse.ListedGroup> list() {
    return groups.states().entrySet().stream()
        .filter(it -> isShareGroup(it.getKey()))
        .map(it ->
            new GroupResponse.ListedGroup(
                it.getKey(), ShareGroups.TYPE, it.getValue(), ShareGroups.TYPE))
        .toList();
  }

  /**
   * Handles a command for groups of other types that names a share group. Returns empty for all
   * other commands, including those that Kafka treats as if the group did not exist.
   */
  Optional<GroupResponse> intercept(GroupCommand<?> command, GroupDecisionBuilder decision) {
    if (table.shares().size() == 0) {
      return Optional.empty();
    }
    WireError notFound = WireError.GROUP_ID_NOT_FOUND;
    return switch (command) {
      case GroupCommand.DeleteGroup c when isShareGroup(c.groupId()) ->
          Optional.of(new GroupResponse.Deleted(groups.delete(c.groupId(), context(decision))));
      case GroupCommand.Join c when isShareGroup(c.groupId()) ->
          Optional.of(GroupResponse.Joined.rejected(WireError.INCONSISTENT_GROUP_PROTOCOL, ""));
      case GroupCommand.ConsumerHeartbeat c when isShareGroup(c.groupId()) ->
          Optional.of(
              new GroupResponse.ConsumerHeartbeatAccepted(
                  HeartbeatResponse.rejected(notFound, isNot("consumer", c.groupId()))));
      case GroupCommand.CommitOffsets c when isShareGroup(c.groupId()) ->
          Optional.of(
              new GroupResponse.Committed(Collections.nCopies(c.offsets().size(), notFound)));
      case GroupCommand.CommitInTransaction c when isShareGroup(c.groupId()) ->
          Optional.of(
              new GroupResponse.Committed(Collections.nCopies(c.offsets().size(), notFound)));
      case GroupCommand.ConsumerDescribe c when isShareGroup(c.groupId()) ->
          Optional.of(
              GroupResponse.ConsumerDescribed.rejected(notFound, isNot("consumer", c.groupId())));
      case GroupCommand.Describe c when isShareGroup(c.groupId()) ->
          Optional.of(
              new GroupResponse.Described(
                  notFound, isNot("classic", c.groupId()), "Dead", "", "", List.of()));
      default -> Optional.empty();
    };
  }

  /**
   * Returns whether the ID belongs to a share group. After a downgrade, an earlier release may have
   * given it to another group, which hides the share group until it is deleted.
   */
  private boolean isShareGroup(String groupId) {
    return table.shares().contains(groupId) && table.find(groupId).isEmpty();
  }

  private static String isNot(String type, String groupId) {
    return "Group " + groupId + " is not a " + type + " group.";
  }

  private ShareContext context(GroupDecisionBuilder decision) {
    return new ShareContext() {
      @Override
      public void store(ShareRecord record) {
        decision.store(new GroupRecord.OfShare(record));
      }

      @Override
      public long nowMs() {
        return decision.nowMs();
      }

      @Override
      public ClusterImage image() {
        return image;
      }

      @Override
      public boolean isOtherGroup(String groupId) {
        return table.find(groupId).isPresent();
      }

      @Override
      public boolean hasRoomForGroup() {
        return table.size() < settings.maxGroups();
      }
    };
  }
}
