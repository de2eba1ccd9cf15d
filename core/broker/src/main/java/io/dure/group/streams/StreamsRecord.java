package io.dure.group.streams;

import io.dure.group.member.MemberAssignment;
import io.dure.group.member.PartitionSet;
import java.util.Optional;

/**
 * A change to the durable state of a streams group, as stored in {@code __consumer_offsets}. An
 * empty value is a tombstone.
 */
public sealed interface StreamsRecord {
  String groupId();

  /**
   * An epoch of the group.
   *
   * @param inputsHash identifies the tasks and the settings that the epoch's assignment depends on
   */
  record GroupEpoch(int number, long inputsHash) {}

  /** The epoch of a target assignment, and the wall-clock time at which it was computed. */
  record TargetEpoch(int number, long assignedMs) {}

  record OfEpoch(String groupId, Optional<GroupEpoch> value) implements StreamsRecord {}

  record OfTopology(String groupId, Optional<Topology> value) implements StreamsRecord {}

  record OfTargetEpoch(String groupId, Optional<TargetEpoch> value) implements StreamsRecord {}

  record OfMember(String groupId, String memberId, Optional<MemberDetails> value)
      implements StreamsRecord {}

  record OfTarget(String groupId, String memberId, Optional<PartitionSet<TaskKey>> value)
      implements StreamsRecord {}

  record OfAssignment(String groupId, String memberId, Optional<MemberAssignment<TaskKey>> value)
      implements StreamsRecord {}
}
