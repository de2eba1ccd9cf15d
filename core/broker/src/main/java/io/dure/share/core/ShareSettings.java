package io.dure.share.core;

import java.util.Optional;

/**
 * The effective settings of one share group.
 *
 * @param isLimitFinal whether a record is archived at the delivery limit. Otherwise it is retried
 *     until it is accepted, rejected or skipped
 * @param maxLocks the number of records per partition that members may hold at the same time
 * @param retryDelayMs the delay after the first failed delivery; 0 for none
 * @param keyOrder whether a record waits for the earlier records with its key
 * @param copiesRecord whether a dead letter contains the key, value and headers of its record
 */
public record ShareSettings(
    int sessionTimeoutMs,
    int heartbeatIntervalMs,
    int lockMs,
    int deliveryLimit,
    boolean isLimitFinal,
    int maxLocks,
    boolean allowsRenewal,
    boolean readCommitted,
    OffsetReset offsetReset,
    long retryDelayMs,
    long retryDelayMaxMs,
    boolean keyOrder,
    Optional<String> deadLetterTopic,
    boolean copiesRecord) {
  /** The first delay beyond the delivery limit, if the group has no retry delay. */
  private static final long FIRST_BACKOFF_MS = 1_000;

  /** The start of a partition that the group has not consumed before. */
  public sealed interface OffsetReset {
    record Earliest() implements OffsetReset {}

    record Latest() implements OffsetReset {}

    /** The first record that is at most {@code ms} old. */
    record ByDuration(long ms) implements OffsetReset {}
  }

  /** Returns whether a record with this many failed deliveries is retried beyond the limit. */
  boolean isBeyondLimit(int failures) {
    return !isLimitFinal && failures >= deliveryLimit;
  }

  /** Returns the delay after {@code failures} failed deliveries of a record, at least one. */
  public long retryDelayMs(int failures) {
    return retryDelayMs == 0 && isBeyondLimit(failures)
        ? doubled(FIRST_BACKOFF_MS, failures - deliveryLimit)
        : doubled(retryDelayMs, failures - 1);
  }

  private long doubled(long delayMs, int doublings) {
    return delayMs > 0 && doublings >= Long.numberOfLeadingZeros(delayMs)
        ? retryDelayMaxMs
        : Math.min(delayMs << doublings, retryDelayMaxMs);
  }
}
