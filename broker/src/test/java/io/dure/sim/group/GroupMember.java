package io.dure.sim.group;

import io.dure.base.TopicId;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.MemberRef;
import io.dure.group.member.PartitionSet;
import java.util.Optional;

/**
 * A simulated group member. It schedules its own actions and owns the partitions that it may be
 * reading.
 */
interface GroupMember {
  String name();

  /** Returns the time at which the member acts next. */
  long nextActMs();

  void act();

  void onResponse(long ticket, GroupResponse response);

  /** Called when the connection on which the member expected a response has failed. */
  void onConnectionFailed(long ticket);

  /**
   * Returns the notification that the coordinator may receive when the member's process has died,
   * if any.
   */
  default Optional<GroupCommand.ConnectionLost> deathNotice() {
    return Optional.empty();
  }

  /** Returns a delayed notification about an earlier connection of the member. */
  default Optional<GroupCommand.ConnectionLost> lateNotice() {
    return Optional.empty();
  }

  /**
   * Disconnects the member for {@code ms}. Returns the notification that the coordinator receives
   * immediately.
   */
  default Optional<GroupCommand.ConnectionLost> disconnect(long ms) {
    return Optional.empty();
  }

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
