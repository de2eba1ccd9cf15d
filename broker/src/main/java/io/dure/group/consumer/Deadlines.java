package io.dure.group.consumer;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The deadlines of a group's members: for the next heartbeat, and for the current step of their
 * reconciliation.
 */
final class Deadlines {
  private final Map<String, Session> sessions = new HashMap<>();
  private final Map<String, String> lastBeats = new HashMap<>();

  /**
   * Members that lost their connection, with the earlier deadline for a heartbeat over another one.
   */
  private final Map<String, Long> suspects = new HashMap<>();

  private final Map<String, Step> steps = new HashMap<>();

  /** The time of a member's last heartbeat, and the deadline for the next one. */
  private record Session(long fromMs, long untilMs) {
    static final Session NONE = new Session(Long.MIN_VALUE, Long.MAX_VALUE);
  }

  /**
   * The deadline for a member to revoke partitions, or to take those that it was assigned before
   * that.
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

  void heard(String memberId, String beat) {
    lastBeats.put(memberId, beat);
  }

  /**
   * Moves a member's deadline forward after its connection was closed, unless it has sent a
   * heartbeat over another one. This has no effect while all members have lost their connections:
   * no other member could take the partitions.
   *
   * @param intervalMs the heartbeat interval
   * @param reconnectMs time for reconnecting, after the heartbeat is due or from now, whichever is
   *     later
   * @return whether the deadline is earlier now
   */
  boolean suspect(String memberId, String lastBeat, long nowMs, long intervalMs, long reconnectMs) {
    Session session = sessions.get(memberId);
    if (session == null || !lastBeat.equals(lastBeats.get(memberId))) {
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
    boolean somebodyElseIsThere = suspects.size() < sessions.size();
    return somebodyElseIsThere
        ? Math.min(session.untilMs, suspects.getOrDefault(memberId, Long.MAX_VALUE))
        : session.untilMs;
  }

  /**
   * Returns whether a member has lost its connection. It may be dead, and then the others soon get
   * its partitions.
   */
  boolean suspectsSomebody() {
    return !suspects.isEmpty();
  }

  /**
   * Sets the deadline of the member's current step. Further heartbeats in the same step do not
   * prolong it.
   */
  void expectStep(ConsumerMember member, long untilMs) {
    Step running = steps.get(member.id());
    if (running == null || !running.isSame(member)) {
      steps.put(member.id(), new Step(member.epoch(), member.memberAssignment().stage(), untilMs));
    }
  }

  void tookStep(String memberId) {
    steps.remove(memberId);
  }

  void forget(String memberId) {
    sessions.remove(memberId);
    lastBeats.remove(memberId);
    suspects.remove(memberId);
    steps.remove(memberId);
  }

  boolean isOverdue(String memberId, long nowMs) {
    return endOf(memberId, sessions.getOrDefault(memberId, Session.NONE)) <= nowMs
        || Optional.ofNullable(steps.get(memberId)).filter(s -> s.untilMs() <= nowMs).isPresent();
  }

  /** The next deadline; {@link Long#MAX_VALUE} if there is none. */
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
