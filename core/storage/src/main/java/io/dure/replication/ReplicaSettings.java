package io.dure.replication;

import io.dure.base.Check;

/**
 * The timeouts and the send window of a replica. No safety rule depends on them.
 *
 * @param windowBytes a follower receives no more records while this many bytes were sent to it and
 *     are not yet durable there
 * @param beginTimeoutMs how long to wait for the first response to a Begin or a Follow; doubles
 *     with every retry
 * @param maxTimeoutMs the upper bound on that doubling, and how long to wait for a response to a
 *     ResetLog
 * @param recordsTimeoutMs how long a follower may take to make records durable before the leader
 *     considers them lost
 * @param inSyncLagMs how far a follower may lag and still be reported as in sync
 * @param inSyncSettleMs how long a change of the ISR must last before it is reported
 */
public record ReplicaSettings(
    int windowBytes,
    long beginTimeoutMs,
    long maxTimeoutMs,
    long recordsTimeoutMs,
    long inSyncLagMs,
    long inSyncSettleMs) {
  public static final ReplicaSettings DEFAULT =
      new ReplicaSettings(8 << 20, 200, 2_000, 1_000, 10_000, 200);

  public ReplicaSettings {
    Check.that(windowBytes > 0, "windowBytes must be positive, but is %d", windowBytes);
    Check.that(
        beginTimeoutMs > 0 && maxTimeoutMs >= beginTimeoutMs,
        "the Begin timeout must be positive and must not exceed the maximum timeout");
    Check.that(
        recordsTimeoutMs > 0, "recordsTimeoutMs must be positive, but is %d", recordsTimeoutMs);
  }
}
