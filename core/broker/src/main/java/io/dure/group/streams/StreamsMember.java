package io.dure.group.streams;

import io.dure.group.member.MemberAssignment;
import io.dure.group.member.Participant;
import java.util.Optional;

/** A stream thread, with its current assignment. */
public record StreamsMember(
    String id, MemberDetails details, MemberAssignment<TaskKey> memberAssignment)
    implements Participant<TaskKey> {
  @Override
  public Optional<String> instanceId() {
    return details.instanceId();
  }

  @Override
  public int rebalanceTimeoutMs() {
    return details.rebalanceTimeoutMs();
  }
}
