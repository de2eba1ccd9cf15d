package io.dure.runtime.partition.replica;

import io.dure.base.Clock;
import io.dure.base.Latencies;
import io.dure.runtime.loop.ByteBudget;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.wire.WireError;

/**
 * Client requests that wait at one replica: appends until their records are committed, fetches
 * until there are more records, and writes until an election has found a leader. Accessed only from
 * the partition's event loop.
 */
public final class PendingClientRequests {
  /** The state of the partition that decides what becomes of waiting requests. */
  interface Site {
    boolean leads();

    /** Whether a commit quorum of replicas is reachable. */
    boolean enoughReachable();

    AppendOutcome.Refused refused(WireError error, String reason);
  }

  private final Site site;
  private final PendingAppends appends;
  private final CommitWatchers commitWatchers = new CommitWatchers();
  private final LeaderChangeQueue leaderChange;

  /**
   * @param budget bounds the bytes that wait at all partitions of the event loop
   * @param commits records the time from append to commit
   */
  PendingClientRequests(Site site, ByteBudget budget, Latencies commits, Clock clock) {
    this.site = site;
    this.appends = new PendingAppends(budget, commits, clock);
    this.leaderChange = new LeaderChangeQueue(budget);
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

  /** Whether nothing waits, and no election is under way. */
  boolean isEmpty() {
    return appends.isEmpty() && commitWatchers.isEmpty() && leaderChange.isOver();
  }

  /**
   * Runs a write now, or, while an election is under way, as soon as its leader is known.
   *
   * @param sizeBytes what the write holds in memory meanwhile
   */
  public void afterLeaderChange(int sizeBytes, Runnable write) {
    if (!leaderChange.tryEnqueue(sizeBytes, write)) {
      write.run();
    }
  }

  /** Fails appends that timed out, and all appends while too few replicas are reachable. */
  void expire(long nowMs) {
    if (appends.isEmpty()) {
      return;
    }
    appends.expire(nowMs, site.refused(WireError.REQUEST_TIMED_OUT, "not committed in time"));
    if (!appends.isEmpty() && !site.enoughReachable()) {
      appends.refuseAll(_ ->
          site.refused(
              WireError.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
              "too few replicas are within reach to commit it"));
    }
  }

  /** Stops holding writes if the election takes too long. */
  void endLongLeaderChange(long nowMs) {
    if (leaderChange.isTooLong(nowMs)) {
      endLeaderChange();
      leaderChange.drain();
    }
  }

  /**
   * The leader is known, or no longer waited for. Appends that are in the log already go on waiting
   * if this replica leads again. They fail if another replica leads, because it may truncate them.
   */
  void endLeaderChange() {
    if (leaderChange.isOn()) {
      leaderChange.end();
      if (!site.leads()) {
        refuseAppends();
      }
      commitWatchers.wakeAll();
    }
  }

  /**
   * The high watermark is {@code upTo} now. Appends are answered only while this replica leads: a
   * follower may hold other records at the same offsets.
   */
  void committed(long upTo, long lastStable) {
    if (site.leads()) {
      appends.committed(upTo);
    }
    commitWatchers.committed(upTo, lastStable);
  }

  /**
   * This replica does not lead any more. During an election its appends wait for the new leader.
   */
  void resigned() {
    if (!leaderChange.isOn()) {
      refuseAppends();
      commitWatchers.wakeAll();
    }
  }

  /** The replica is closed for good: runs the held writes, which are refused, and wakes fetches. */
  void close() {
    leaderChange.drain();
    commitWatchers.wakeAll();
  }

  private void refuseAppends() {
    appends.refuseAll(
        _ -> site.refused(WireError.NOT_LEADER_OR_FOLLOWER, "resigned before it was committed"));
  }
}
