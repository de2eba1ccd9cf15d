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
 * Checks and converts single records where the topic's settings require it: keys in compacted
 * topics, limits for old timestamps or for the size of records, another compression. Batches of
 * other topics are not decompressed, as that would cost more than all other work on them, unless
 * the timestamp in the header cannot be right.
 */
final class RecordValidator {
  private static final int SHOWN = 3;

  /** How much larger than max.message.bytes a record may be before it is compressed. */
  private static final int MOST_GROWTH = 8;

  /** A refused record: its index in the batch, from 0, and the reason. */
  record RecordError(int index, String message) {
    @Override
    public String toString() {
      return "RecordError(batchIndex=" + index + ", message='" + message + "')";
    }
  }

  record Refusal(WireError error, String reason, List<RecordError> records) {}

  /** The batch to append, or the reason for its refusal. */
  record Outcome(ByteBuffer batch, Optional<Refusal> refusal) {}

  private RecordValidator() {}

  /**
   * @param limits limits for sizes and timestamps; the batch is already within the size limit
   * @param topic topic name, used with {@code index} in error messages
   */
  static Outcome apply(
      ByteBuffer batch,
      ProduceSettings rules,
      BatchValidator.Limits limits,
      String topic,
      int index) {
    boolean repack =
        rules.packing().isPresent() && Recompression.isNeeded(batch, rules.packing().get());
    boolean doubtful =
        BatchValidator.isUntimely(batch, limits)
            || (!rules.appendTime() && ProducedBatches.isTimeDoubtful(batch));
    boolean sized = rules.sizes() && BatchFormat.codec(batch, batch.position()) != 0;
    if (!rules.keys() && !rules.times() && !doubtful && !repack && !sized) {
      return new Outcome(batch, Optional.empty());
    }
    int maxRecordBytes = sized ? rules.maxDecompressedBytes() : Integer.MAX_VALUE;
    RecordInspection found =
        RecordInspection.of(
            batch,
            limits.earliestMs(),
            limits.latestMs(),
            repack ? Math.min(maxRecordBytes, repackedBytes(limits)) : maxRecordBytes);
    Optional<Refusal> refusal = refusal(found, rules.keys(), limits, topic + "-" + index);
    if (refusal.isEmpty()) {
      ProducedBatches.correctTime(batch, found.newestMs());
    }
    return refusal.isPresent() || !repack
        ? new Outcome(batch, refusal)
        : repacked(batch, rules.packing().get(), limits);
  }

  private static Outcome repacked(
      ByteBuffer batch, Recompression.Target target, BatchValidator.Limits limits) {
    Optional<ByteBuffer> repacked =
        Recompression.of(batch, target, limits.maxBatchBytes())
            .filter(bytes -> bytes.remaining() <= limits.maxBatchBytes());
    return repacked
        .map(bytes -> new Outcome(bytes, Optional.empty()))
        .orElseGet(() ->
            new Outcome(
                batch,
                Optional.of(
                    new Refusal(
                        WireError.MESSAGE_TOO_LARGE,
                        "The batch is larger in compression %s than the %d bytes that"
                                .formatted(
                                    ProduceSettings.CODECS.get(target.codec()),
                                    limits.maxBatchBytes())
                            + " max.message.bytes allows",
                        List.of()))));
  }

  /** The largest unpacked record that is packed again, as it is held in memory meanwhile. */
  private static int repackedBytes(BatchValidator.Limits limits) {
    return (int)
        Math.clamp(
            (long) MOST_GROWTH * limits.maxBatchBytes(),
            BatchRecords.MAX_RECORD_BYTES,
            Integer.MAX_VALUE);
  }

  private static Optional<Refusal> refusal(
      RecordInspection found, boolean keys, BatchValidator.Limits limits, String partition) {
    if (found.broken().isPresent()) {
      return Optional.of(new Refusal(WireError.INVALID_RECORD, found.broken().get(), List.of()));
    }
    if (keys && !found.keyless().isEmpty()) {
      return summed(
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
    if (!found.untimely().isEmpty()) {
      return Optional.of(
          untimely(
              found.untimely().stream()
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

  private static Refusal untimely(List<RecordError> records) {
    return new Refusal(
        WireError.INVALID_TIMESTAMP,
        "One or more records have been rejected due to invalid timestamp",
        records);
  }

  private static Optional<Refusal> summed(WireError error, int total, List<RecordError> records) {
    return Optional.of(
        new Refusal(
            error,
            "One or more records have been rejected due to "
                + total
                + " record errors in total, and only showing the first three errors at most: "
                + records.subList(0, Math.min(SHOWN, records.size())),
            records));
  }
}
