package io.dure.runtime.partition.replica;

import io.dure.base.Clock;
import io.dure.base.Latencies;
import io.dure.memory.MemoryBudget;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.wire.WireError;
import java.util.Optional;

/**
 * The client requests pending at one replica: appends waiting for their commit, and fetches waiting
 * for more records. Accessed only from the partition's event loop.
 *
 * <p>They also wait during an election, from the first fence until the new leader is known. The
 * appends of a fenced leader commit if it is reelected. Coordinators wait for no election, because
 * they reload their state in each epoch.
 *
 * <p>After a planned election, the appends also outlast the leadership. The successor normally has
 * their records, which a producer without idempotence would repeat after an error. They commit when
 * this replica's high watermark passes them, and fail if it truncates them first.
 */
public final class PendingClientRequests {
  /** How long requests wait for an election after a failure. A longer one lacks replicas. */
  static final long MAX_WAIT_MS = 500;

  /** How long they wait for a planned election, which includes the leader's drain. */
  static final long MAX_PLANNED_WAIT_MS = LeaderDrain.MAX_WAIT_MS + 2_000;

  /**
   * @param untilMs the monotonic time at which the wait ends
   * @param hasLed whether this replica was the leader until the election began
   */
  private record Election(long untilMs, boolean hasLed) {}

  /** The partition state that determines the outcome of pending requests. */
  interface PartitionView {
    boolean leads();

    /** Returns true if a commit quorum of replicas is reachable. */
    boolean enoughReachable();

    /** Returns true if another node is known to lead, and is unreachable. */
    boolean hasUnreachableLeader();

    AppendOutcome.Rejected rejected(WireError error, String reason);
  }

  private final PartitionView partition;
  private final PendingAppends appends;
  private final CommitWatchers commitWatchers = new CommitWatchers();
  private Optional<Election> election = Optional.empty();
  private Runnable afterElection = () -> {};

  /** Whether this replica's last leadership has ended in a planned election. */
  private boolean hasHandedOver;

  /**
   * Creates an instance.
   *
   * @param budget limits the pending bytes across all partitions of the event loop
   * @param commits records the append-to-commit latency
   */
  PendingClientRequests(
      PartitionView partition, MemoryBudget budget, Latencies commits, Clock clock) {
    this.partition = partition;
    this.appends = new PendingAppends(budget, commits, clock);
  }

  public PendingAppends appends() {
    return appends;
  }

  public CommitWatchers commitWatchers() {
    return commitWatchers;
  }

  /** Starts the wait for an election. Another fence during the election does not extend it. */
  void beginElection(boolean isPlanned, long nowMs) {
    if (election.isEmpty()) {
      long waitMs = isPlanned ? MAX_PLANNED_WAIT_MS : MAX_WAIT_MS;
      election = Optional.of(new Election(nowMs + waitMs, partition.leads()));
      hasHandedOver = partition.leads() ? isPlanned : hasHandedOver;
    }
  }

  /** Returns true from the first fence until the new leader is known, or the wait times out. */
  public boolean isElecting() {
    return election.isPresent();
  }

  /** Returns true in an election if this replica has led, and so has all committed records. */
  public boolean isDeposedLeader() {
    return election.filter(Election::hasLed).isPresent();
  }

  /** Sets the task that runs when the election in progress ends. */
  public void afterElection(Runnable task) {
    afterElection = task;
  }

  /** Returns true if no request is pending and no election is in progress. */
  boolean isEmpty() {
    return appends.isEmpty() && commitWatchers.isEmpty() && election.isEmpty();
  }

  /** Fails appends that have timed out, and all appends while too few replicas are reachable. */
  void expire(long nowMs) {
    if (appends.isEmpty()) {
      return;
    }
    appends.rejectIf(
        it -> it.deadlineMs() <= nowMs,
        partition.rejected(
            WireError.REQUEST_TIMED_OUT, "timed out waiting for the batch to be committed"));
    if (!appends.isEmpty() && !partition.enoughReachable()) {
      appends.rejectIf(
          _ -> true,
          partition.rejected(
              WireError.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
              "too few replicas are reachable to commit the batch"));
    }
    if (hasHandedOver && partition.hasUnreachableLeader()) {
      rejectAppends();
    }
  }

  /** Stops waiting if the election takes too long, or this node is cut off from it. */
  void endLongElection(long nowMs, boolean isCutOff) {
    if (election.isPresent() && (nowMs >= election.get().untilMs() || isCutOff)) {
      endElection();
    }
  }

  /**
   * Ends the wait for a leader, because it is known or the wait has timed out. After a failure, the
   * appends fail if another replica leads, so that their clients turn to it at once.
   */
  void endElection() {
    if (election.isPresent()) {
      election = Optional.empty();
      afterElection.run();
      afterElection = () -> {};
      hasHandedOver &= !partition.leads();
      if (!partition.leads() && !hasHandedOver) {
        rejectAppends();
      }
      commitWatchers.wakeAll();
    }
  }

  /** Handles the high watermark advancing to {@code upTo}. */
  void committed(long upTo, long lastStable) {
    if (partition.leads() || hasHandedOver) {
      appends.committed(upTo);
    }
    commitWatchers.committed(upTo, lastStable);
  }

  /** Fails the appends above the log's new end, whose offsets other records will take. */
  void truncated(long end) {
    appends.rejectIf(it -> it.end() > end, leadershipChanged());
  }

  /**
   * Handles the loss of leadership. During an election, appends keep waiting until the new leader
   * is known.
   */
  void resigned() {
    if (election.isEmpty()) {
      rejectAppends();
      commitWatchers.wakeAll();
    }
  }

  /** Handles the permanent closing of the replica. */
  void close() {
    rejectAppends();
    commitWatchers.wakeAll();
  }

  /** Fails the appends that wait for their commit. */
  void rejectAppends() {
    appends.rejectIf(_ -> true, leadershipChanged());
  }

  private AppendOutcome leadershipChanged() {
    return partition.rejected(
        WireError.NOT_LEADER_OR_FOLLOWER, "leadership changed before the batch was committed");
  }
}
