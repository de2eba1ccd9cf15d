package io.dure.group.member;

import java.util.Optional;

/** A member of a {@link Roster}. */
public interface Participant<K extends Comparable<K>> {
  String id();

  /** Returns the instance ID of a static member (KIP-345). */
  Optional<String> instanceId();

  int rebalanceTimeoutMs();

  MemberAssignment<K> memberAssignment();

  default int epoch() {
    return memberAssignment().epoch();
  }

  /** Returns the session timeout of a member that uses the classic protocol. */
  default Optional<Integer> classicSessionMs() {
    return Optional.empty();
  }

  default boolean isClassic() {
    return classicSessionMs().isPresent();
  }
}
