package io.dure.group.member;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The deadlines for the members' next heartbeats, and their connections. They are not stored.
 *
 * <p>A closed connection does not end a session, because a restarting proxy looks like a killed
 * process. A member that stays disconnected only becomes <em>absent</em>, and gives way to a
 * request that needs an empty group.
 *
 * @param <I> identifies a member
 */
public final class Sessions<I> {
  /** How late the heartbeat of a disconnected member is when it becomes absent. */
  private static final int RECONNECT_MS = 5_000;

  /** The connection of a member's last heartbeat, and the time at which the next one is due. */
  private record Connection(String name, long dueMs) {}

  private final Map<I, Long> ends = new LinkedHashMap<>();
  private final Map<I, Connection> connections = new HashMap<>();
  private final Map<I, Long> absentFromMs = new HashMap<>();

  public void expect(I member, long untilMs) {
    ends.put(member, untilMs);
    absentFromMs.remove(member);
  }

  /** Records the name by which the loss of the member's latest connection will be reported. */
  public void recordConnection(I member, String name, long heartbeatDueMs) {
    connections.put(member, new Connection(name, heartbeatDueMs));
  }

  /** Forgets a closed connection, unless the member has sent a heartbeat on another one. */
  public void disconnect(I member, String name, long nowMs) {
    Connection latest = connections.get(member);
    if (latest != null && latest.name.equals(name)) {
      connections.remove(member);
      absentFromMs.put(member, Math.max(nowMs, latest.dueMs) + RECONNECT_MS);
    }
  }

  public boolean isConnected(I member) {
    return connections.containsKey(member);
  }

  public boolean isAbsent(I member, long nowMs) {
    return absentFromMs.getOrDefault(member, Long.MAX_VALUE) <= nowMs;
  }

  /** Ends the session of a disconnected member when it becomes absent. */
  public void endWhenAbsent(I member) {
    ends.computeIfPresent(
        member, (_, end) -> Math.min(end, absentFromMs.getOrDefault(member, end)));
  }

  /** Returns the member's deadline, or {@link Long#MAX_VALUE} if it has none. */
  public long endOf(I member) {
    return ends.getOrDefault(member, Long.MAX_VALUE);
  }

  public void forget(I member) {
    ends.remove(member);
    connections.remove(member);
    absentFromMs.remove(member);
  }

  /** Returns the members that have missed their deadline. */
  public List<I> overdue(long nowMs) {
    return ends.keySet().stream().filter(member -> endOf(member) <= nowMs).toList();
  }

  /** Returns the next deadline, or {@link Long#MAX_VALUE} if no deadline is set. */
  public long nextMs() {
    long next = Long.MAX_VALUE;
    for (long end : ends.values()) {
      next = Math.min(next, end);
    }
    return next;
  }
}
