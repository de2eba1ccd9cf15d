package io.dure.group.share;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** The deadlines for the members' next heartbeats. They are not stored. */
final class MemberDeadlines {
  /** The time allowed for a live client to reconnect, as in a KIP-848 group. */
  private static final int RECONNECT_MS = 5_000;

  record MemberKey(String groupId, String memberId) {}

  /**
   * @param connectionId empty if this coordinator has received no heartbeat from the member
   * @param dueMs the time at which the next heartbeat is expected
   */
  private record Deadline(OptionalLong connectionId, long dueMs, long untilMs) {}

  private final Map<MemberKey, Deadline> deadlines = new LinkedHashMap<>();

  /** No deadline is earlier than this. */
  private long nextCheckMs = Long.MAX_VALUE;

  void expect(MemberKey member, OptionalLong connectionId, long dueMs, long untilMs) {
    deadlines.put(member, new Deadline(connectionId, dueMs, untilMs));
    nextCheckMs = Math.min(nextCheckMs, untilMs);
  }

  /**
   * Shortens the deadline of a member whose connection was closed, unless it has since sent a
   * heartbeat on another connection.
   */
  void connectionLost(MemberKey member, long connectionId, long nowMs) {
    Deadline known = deadlines.get(member);
    if (known != null && known.connectionId().equals(OptionalLong.of(connectionId))) {
      long untilMs = Math.max(nowMs, known.dueMs()) + RECONNECT_MS;
      expect(member, known.connectionId(), known.dueMs(), Math.min(untilMs, known.untilMs()));
    }
  }

  void forget(MemberKey member) {
    deadlines.remove(member);
  }

  /** Returns the members that have missed their deadline. The caller must forget them. */
  List<MemberKey> takeOverdue(long nowMs) {
    if (nowMs < nextCheckMs) {
      return List.of();
    }
    var overdue = new ArrayList<MemberKey>();
    nextCheckMs = Long.MAX_VALUE;
    deadlines.forEach((member, deadline) -> {
      if (deadline.untilMs() <= nowMs) {
        overdue.add(member);
      } else {
        nextCheckMs = Math.min(nextCheckMs, deadline.untilMs());
      }
    });
    return overdue;
  }
}
