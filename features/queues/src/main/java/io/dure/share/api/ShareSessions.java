package io.dure.share.api;

import static io.dure.memory.Budget.FETCH_SESSIONS;

import io.dure.base.Identity;
import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.memory.MemoryBudget;
import io.dure.memory.MemoryBudget.Growth;
import io.dure.memory.MemoryBudgets;
import io.dure.rpc.ShareKey;
import io.dure.runtime.loop.Loop;
import io.dure.share.api.ShareSession.Member;
import io.dure.share.core.ShareDefaults;
import io.dure.share.core.ShareError;
import io.dure.share.host.Deliveries;
import io.dure.wire.ConnectionSignals;
import io.dure.wire.WireError;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.requests.ShareRequestMetadata;
import org.jspecify.annotations.Nullable;

/**
 * The share sessions of this broker. Thread-safe, because a member that reconnects may be served by
 * another event loop: each request replaces the member's immutable session atomically.
 *
 * <p>The end of a session releases the member's records. As in Kafka, forgetting a partition or
 * replacing a session does not, because the member may still acknowledge them.
 */
final class ShareSessions {
  /**
   * How long a session outlasts the locks of its last request. This removes the sessions of
   * connections whose end was not reported; see {@link ConnectionSignals#whenClosed}.
   */
  static final long MAX_IDLE_MS = 600_000;

  static final long CHECK_INTERVAL_MS = 60_000;

  private static final String CALLBACK_NAME = "share sessions";

  private static final Outcome NOT_FOUND =
      rejected(
          WireError.SHARE_SESSION_NOT_FOUND,
          "The member has no share session with this broker. Open one with epoch 0.");

  sealed interface Outcome {
    /**
     * @param added the partitions that the request added to the session
     */
    record Accepted(ShareSession session, List<PartitionId> added) implements Outcome {}

    record Rejected(ShareError error) implements Outcome {}
  }

  private final Cluster cluster;
  private final Deliveries deliveries;
  private final ShareDefaults defaults;
  private final MemoryBudget memory;
  private final Loop home;
  private final ConcurrentHashMap<Member, ShareSession> sessions = new ConcurrentHashMap<>();

  /** Confined to {@link #home}. */
  private boolean checkScheduled;

  ShareSessions(
      Cluster cluster,
      Deliveries deliveries,
      ShareDefaults defaults,
      MemoryBudgets memory,
      Loop home) {
    this.cluster = cluster;
    this.deliveries = deliveries;
    this.defaults = defaults;
    this.memory = memory.of(FETCH_SESSIONS);
    this.home = home;
  }

  /**
   * Opens a session, replacing the member's earlier one. Concurrent calls can exceed the number of
   * sessions by one session per event loop.
   */
  Outcome open(Member member, ConnectionSignals connection, List<PartitionId> partitions) {
    while (true) {
      ShareSession old = sessions.get(member);
      if (old == null && sessions.size() >= defaults.maxSessions()) {
        return rejected(
            WireError.SHARE_SESSION_LIMIT_REACHED,
            ("The broker has reached its limit of %d share sessions. Close unused share consumers"
                    + " or raise group.share.max.share.sessions.")
                .formatted(defaults.maxSessions()));
      }
      ShareSession opened =
          (old == null ? ShareSession.empty(member, connection) : old)
              .withPartitions(new LinkedHashSet<>(partitions))
              .afterRequest(connection, ShareRequestMetadata.INITIAL_EPOCH, cluster.nowMs());
      if (!reserve(old, opened)) {
        return outOfMemory();
      }
      if (tryReplace(old, opened)) {
        home.execute(this::scheduleCheck);
        return new Outcome.Accepted(opened, opened.partitions());
      }
    }
  }

  /** Continues a session. After the final epoch, the caller must call {@link #end}. */
  Outcome resume(
      Member member,
      ConnectionSignals connection,
      int epoch,
      List<PartitionId> listed,
      List<PartitionId> forgotten) {
    while (true) {
      ShareSession old = sessions.get(member);
      if (old == null) {
        return NOT_FOUND;
      }
      if (epoch != old.epoch() && epoch != ShareRequestMetadata.FINAL_EPOCH) {
        return rejected(
            WireError.INVALID_SHARE_SESSION_EPOCH,
            "The share session expects epoch %d, not %d. Open a new session with epoch 0."
                .formatted(old.epoch(), epoch));
      }
      ShareSession next =
          old.update(listed, forgotten).afterRequest(connection, epoch, cluster.nowMs());
      if (!reserve(old, next)) {
        end(old);
        return outOfMemory();
      }
      if (tryReplace(old, next)) {
        return new Outcome.Accepted(next, added(old, next));
      }
    }
  }

  private static List<PartitionId> added(ShareSession old, ShareSession next) {
    if (Identity.same(old.partitions(), next.partitions())) {
      return List.of();
    }
    var added = new LinkedHashSet<>(next.partitions());
    old.partitions().forEach(added::remove);
    return List.copyOf(added);
  }

  private boolean reserve(@Nullable ShareSession old, ShareSession next) {
    return memory.tryReserve(Growth.OPERATION, Math.max(0, growth(old, next)));
  }

  private static long growth(@Nullable ShareSession old, ShareSession next) {
    return next.sizeBytes() - (old == null ? 0 : old.sizeBytes());
  }

  private Outcome outOfMemory() {
    memory.countRejection("a share session");
    return rejected(
        WireError.SHARE_SESSION_LIMIT_REACHED,
        "The broker's memory for fetch sessions is exhausted. Close unused consumers or give the"
            + " broker a larger heap.");
  }

  /** Replaces a session after {@link #reserve}, and releases the memory that is not needed. */
  private boolean tryReplace(@Nullable ShareSession old, ShareSession next) {
    boolean replaced =
        old == null
            ? sessions.putIfAbsent(next.member(), next) == null
            : sessions.replace(next.member(), old, next);
    long growth = growth(old, next);
    memory.release(Math.max(0, replaced ? -growth : growth));
    if (!replaced) {
      return false;
    }
    ConnectionSignals connection = next.connection();
    // A member sends nothing while it processes its records, and a close would release them.
    connection.allowIdle(defaults.forGroup(cluster.image(), next.member().groupId()).lockMs());
    if (old == null || !Identity.same(old.connection(), connection)) {
      // One callback for all sessions of the connection, which keeps only a few.
      connection.whenClosed(CALLBACK_NAME, () -> endAllOf(connection));
    }
    return true;
  }

  /** Returns false if the session has ended or has received a later request. */
  boolean isCurrent(ShareSession session) {
    return Identity.same(sessions.get(session.member()), session);
  }

  /** Makes the session's next fetch begin with the partition at {@code index}. */
  void startNextFetchAt(ShareSession session, int index) {
    if (index != session.start()) {
      sessions.replace(session.member(), session, session.startingAt(index));
    }
  }

  /** Ends a session and releases the member's records, unless it has received a later request. */
  void end(ShareSession session) {
    // The records are released before the entry disappears. Otherwise the member could open a new
    // session on another event loop in between, and lose the records that it acquires there.
    sessions.computeIfPresent(
        session.member(),
        (member, current) -> {
          if (!Identity.same(current, session)) {
            return current;
          }
          session.partitions().forEach(partition -> release(member, partition));
          session.former().forEach(partition -> release(member, partition));
          memory.release(session.sizeBytes());
          return null;
        });
  }

  private void release(Member member, PartitionId partition) {
    if (cluster.image().partition(partition).isPresent()) {
      deliveries.release(new ShareKey(member.groupId(), partition), member.memberId());
    }
  }

  private void endAllOf(ConnectionSignals connection) {
    for (ShareSession session : sessions.values()) {
      if (Identity.same(session.connection(), connection)) {
        end(session);
      }
    }
  }

  private void scheduleCheck() {
    if (!checkScheduled && !sessions.isEmpty()) {
      checkScheduled = true;
      home.schedule(CHECK_INTERVAL_MS, this::endIdleSessions);
    }
  }

  private void endIdleSessions() {
    checkScheduled = false;
    for (ShareSession session : sessions.values()) {
      long overMs = cluster.nowMs() - session.lastUsedMs() - MAX_IDLE_MS;
      if (overMs > 0
          && overMs > defaults.forGroup(cluster.image(), session.member().groupId()).lockMs()) {
        end(session);
      }
    }
    scheduleCheck();
  }

  private static Outcome rejected(WireError error, String message) {
    return new Outcome.Rejected(new ShareError(error, message));
  }
}
