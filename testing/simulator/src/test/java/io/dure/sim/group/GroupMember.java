package io.dure.sim.group;

import io.dure.base.TopicId;
import io.dure.group.MemberRef;
import io.dure.group.member.PartitionSet;

/** A member of a consumer group. It owns the partitions that it may be reading. */
interface GroupMember extends Client {
  PartitionSet<TopicId> owned();

  /** Returns the identity with which the member commits offsets. */
  MemberRef committer();

  int epoch();

  /** Returns a name that changes each time the member restarts without partitions. */
  default String incarnation() {
    return name();
  }

  /** Leaves the group. */
  void leave();

  /** Drops the partitions that no longer exist, after topics were deleted or recreated. */
  void retainPartitions(PartitionSet<TopicId> existing);
}
