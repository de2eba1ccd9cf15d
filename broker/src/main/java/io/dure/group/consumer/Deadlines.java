package io.dure.group.consumer;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The deadlines of a group's members: one for the next heartbeat, and one for the current
 * reconciliation step.
 */
final class Deadlines {
  private final Map<String, Session> sessions = new HashMap<>();
  private final Map<String, String> lastHeartbeatIds = new HashMap<>();

  /**
   * Members that have lost their connection, each with the shortened deadline for a heartbeat on a
   * new connection.
   */
  private final Map<String, Long> suspects = new HashMap<>();

  private final Map<String, Step> steps = new HashMap<>();

  /** The time of a member's last heartbeat, and the deadline for the next one. */
  private record Session(long fromMs, long untilMs) {
    static final Session NONE = new Session(Long.MIN_VALUE, Long.MAX_VALUE);
  }

  /**
   * The deadline for a member to revoke partitions, or first to acknowledge the partitions that it
   * was previously assigned.
   */
  private record Step(int epoch, MemberAssignment.Stage stage, long untilMs) {
    boolean isSame(ConsumerMember member) {
      return epoch == member.epoch() && stage == member.memberAssignment().stage();
    }
  }

  void expect(String memberId, long fromMs, long untilMs) {
    sessions.put(memberId, new Session(fromMs, untilMs));
    suspects.remove(memberId);
  }

  void recordHeartbeat(String memberId, String beat) {
    lastHeartbeatIds.put(memberId, beat);
  }

  /**
   * Shortens a member's deadline after its connection was closed, unless the member has sent a
   * heartbeat on another connection. This has no effect while all members are disconnected, because
   * no other member could take over the partitions.
   *
   * @param intervalMs the heartbeat interval
   * @param reconnectMs the time allowed for reconnecting, measured from when the heartbeat is due
   *     or from now, whichever is later
   * @return whether the deadline was shortened
   */
  boolean suspect(
      String memberId, String lastHeartbeatId, long nowMs, long intervalMs, long reconnectMs) {
    Session session = sessions.get(memberId);
    if (session == null || !lastHeartbeatId.equals(lastHeartbeatIds.get(memberId))) {
      return false;
    }
    long untilMs = Math.max(nowMs, session.fromMs + intervalMs) + reconnectMs;
    boolean sooner = untilMs < session.untilMs;
    if (sooner) {
      suspects.put(memberId, untilMs);
    }
    return sooner;
  }

  private long endOf(String memberId, Session session) {
    boolean hasConnectedMember = suspects.size() < sessions.size();
    return hasConnectedMember
        ? Math.min(session.untilMs, suspects.getOrDefault(memberId, Long.MAX_VALUE))
        : session.untilMs;
  }

  /**
   * Returns whether any member has lost its connection. That member may have died, in which case
   * its partitions will soon be reassigned.
   */
  boolean hasSuspects() {
    return !suspects.isEmpty();
  }

  /**
   * Sets the deadline of the member's current step. Further heartbeats in the same step do not
   * extend it.
   */
  void expectStep(ConsumerMember member, long untilMs) {
    Step running = steps.get(member.id());
    if (running == null || !running.isSame(member)) {
      steps.put(member.id(), new Step(member.epoch(), member.memberAssignment().stage(), untilMs));
    }
  }

  void completeStep(String memberId) {
    steps.remove(memberId);
  }

  void forget(String memberId) {
    sessions.remove(memberId);
    lastHeartbeatIds.remove(memberId);
    suspects.remove(memberId);
    steps.remove(memberId);
  }

  boolean isOverdue(String memberId, long nowMs) {
    return endOf(memberId, sessions.getOrDefault(memberId, Session.NONE)) <= nowMs
        || Optional.ofNullable(steps.get(memberId)).filter(s -> s.untilMs() <= nowMs).isPresent();
  }

  /** Returns the next deadline, or {@link Long#MAX_VALUE} if no deadline is set. */
  long nextMs() {
    long next = Long.MAX_VALUE;
    for (Map.Entry<String, Session> session : sessions.entrySet()) {
      next = Math.min(next, endOf(session.getKey(), session.getValue()));
    }
    for (Step step : steps.values()) {
      next = Math.min(next, step.untilMs());
    }
    return next;
  }
}
