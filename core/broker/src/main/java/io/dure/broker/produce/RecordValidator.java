package io.dure.broker.produce;

import io.dure.log.format.BatchFormat;
import io.dure.log.format.BatchRecords;
import io.dure.log.format.Recompression;
import io.dure.log.format.RecordInspection;
import io.dure.log.producer.ProducedBatches;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Validates and converts individual records when the topic's settings require it: keys in compacted
 * topics, limits on timestamp age or record size, or a different compression codec. For other
 * topics, batches are decompressed only if the timestamp in the header is implausible, because
 * decompression would cost more than all other processing combined.
 */
final class RecordValidator {
  private static final int MAX_ERRORS_IN_SUMMARY = 3;

  /** The maximum size of an uncompressed record, as a multiple of max.message.bytes. */
  private static final int MAX_GROWTH = 8;

  /** A rejected record, with its zero-based index in the batch and the reason. */
  record RecordError(int index, String message) {
    @Override
    public String toString() {
      return "RecordError(batchIndex=" + index + ", message='" + message + "')";
    }
  }

  record Rejection(WireError error, String reason, List<RecordError> records) {}

  /** The batch to append, or the reason it was rejected. */
  record Outcome(ByteBuffer batch, Optional<Rejection> rejection) {}

  private RecordValidator() {}

  /**
   * @param limits the size and timestamp limits; the batch is already within the size limit
   * @param topic the topic name, used with {@code index} in error messages
   */
  static Outcome apply(
      ByteBuffer batch,
      ProduceSettings rules,
      BatchValidator.Limits limits,
      String topic,
      int index) {
    boolean recompress =
        rules.compression().isPresent() && Recompression.isNeeded(batch, rules.compression().get());
    boolean doubtful =
        BatchValidator.isTimestampOutOfRange(batch, limits)
            || (!rules.appendTime() && ProducedBatches.hasSuspectMaxTimestamp(batch));
    boolean sized = rules.checksRecordSizes() && BatchFormat.codec(batch, batch.position()) != 0;
    if (!rules.requiresKeys()
        && !rules.checksAllTimestamps()
        && !doubtful
        && !recompress
        && !sized) {
      return new Outcome(batch, Optional.empty());
    }
    int maxRecordBytes = sized ? rules.maxDecompressedBytes() : Integer.MAX_VALUE;
    RecordInspection found =
        RecordInspection.of(
            batch,
            limits.earliestMs(),
            limits.latestMs(),
            recompress
                ? Math.min(maxRecordBytes, maxRecompressedRecordBytes(limits))
                : maxRecordBytes);
    Optional<Rejection> rejection =
        rejection(found, rules.requiresKeys(), limits, topic + "-" + index);
    if (rejection.isEmpty()) {
      ProducedBatches.correctMaxTimestamp(batch, found.newestMs());
    }
    return rejection.isPresent() || !recompress
        ? new Outcome(batch, rejection)
        : recompressed(batch, rules.compression().get(), limits);
  }

  private static Outcome recompressed(
      ByteBuffer batch, Recompression.Target target, BatchValidator.Limits limits) {
    Optional<ByteBuffer> recompressed =
        Recompression.of(batch, target, limits.maxBatchBytes())
            .filter(bytes -> bytes.remaining() <= limits.maxBatchBytes());
    return recompressed
        .map(bytes -> new Outcome(bytes, Optional.empty()))
        .orElseGet(() ->
            new Outcome(
                batch,
                Optional.of(
                    new Rejection(
                        WireError.MESSAGE_TOO_LARGE,
                        "After recompression with %s, the batch exceeds the limit of %d bytes"
                                .formatted(
                                    ProduceSettings.CODECS.get(target.codec()),
                                    limits.maxBatchBytes())
                            + " set by max.message.bytes",
                        List.of()))));
  }

  /**
   * Returns the maximum size of a decompressed record that can be recompressed. It is bounded
   * because the record is held in memory during recompression.
   */
  private static int maxRecompressedRecordBytes(BatchValidator.Limits limits) {
    return (int)
        Math.clamp(
            (long) MAX_GROWTH * limits.maxBatchBytes(),
            BatchRecords.MAX_RECORD_BYTES,
            Integer.MAX_VALUE);
  }

  private static Optional<Rejection> rejection(
      RecordInspection found, boolean keys, BatchValidator.Limits limits, String partition) {
    if (found.broken().isPresent()) {
      return Optional.of(new Rejection(WireError.INVALID_RECORD, found.broken().get(), List.of()));
    }
    if (keys && !found.keyless().isEmpty()) {
      return summarize(
          WireError.INVALID_RECORD,
          found.keylessCount(),
          found.keyless().stream()
              .map(i ->
                  new RecordError(
                      i,
                      "Compacted topic cannot accept message without key in topic partition "
                          + partition
                          + "."))
              .toList());
    }
    if (!found.invalidTimestamps().isEmpty()) {
      return Optional.of(
          invalidTimestamps(
              found.invalidTimestamps().stream()
                  .map(u ->
                      new RecordError(
                          u.index(),
                          "Timestamp %d of message with offset %d is out of range. The timestamp should be within [%d, %d]"
                              .formatted(
                                  u.timestampMs(),
                                  u.index(),
                                  limits.earliestMs(),
                                  limits.latestMs())))
                  .toList()));
    }
    return Optional.empty();
  }

  private static Rejection invalidTimestamps(List<RecordError> records) {
    return new Rejection(
        WireError.INVALID_TIMESTAMP,
        "One or more records have been rejected due to invalid timestamp",
        records);
  }

  private static Optional<Rejection> summarize(
      WireError error, int total, List<RecordError> records) {
    return Optional.of(
        new Rejection(
            error,
            "One or more records have been rejected due to "
                + total
                + " record errors in total, and only showing the first three errors at most: "
                + records.subList(0, Math.min(MAX_ERRORS_IN_SUMMARY, records.size())),
            records));
  }
}
