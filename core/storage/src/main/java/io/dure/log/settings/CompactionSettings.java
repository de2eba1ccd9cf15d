package io.dure.log.settings;

import io.dure.base.Check;

/**
 * The compaction settings of a log.
 *
 * @param enabled whether the log is compacted
 * @param minDirtyRatio a compaction is due if a larger fraction of the cleanable bytes is dirty
 * @param minLagMs the minimum time that a record remains uncompacted
 * @param maxLagMs the maximum time that a record waits for compaction, regardless of the dirty
 *     ratio
 * @param tombstoneMs the time that tombstones and transaction markers are retained after they are
 *     first cleaned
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
