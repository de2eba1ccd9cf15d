package io.dure.log.settings;

import io.dure.base.Check;

/**
 * The file, retention and compaction settings of a log. They may change while the log is open; data
 * already on disk is not affected.
 *
 * @param segmentBytes the maximum size of a segment
 * @param segmentMs the age of a segment's first batch at which the segment is rolled, less the
 *     jitter
 * @param segmentJitterMs the maximum jitter subtracted from the roll time
 * @param indexIntervalBytes the minimum number of bytes between index entries
 * @param indexBytes the maximum index size; a segment is rolled before its index would exceed it
 * @param checkpointBytes the number of bytes that may be appended before the recovery point
 *     advances; roughly the maximum that is read after a restart
 * @param tailBytes the number of bytes at the end of the log for which append positions are cached
 * @param producerExpiryMs the idle time after which an idempotent producer's state expires
 * @param appendTime whether records use the log append time instead of the producer's timestamp
 * @param preallocate whether the full size of a new segment is preallocated
 * @param acknowledgesUnflushed whether a replica acknowledges records before flushing them
 * @param retention the retention limits
 * @param compactionSettings the compaction settings
 */
public record LogSettings(
    int segmentBytes,
    long segmentMs,
    long segmentJitterMs,
    int indexIntervalBytes,
    int indexBytes,
    int checkpointBytes,
    int tailBytes,
    long producerExpiryMs,
    boolean appendTime,
    boolean preallocate,
    boolean acknowledgesUnflushed,
    Retention retention,
    CompactionSettings compactionSettings) {
  /** The initial size of a preallocated chunk of zeros. It doubles while a log keeps growing. */
  public static final int MIN_CHUNK_BYTES = 4 << 10;

  public static final int MAX_CHUNK_BYTES = 64 << 10;

  public static final LogSettings DEFAULT =
      new LogSettings(
          1 << 30,
          7L * 86_400_000,
          0,
          4096,
          10 << 20,
          4 << 20,
          256 << 10,
          86_400_000,
          false,
          false,
          false,
          Retention.FOREVER,
          CompactionSettings.OFF);

  public LogSettings {
    Check.that(segmentBytes > 0, "segmentBytes %d is not positive", segmentBytes);
    Check.that(segmentMs > 0, "segmentMs %d is not positive", segmentMs);
    Check.that(segmentJitterMs >= 0, "segmentJitterMs %d is negative", segmentJitterMs);
    Check.that(indexIntervalBytes >= 0, "indexIntervalBytes %d is negative", indexIntervalBytes);
    Check.that(indexBytes >= 0, "indexBytes %d is negative", indexBytes);
    Check.that(checkpointBytes > 0, "checkpointBytes %d is not positive", checkpointBytes);
    Check.that(tailBytes >= 0, "tailBytes %d is negative", tailBytes);
    Check.that(producerExpiryMs > 0, "producerExpiryMs %d is not positive", producerExpiryMs);
  }
}
