package io.dure.log.settings;

import io.dure.base.Check;

/**
 * When and how a log is compacted.
 *
 * @param enabled whether older values of a key are dropped at all
 * @param minDirtyRatio a compaction is due when at least this share of the bytes that may be
 *     compacted was never cleaned
 * @param minLagMs a record is not compacted for at least this long
 * @param maxLagMs a record waits at most this long for a compaction, whatever the ratio is
 * @param tombstoneMs how long tombstones and transaction markers are kept after their first
 *     cleaning
 */
public record CompactionSettings(
    boolean enabled, double minDirtyRatio, long minLagMs, long maxLagMs, long tombstoneMs) {
  public static final CompactionSettings OFF =
      new CompactionSettings(false, 0.5, 0, Long.MAX_VALUE, 86_400_000);

  public CompactionSettings {
    Check.that(minLagMs >= 0, "minLagMs %d is negative", minLagMs);
    Check.that(maxLagMs > 0, "maxLagMs %d is not positive", maxLagMs);
    Check.that(tombstoneMs >= 0, "tombstoneMs %d is negative", tombstoneMs);
  }
}
