package io.dure.log.settings;

import io.dure.base.Check;
import java.util.function.Consumer;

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
 * @param recordsEpochs whether the log may create its epoch file, which was added in storage
 *     version 1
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
    boolean recordsEpochs,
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

  public LogSettings withSegmentBytes(int bytes) {
    return with(draft -> draft.segmentBytes = bytes);
  }

  public LogSettings withSegmentMs(long ms) {
    return with(draft -> draft.segmentMs = ms);
  }

  public LogSettings withSegmentJitterMs(long ms) {
    return with(draft -> draft.segmentJitterMs = ms);
  }

  public LogSettings withIndexIntervalBytes(int bytes) {
    return with(draft -> draft.indexIntervalBytes = bytes);
  }

  public LogSettings withIndexBytes(int bytes) {
    return with(draft -> draft.indexBytes = bytes);
  }

  public LogSettings withCheckpointBytes(int bytes) {
    return with(draft -> draft.checkpointBytes = bytes);
  }

  public LogSettings withTailBytes(int bytes) {
    return with(draft -> draft.tailBytes = bytes);
  }

  public LogSettings withProducerExpiryMs(long ms) {
    return with(draft -> draft.producerExpiryMs = ms);
  }

  public LogSettings withAppendTime(boolean on) {
    return with(draft -> draft.appendTime = on);
  }

  public LogSettings withPreallocate(boolean on) {
    return with(draft -> draft.preallocate = on);
  }

  public LogSettings withAcknowledgesUnflushed(boolean on) {
    return with(draft -> draft.acknowledgesUnflushed = on);
  }

  public LogSettings withRecordsEpochs(boolean on) {
    return with(draft -> draft.recordsEpochs = on);
  }

  public LogSettings withRetention(Retention wanted) {
    return with(draft -> draft.retention = wanted);
  }

  public LogSettings withCompaction(CompactionSettings wanted) {
    return with(draft -> draft.compactionSettings = wanted);
  }

  private LogSettings with(Consumer<Draft> change) {
    var draft = new Draft(this);
    change.accept(draft);
    return draft.settings();
  }

  /** A mutable copy used to derive new settings. */
  private static final class Draft {
    private int segmentBytes;
    private long segmentMs;
    private long segmentJitterMs;
    private int indexIntervalBytes;
    private int indexBytes;
    private int checkpointBytes;
    private int tailBytes;
    private long producerExpiryMs;
    private boolean appendTime;
    private boolean preallocate;
    private boolean acknowledgesUnflushed;
    private boolean recordsEpochs;
    private Retention retention;
    private CompactionSettings compactionSettings;

    Draft(LogSettings of) {
      segmentBytes = of.segmentBytes;
      segmentMs = of.segmentMs;
      segmentJitterMs = of.segmentJitterMs;
      indexIntervalBytes = of.indexIntervalBytes;
      indexBytes = of.indexBytes;
      checkpointBytes = of.checkpointBytes;
      tailBytes = of.tailBytes;
      producerExpiryMs = of.producerExpiryMs;
      appendTime = of.appendTime;
      preallocate = of.preallocate;
      acknowledgesUnflushed = of.acknowledgesUnflushed;
      recordsEpochs = of.recordsEpochs;
      retention = of.retention;
      compactionSettings = of.compactionSettings;
    }

    LogSettings settings() {
      return new LogSettings(
          segmentBytes,
          segmentMs,
          segmentJitterMs,
          indexIntervalBytes,
          indexBytes,
          checkpointBytes,
          tailBytes,
          producerExpiryMs,
          appendTime,
          preallocate,
          acknowledgesUnflushed,
          recordsEpochs,
          retention,
          compactionSettings);
    }
  }
}
