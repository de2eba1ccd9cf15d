package io.dure.replication;

import io.dure.base.Check;

/**
 * Timeouts and window of a replica. No safety rule depends on them.
 *
 * @param windowMessages largest number of messages with records that were sent to one follower and
 *     are not durable there yet
 * @param beginTimeoutMs how long to wait for the first answer to a Begin or a Follow; doubles with
 *     every repetition
 * @param longestTimeoutMs upper limit of that doubling, and how long to wait for an answer to a
 *     ResetLog
 * @param recordsTimeoutMs how long a follower may take to make records durable before the leader
 *     takes them for lost
 * @param inSyncLagMs how far a follower may be behind and still be reported as in sync
 * @param inSyncSettleMs how long a change of the in-sync replicas must last before it is reported
 */
public record ReplicaSettings(
    int windowMessages,
    long beginTimeoutMs,
    long longestTimeoutMs,
    long recordsTimeoutMs,
    long inSyncLagMs,
    long inSyncSettleMs) {
  public static final ReplicaSettings DEFAULT =
      new ReplicaSettings(8, 200, 2_000, 1_000, 10_000, 200);

  public ReplicaSettings {
    Check.that(windowMessages > 0, "a window of %d messages", windowMessages);
    Check.that(
        beginTimeoutMs > 0 && longestTimeoutMs >= beginTimeoutMs, "timeouts of Begin out of order");
    Check.that(recordsTimeoutMs > 0, "records timeout of %d ms", recordsTimeoutMs);
  }
}
