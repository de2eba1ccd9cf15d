package io.dure.admin;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** A change of the settings that determine which records a topic keeps. */
public record RetentionChange(Policy before, Policy after) {
  public static final List<String> KEYS =
      List.of("cleanup.policy", "retention.ms", "retention.bytes");

  private static final long NO_LIMIT = Long.MAX_VALUE;

  /** The limits that are in effect, which are none unless the cleanup policy includes delete. */
  public record Policy(long ms, long bytes, boolean compacts) {
    /** Reads the effective value of each of the {@link #KEYS}. */
    public static Policy of(UnaryOperator<String> settings) {
      String cleanup = settings.apply("cleanup.policy");
      boolean deletes = cleanup.contains("delete");
      return new Policy(
          deletes ? limit(settings.apply("retention.ms")) : NO_LIMIT,
          deletes ? limit(settings.apply("retention.bytes")) : NO_LIMIT,
          cleanup.contains("compact"));
    }

    private static long limit(String value) {
      try {
        long limit = Long.parseLong(value.strip());
        return limit < 0 ? NO_LIMIT : limit;
      } catch (NumberFormatException _) {
        return NO_LIMIT; // the broker rejects the change
      }
    }
  }

  /** Returns whether the topic keeps less afterward in any respect. */
  public boolean isStricter() {
    return after.ms < before.ms || after.bytes < before.bytes || startsCompaction();
  }

  private boolean startsCompaction() {
    return after.compacts && !before.compacts;
  }

  /** Returns the timestamp of the oldest record that the new time limit keeps. */
  public long cutoffMs(long nowMs) {
    return Math.max(0, nowMs - after.ms);
  }

  /**
   * Estimates the loss in one partition. A size limit assumes records of equal size. An argument is
   * empty if it could not be read.
   *
   * @param recent the number of records from the first one at or after {@link #cutoffMs}
   */
  public RecordLoss loss(Optional<Long> records, Optional<Long> recent, Optional<Long> bytes) {
    long stored = records.orElse(0L);
    Optional<Long> keptByTime = after.ms < before.ms && stored > 0 ? recent : records;
    Optional<Long> keptBySize =
        after.bytes < before.bytes && stored > 0
            ? bytes.map(size ->
                size <= after.bytes ? stored : (long) ((double) after.bytes / size * stored))
            : records;
    if (keptByTime.isEmpty() || keptBySize.isEmpty()) {
      return RecordLoss.UNKNOWN_PARTITION;
    }
    long kept = Math.min(stored, Math.min(keptByTime.get(), keptBySize.get()));
    return new RecordLoss(stored, stored - kept, startsCompaction() ? kept : 0, 0);
  }
}
