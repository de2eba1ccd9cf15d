package io.dure.broker.produce;

import io.dure.broker.request.RecordChecks;
import io.dure.broker.request.RecordError;
import io.dure.broker.request.RecordPolicy;
import io.dure.log.compression.Decompressor;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.Recompression;
import io.dure.log.format.RecordScanner;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Validates every record of a produced batch as Kafka does, corrects the maximum timestamp in its
 * header, and converts it to the topic's compression type. Used by one thread at a time.
 *
 * <p>The effort is measured as a <em>cost</em>, in bytes read and decompressed, so that a caller
 * can limit it.
 *
 * <p>The error codes are Kafka's: UNKNOWN_SERVER_ERROR for compressed data that is cut short or has
 * incorrect offset deltas, and INVALID_RECORD for other malformed records.
 *
 * <p>Like Kafka, the broker accepts several gzip members or snappy streams in a batch, and bytes
 * after a gzip or lz4 stream, although librdkafka or kafka-python cannot read them.
 */
final class RecordValidator {
  private static final int MAX_ERRORS_IN_SUMMARY = 3;
  private static final long NO_TIMESTAMP = -1;

  /** The expansion that is assumed before a batch is decompressed. */
  private static final int USUAL_GROWTH = 4;

  /** The cost of a byte that is also recompressed, or read for a delivery time or a policy. */
  private static final int SECOND_PASS_WEIGHT = 4;

  /** The cost of a step of {@link RecordChecks}. */
  private static final int STEP_COST = 100;

  sealed interface Outcome {}

  /**
   * The batch is well formed.
   *
   * @param contents the result of its {@link RecordChecks}, which is never incomplete
   */
  record Accepted(ByteBuffer batch, RecordChecks.Result contents) implements Outcome {}

  /** The validation must be repeated after {@link RecordChecks.BatchCheck#load}. */
  record Parked(RecordChecks.BatchCheck check) implements Outcome {}

  record Rejection(WireError error, String reason, List<RecordError> records) implements Outcome {}

  private final ByteBuffer batch;
  private final ProduceSettings rules;
  private final BatchValidator.Limits limits;
  private final long nowMs;
  private final String topic;
  private final int partition;
  private final boolean isCompressed;
  private final boolean needsRecompression;
  private final int weight;
  private Optional<RecordChecks.BatchCheck> contents = Optional.empty();
  private long cost;

  /**
   * @param batch a batch that has passed {@link BatchValidator#check}
   * @param nowMs the time of its arrival, in milliseconds since the epoch
   */
  RecordValidator(
      ByteBuffer batch, ProduceSettings rules, long nowMs, String topic, int partition) {
    this.batch = batch;
    this.rules = rules;
    this.limits = rules.limits(nowMs);
    this.nowMs = nowMs;
    this.topic = topic;
    this.partition = partition;
    this.isCompressed = BatchFormat.codec(batch, batch.position()) != 0;
    this.needsRecompression =
        rules.compression().isPresent() && Recompression.isNeeded(batch, rules.compression().get());
    boolean hasSecondPass =
        needsRecompression || rules.deliveryTimes().isPresent() || rules.policy().isPresent();
    this.weight = hasSecondPass ? SECOND_PASS_WEIGHT : 1;
  }

  /** Adds the checks of the topic's {@link RecordPolicy}, if it has one. */
  RecordValidator with(RecordChecks checks) {
    if (rules.policy().isPresent()) {
      contents = Optional.of(checks.provider().begin(topic, rules.policy().get(), partition));
    }
    return this;
  }

  /** Returns whether the records are decoded with their schemas, at a cost that is unknown. */
  boolean decodesRecords() {
    return rules.policy().isPresent() && rules.policy().get().decodes();
  }

  String topic() {
    return topic;
  }

  int sizeBytes() {
    return batch.remaining();
  }

  boolean isCompressed() {
    return isCompressed;
  }

  boolean needsRecompression() {
    return needsRecompression;
  }

  long expectedCost() {
    return (long) sizeBytes() * weight * (isCompressed ? USUAL_GROWTH : 1);
  }

  /** Returns the cost of the last attempt. */
  long cost() {
    return cost;
  }

  /** Validates the batch, whatever it costs. */
  Outcome validate(Decompressor decompressor) {
    var findings = new Findings();
    return conclude(scan(decompressor, Long.MAX_VALUE, findings), findings, decompressor);
  }

  /** Returns empty, and leaves the batch unchanged, if it costs more than about {@code maxCost}. */
  Optional<Outcome> tryValidate(Decompressor decompressor, long maxCost) {
    cost = 0;
    if (sizeBytes() > maxCost / weight) {
      return Optional.empty();
    }
    var findings = new Findings();
    Optional<RecordScanner.Flaw> flaw = scan(decompressor, maxCost / weight, findings);
    return flaw.isPresent() && flaw.get().kind() == RecordScanner.Kind.LIMIT
        ? Optional.empty()
        : Optional.of(conclude(flaw, findings, decompressor));
  }

  private Optional<RecordScanner.Flaw> scan(
      Decompressor decompressor, long maxBytes, Findings findings) {
    long limit = RecordScanner.maxProducedBytes(batch, batch.position());
    Optional<RecordScanner.Flaw> flaw =
        new RecordScanner(decompressor)
            .scan(
                batch,
                batch.position(),
                isCompressed ? rules.maxDecompressedBytes() : Integer.MAX_VALUE,
                isCompressed ? Math.min(maxBytes, limit) : Long.MAX_VALUE,
                findings);
    cost = sizeBytes() + weight * decompressor.decodedBytes();
    return flaw;
  }

  private Outcome conclude(
      Optional<RecordScanner.Flaw> flaw, Findings findings, Decompressor decompressor) {
    Optional<Rejection> rejection = flaw.isPresent() ? malformed(flaw.get()) : findings.rejection();
    if (rejection.isEmpty() && rules.deliveryTimes().isPresent()) {
      rejection = rules.deliveryTimes().get().check(batch, nowMs);
    }
    if (rejection.isPresent()) {
      return rejection.get();
    }
    RecordChecks.Result checked =
        contents.isPresent()
            ? contents.get().run(batch, decompressor.decodedBytes())
            : RecordChecks.Checked.VALID;
    if (checked instanceof RecordChecks.Incomplete) {
      return new Parked(contents.orElseThrow());
    } else if (checked instanceof RecordChecks.Checked done) {
      cost += STEP_COST * done.steps();
    }
    BatchFormat.stampCreateTime(batch, batch.position(), findings.newestMs);
    return needsRecompression ? recompress(decompressor, checked) : new Accepted(batch, checked);
  }

  /** The error codes are Kafka's. No client retries after either of them. */
  private static Optional<Rejection> malformed(RecordScanner.Flaw flaw) {
    return switch (flaw.kind()) {
      case COMPRESSION -> malformed(WireError.UNKNOWN_SERVER_ERROR, flaw.text());
      case RECORDS -> malformed(WireError.INVALID_RECORD, flaw.text());
      case LIMIT ->
          Optional.of(
              new Rejection(
                  WireError.INVALID_RECORD,
                  "The batch is too large: " + flaw.text() + ". Send smaller batches.",
                  List.of()));
    };
  }

  private static Optional<Rejection> malformed(WireError error, String problem) {
    return Optional.of(new Rejection(error, "The batch is invalid: " + problem, List.of()));
  }

  private Outcome recompress(Decompressor decompressor, RecordChecks.Result checked) {
    Recompression.Target target = rules.compression().orElseThrow();
    return Recompression.of(batch, target, limits.maxBatchBytes(), decompressor)
        .<Outcome>map(it -> new Accepted(it, checked))
        .orElseGet(() ->
            new Rejection(
                WireError.MESSAGE_TOO_LARGE,
                "After recompression with %s, the batch exceeds the limit of %d bytes"
                        .formatted(
                            ProduceSettings.CODECS.get(target.codec()), limits.maxBatchBytes())
                    + " set by max.message.bytes",
                List.of()));
  }

  /** The findings about the records that have been scanned. */
  private final class Findings implements RecordScanner.Visitor {
    /** Kafka resets a producer's claim to the log append time, except in these cases. */
    private final boolean hasInvalidTimestampType =
        BatchFormat.hasAppendTime(batch, batch.position())
            && (rules.appendTime()
                || BatchFormat.maxTimestamp(batch, batch.position()) == NO_TIMESTAMP);

    /** As in Kafka, the limits apply to the header's timestamp in a batch with that claim. */
    private final boolean checksHeader = BatchFormat.hasAppendTime(batch, batch.position());

    private final List<RecordError> errors = new ArrayList<>(0);
    private Optional<String> misplaced = Optional.empty();
    private long newestMs = NO_TIMESTAMP;
    private int errorCount;
    private boolean hasInvalidTimestamp;

    @Override
    public boolean record(
        int index, int offsetDelta, long timestampMs, boolean hasKey, boolean hasValue) {
      newestMs = Math.max(newestMs, timestampMs);
      if (offsetDelta != index && misplaced.isEmpty()) {
        misplaced = Optional.of("record " + index + " has the offset delta " + offsetDelta);
      }
      long checkedMs =
          checksHeader ? BatchFormat.maxTimestamp(batch, batch.position()) : timestampMs;
      if (!hasKey && rules.requiresKeys()) {
        if (errorCount++ < RecordError.MAX_LISTED) {
          errors.add(new RecordError(index, missingKey()));
        }
      } else if (hasInvalidTimestampType || isOutOfRange(checkedMs)) {
        hasInvalidTimestamp = true;
        if (errorCount++ < RecordError.MAX_LISTED) {
          errors.add(new RecordError(index, invalidTimestamp(index, checkedMs)));
        }
      }
      return true;
    }

    private boolean isOutOfRange(long timestampMs) {
      return (timestampMs < limits.earliestMs() || timestampMs > limits.latestMs())
          && timestampMs != NO_TIMESTAMP;
    }

    private String missingKey() {
      return "Compacted topic cannot accept message without key in topic partition %s-%d."
          .formatted(topic, partition);
    }

    private String invalidTimestamp(int index, long timestampMs) {
      return hasInvalidTimestampType
          ? "Invalid timestamp type. Producer should not set timestamp type to LogAppendTime."
          : "Timestamp %d of message with offset %d is out of range. The timestamp should be within [%d, %d]"
              .formatted(timestampMs, index, limits.earliestMs(), limits.latestMs());
    }

    Optional<Rejection> rejection() {
      if (hasInvalidTimestamp) {
        return Optional.of(
            new Rejection(
                WireError.INVALID_TIMESTAMP,
                "One or more records have been rejected due to invalid timestamp",
                errors));
      }
      if (errorCount > 0) {
        return Optional.of(
            new Rejection(
                WireError.INVALID_RECORD,
                "One or more records have been rejected due to "
                    + errorCount
                    + " record errors in total, and only showing the first three errors at most: "
                    + errors.subList(0, Math.min(MAX_ERRORS_IN_SUMMARY, errors.size())),
                errors));
      }
      // Kafka has this error code for a compressed batch, and does not check an uncompressed one.
      return misplaced.flatMap(problem ->
          malformed(
              isCompressed ? WireError.UNKNOWN_SERVER_ERROR : WireError.INVALID_RECORD, problem));
    }
  }
}
