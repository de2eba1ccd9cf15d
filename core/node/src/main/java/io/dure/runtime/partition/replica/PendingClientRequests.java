package io.dure.runtime.partition.replica;

import io.dure.base.Clock;
import io.dure.base.Latencies;
import io.dure.memory.MemoryBudget;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.wire.WireError;
import java.util.function.BooleanSupplier;

/**
 * The client requests pending at one replica: appends waiting for their commit, fetches waiting for
 * more records, and writes waiting for an election to complete. Accessed only from the partition's
 * event loop.
 */
public final class PendingClientRequests {
  /** The partition state that determines the outcome of pending requests. */
  interface PartitionView {
    boolean leads();

    /** Returns true if a commit quorum of replicas is reachable. */
    boolean enoughReachable();

    AppendOutcome.Rejected rejected(WireError error, String reason);
  }

  private final PartitionView partition;
  private final PendingAppends appends;
  private final CommitWatchers commitWatchers = new CommitWatchers();
  private final LeaderChangeQueue leaderChange;

  /**
   * Creates an instance.
   *
   * @param budget limits the pending bytes across all partitions of the event loop
   * @param commits records the append-to-commit latency
   * @param isStepping whether the effects of an event are running
   */
  PendingClientRequests(
      PartitionView partition,
      MemoryBudget budget,
      Latencies commits,
      Clock clock,
      BooleanSupplier isStepping) {
    this.partition = partition;
    this.appends = new PendingAppends(budget, commits, clock);
    this.leaderChange = new LeaderChangeQueue(isStepping);
  }

  public PendingAppends appends() {
    return appends;
  }

  public CommitWatchers commitWatchers() {
    return commitWatchers;
  }

  public LeaderChangeQueue leaderChange() {
    return leaderChange;
  }

  /** Returns true if no request is pending and no election is in progress. */
  boolean isEmpty() {
    return appends.isEmpty() && commitWatchers.isEmpty() && leaderChange.isIdle();
  }

  /** Fails appends that have timed out, and all appends while too few replicas are reachable. */
  void expire(long nowMs) {
    if (appends.isEmpty()) {
      return;
    }
    appends.expire(
        nowMs,
        partition.rejected(
            WireError.REQUEST_TIMED_OUT, "timed out waiting for the batch to be committed"));
    if (!appends.isEmpty() && !partition.enoughReachable()) {
      appends.rejectAll(_ ->
          partition.rejected(
              WireError.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
              "too few replicas are reachable to commit the batch"));
    }
  }

  /** Stops queuing writes if the election takes too long, or this node is cut off from it. */
  void endLongLeaderChange(long nowMs, boolean isCutOff) {
    if (leaderChange.hasTimedOut(nowMs) || isCutOff) {
      endLeaderChange();
      leaderChange.runQueued();
    }
  }

  /**
   * Ends the wait for a leader, because it is known or the wait has timed out. Appends already in
   * the log keep waiting if this replica is the leader again. They fail if another replica is the
   * leader, because it may truncate them.
   */
  void endLeaderChange() {
    if (leaderChange.isInProgress()) {
      leaderChange.end();
      if (!partition.leads()) {
        rejectAppends();
      }
      commitWatchers.wakeAll();
    }
  }

  /**
   * Handles the high watermark advancing to {@code upTo}. Appends are completed only while this
   * replica is the leader, because a follower may have different records at the same offsets.
   */
  void committed(long upTo, long lastStable) {
    if (partition.leads()) {
      appends.committed(upTo);
    }
    commitWatchers.committed(upTo, lastStable);
  }

  /**
   * Handles the loss of leadership. During an election, appends keep waiting until the new leader
   * is known.
   */
  void resigned() {
    if (!leaderChange.isInProgress()) {
      rejectAppends();
      commitWatchers.wakeAll();
    }
  }

  /**
   * Handles the permanent closing of the replica: runs the queued writes, which are rejected, and
   * wakes fetches.
   */
  void close() {
    leaderChange.runQueued();
    commitWatchers.wakeAll();
  }

  /** Fails the appends that wait for their commit. */
  void rejectAppends() {
    appends.rejectAll(_ ->
        partition.rejected(
            WireError.NOT_LEADER_OR_FOLLOWER, "leadership changed before the batch was committed"));
  }
}
