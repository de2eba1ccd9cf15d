package io.dure.sim.group;

import io.dure.group.GroupAnswer;
import io.dure.group.GroupCommand;
import io.dure.group.MemberRef;
import io.dure.group.consumer.PartitionSet;
import java.util.Optional;

/**
 * A simulated group member. It acts at times that it chooses itself, and owns the partitions that
 * it may be reading.
 */
interface GroupMember {
  String name();

  /** The time at which the member acts next. */
  long nextActMs();

  void act();

  void answered(long ticket, GroupAnswer answer);

  /** The connection broke on which the member expected the answer. */
  void broken(long ticket);

  /**
   * The notice that the coordinator may get when the member's process has died; empty if there is
   * none.
   */
  default Optional<GroupCommand.ConnectionLost> deathNotice() {
    return Optional.empty();
  }

  /** A late notice about an earlier connection of the member. */
  default Optional<GroupCommand.ConnectionLost> lateNotice() {
    return Optional.empty();
  }

  /**
   * Cuts the member's connection for {@code ms}. Returns the notice that the coordinator gets at
   * once.
   */
  default Optional<GroupCommand.ConnectionLost> cutOff(long ms) {
    return Optional.empty();
  }

  PartitionSet owned();

  /** The identity with which the member commits offsets. */
  MemberRef committer();

  int epoch();

  /** A name that changes each time the member starts again without partitions. */
  default String life() {
    return name();
  }

  /** Leaves the group. */
  void leave();

  /** Topics were deleted or created again: the member owns only partitions that exist. */
  void forgetTopics(PartitionSet existing);
}
