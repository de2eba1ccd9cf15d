package io.dure.log.settings;

import io.dure.base.Check;
import java.util.function.Consumer;

/**
 * Settings of a log's files, retention and compaction. They may change while the log is open; data
 * that is already on disk stays as it is.
 *
 * @param segmentBytes a segment is closed before it would grow past this
 * @param segmentMs a segment is closed when its first batch is this old, less a part of the jitter
 * @param segmentJitterMs the range over which the ages of closed segments are spread
 * @param indexIntervalBytes at most one index entry is made per so many bytes
 * @param indexBytes a segment is closed before its index would grow past this
 * @param checkpointBytes how much may be appended before the recovery point moves; about what a
 *     restart reads at most
 * @param tailBytes how far back from the end the positions of appends are remembered for readers
 * @param producerExpiryMs an idempotent producer is forgotten after this long without a batch
 * @param appendTime whether records get the time of their append instead of the producer's
 *     timestamp
 * @param preallocate whether a new segment takes its full size on disk at once
 * @param acknowledgesUnflushed whether a replica acknowledges records that it has not flushed yet
 * @param recordsEpochs whether the log may create its epoch file, which storage version 1 adds
 * @param retention which old segments are dropped
 * @param compactionSettings whether and how old values of keys are dropped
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
  /** Zeros are written ahead in chunks of this size, which doubles while a log keeps growing. */
  public static final int LEAST_CHUNK_BYTES = 4 << 10;

  public static final int LARGEST_CHUNK_BYTES = 64 << 10;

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

  public LogSettings withCleaning(CompactionSettings wanted) {
    return with(draft -> draft.compactionSettings = wanted);
  }

  private LogSettings with(Consumer<Draft> change) {
    var draft = new Draft(this);
    change.accept(draft);
    return draft.settings();
  }

  /** The values of settings that are being made from others. */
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
