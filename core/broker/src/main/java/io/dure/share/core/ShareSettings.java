package io.dure.share.core;

import java.util.Optional;

/**
 * The effective settings of one share group.
 *
 * @param maxLocks the number of records per partition that members may hold at the same time
 * @param retryDelayMs the delay after the first failed delivery; 0 for none
 * @param keyOrder whether a record waits for the earlier records with its key
 * @param copiesRecord whether a dead letter contains the key, value and headers of its record
 * @param isUpgraded whether the feature level allows version 1 of the stored state
 */
public record ShareSettings(
    int sessionTimeoutMs,
    int heartbeatIntervalMs,
    int lockMs,
    int deliveryLimit,
    int maxLocks,
    boolean allowsRenewal,
    boolean readCommitted,
    OffsetReset offsetReset,
    long retryDelayMs,
    long retryDelayMaxMs,
    boolean keyOrder,
    Optional<String> deadLetterTopic,
    boolean copiesRecord,
    boolean isUpgraded) {

  /** The start of a partition that the group has not consumed before. */
  public sealed interface OffsetReset {
    record Earliest() implements OffsetReset {}

    record Latest() implements OffsetReset {}

    /** The first record that is at most {@code ms} old. */
    record ByDuration(long ms) implements OffsetReset {}
  }

  /** Returns the delay after {@code failures} failed deliveries of a record, at least one. */
  public long retryDelayMs(int failures) {
    int doublings = failures - 1;
    return retryDelayMs > 0 && doublings >= Long.numberOfLeadingZeros(retryDelayMs)
        ? retryDelayMaxMs
        : Math.min(retryDelayMs << doublings, retryDelayMaxMs);
  }
}
