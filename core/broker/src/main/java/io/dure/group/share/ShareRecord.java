package io.dure.group.share;

import io.dure.base.PartitionId;
import io.dure.rpc.SharePage;

/** A change to the durable state of a share group. */
public sealed interface ShareRecord {
  String groupId();

  /**
   * Creates the group or starts a new epoch.
   *
   * @param topicsHash identifies the partitions of all subscribed topics in this epoch
   */
  record GroupStored(String groupId, int epoch, long topicsHash) implements ShareRecord {}

  record GroupForgotten(String groupId) implements ShareRecord {}

  record MemberStored(String groupId, ShareMember member) implements ShareRecord {}

  record MemberForgotten(String groupId, String memberId) implements ShareRecord {}

  record HeaderStored(String groupId, PartitionId partition, StateHeader header)
      implements ShareRecord {}

  record HeaderForgotten(String groupId, PartitionId partition) implements ShareRecord {}

  record PageStored(String groupId, PartitionId partition, SharePage page) implements ShareRecord {}

  record PageForgotten(String groupId, PartitionId partition, long from) implements ShareRecord {}
}
