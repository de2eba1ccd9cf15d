package io.dure.admin;

import io.dure.model.TierUsage;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** A change of the settings that determine which records a topic keeps. */
public record RetentionChange(Policy before, Policy after) {
  public static final List<String> KEYS =
      List.of("cleanup.policy", "retention.ms", "retention.bytes", "remote.storage.enable");

  private static final long NO_LIMIT = Long.MAX_VALUE;

  /** The limits that are in effect, which are none unless the cleanup policy includes delete. */
  public record Policy(long ms, long bytes, boolean compacts, boolean isTiered) {
    /** Reads the effective value of each of the {@link #KEYS}. */
    public static Policy of(UnaryOperator<String> settings) {
      String cleanup = settings.apply("cleanup.policy");
      boolean deletes = cleanup.contains("delete");
      return new Policy(
          deletes ? limit(settings.apply("retention.ms")) : NO_LIMIT,
          deletes ? limit(settings.apply("retention.bytes")) : NO_LIMIT,
          cleanup.contains("compact"),
          Boolean.parseBoolean(settings.apply("remote.storage.enable").strip()));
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
    return after.ms < before.ms || limitsSize() || startsCompaction();
  }

  private boolean limitsSize() {
    return after.bytes < before.bytes || endsTiering();
  }

  private boolean endsTiering() {
    return before.isTiered && !after.isTiered;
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
   * @param tiers replaces {@code bytes} if the topic is tiered
   */
  public RecordLoss loss(
      Optional<Long> records,
      Optional<Long> recent,
      Optional<Long> bytes,
      Optional<TierUsage> tiers) {
    Optional<Long> total =
        before.isTiered ? tiers.map(it -> it.localBytes() + it.remoteBytes()) : bytes;
    long limit =
        Math.min(
            after.bytes,
            tiers.filter(_ -> endsTiering()).map(TierUsage::localBytes).orElse(NO_LIMIT));
    long stored = records.orElse(0L);
    Optional<Long> keptByTime = after.ms < before.ms && stored > 0 ? recent : records;
    Optional<Long> keptBySize =
        limitsSize() && stored > 0
            ? total.map(size -> size <= limit ? stored : (long) ((double) limit / size * stored))
            : records;
    if (keptByTime.isEmpty() || keptBySize.isEmpty()) {
      return RecordLoss.UNKNOWN_PARTITION;
    }
    long kept = Math.min(stored, Math.min(keptByTime.get(), keptBySize.get()));
    return new RecordLoss(stored, stored - kept, startsCompaction() ? kept : 0, 0);
  }
}
