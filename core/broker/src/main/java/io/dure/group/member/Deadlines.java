package io.dure.group.member;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The deadlines of a group's members: one for the next heartbeat, and one for the current
 * reconciliation step.
 */
final class Deadlines {
  private final Sessions<String> sessions = new Sessions<>();
  private final Map<String, Step> steps = new HashMap<>();

  /**
   * The deadline for a member to revoke partitions, or first to acknowledge the partitions that it
   * was previously assigned.
   */
  private record Step(int epoch, MemberAssignment.Stage stage, long untilMs) {
    boolean isSame(Participant<?> member) {
      return epoch == member.epoch() && stage == member.memberAssignment().stage();
    }
  }

  Sessions<String> sessions() {
    return sessions;
  }

  /**
   * Sets the deadline of the member's current step. Further heartbeats in the same step do not
   * extend it.
   */
  void expectStep(Participant<?> member, long untilMs) {
    Step running = steps.get(member.id());
    if (running == null || !running.isSame(member)) {
      steps.put(member.id(), new Step(member.epoch(), member.memberAssignment().stage(), untilMs));
    }
  }

  void completeStep(String memberId) {
    steps.remove(memberId);
  }

  void forget(String memberId) {
    sessions.forget(memberId);
    steps.remove(memberId);
  }

  boolean isOverdue(String memberId, long nowMs) {
    return sessions.endOf(memberId) <= nowMs
        || Optional.ofNullable(steps.get(memberId)).filter(s -> s.untilMs() <= nowMs).isPresent();
  }

  /** Returns the next deadline, or {@link Long#MAX_VALUE} if no deadline is set. */
  long nextMs() {
    long next = sessions.nextMs();
    for (Step step : steps.values()) {
      next = Math.min(next, step.untilMs());
    }
    return next;
  }
}
