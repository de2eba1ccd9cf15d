package io.dure.group.member;

import java.util.Optional;

/** The fields of a heartbeat that identify its sender. */
public interface Sender {
  int JOIN = 0;
  int LEAVE = -1;

  String memberId();

  /** Returns 0 to join, -1 to leave, or -2 if a static member leaves temporarily. */
  int memberEpoch();

  Optional<String> instanceId();

  default boolean joins() {
    return memberEpoch() == JOIN;
  }

  default boolean leaves() {
    return memberEpoch() < JOIN;
  }

  default boolean leavesTemporarily() {
    return memberEpoch() == MemberAssignment.LEAVE_STATIC_MEMBER_EPOCH;
  }
}
