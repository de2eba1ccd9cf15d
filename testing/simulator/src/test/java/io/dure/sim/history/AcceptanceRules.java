package io.dure.sim.history;

import static io.dure.sim.Violation.require;

import io.dure.config.TopicKeys;
import io.dure.sim.history.SettingHistory.View;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** Predicts whether a topic accepts a batch, and in which form it stores it. */
record AcceptanceRules(Run run, String topic) {
  /**
   * Returns the outcomes of a request that was sent at this time. There are several only if the
   * settings have changed, a timestamp has crossed a limit, or the size depends on a codec.
   */
  Set<Errors> outcomes(SentBatch batch, long sentMs) {
    Set<Errors> outcomes = EnumSet.noneOf(Errors.class);
    for (View view : run.settings.since(topic, sentMs)) {
      for (long arrivalMs : arrivalTimes(batch, view, sentMs)) {
        Errors error = validate(batch, view, arrivalMs);
        outcomes.addAll(error == Errors.NONE ? recompress(batch, view) : List.of(error));
      }
    }
    return outcomes;
  }

  /** Returns the first and last time, and those at which a timestamp stops being too far ahead. */
  private List<Long> arrivalTimes(SentBatch batch, View view, long sentMs) {
    long aheadMs = view.get(TopicKeys.TIMESTAMP_AFTER_MAX_MS);
    return Stream.concat(
            Stream.of(sentMs, run.wallMs()),
            batch.records.stream()
                .map(it -> Math.clamp(it.timestamp() - aheadMs, sentMs, run.wallMs())))
        .distinct()
        .toList();
  }

  private static Errors validate(SentBatch batch, View view, long wallMs) {
    if (batch.header.sizeInBytes() > view.get(TopicKeys.MAX_MESSAGE_BYTES)) {
      return Errors.MESSAGE_TOO_LARGE;
    }
    int maxBodyBytes = view.get(TopicKeys.MAX_DECOMPRESSED_BYTES);
    long maxRecordBytes = (long) maxBodyBytes + ByteUtils.sizeOfVarint(maxBodyBytes);
    if (batch.header.isCompressed()
        && batch.records.stream().anyMatch(it -> it.sizeInBytes() > maxRecordBytes)) {
      return Errors.INVALID_RECORD;
    }
    Errors error = Errors.NONE;
    for (Record record : batch.records) {
      if (!record.hasKey() && view.compacts()) {
        error = Errors.INVALID_RECORD;
      } else if (!isTimely(record.timestamp(), view, wallMs)) {
        return Errors.INVALID_TIMESTAMP;
      }
    }
    return error;
  }

  private static boolean isTimely(long timestampMs, View view, long wallMs) {
    return timestampMs == RecordBatch.NO_TIMESTAMP
        || timestampType(view) == TimestampType.LOG_APPEND_TIME
        || (wallMs - timestampMs <= view.get(TopicKeys.TIMESTAMP_BEFORE_MAX_MS)
            && timestampMs - wallMs <= view.get(TopicKeys.TIMESTAMP_AFTER_MAX_MS));
  }

  private static List<Errors> recompress(SentBatch batch, View view) {
    int limit = view.get(TopicKeys.MAX_MESSAGE_BYTES);
    CompressionType codec = codec(batch, view);
    if (codec == batch.header.compressionType() || batch.maxStoredBytes() <= limit) {
      return List.of(Errors.NONE);
    }
    if (codec == CompressionType.NONE) {
      return List.of(batch.uncompressedBytes() <= limit ? Errors.NONE : Errors.MESSAGE_TOO_LARGE);
    }
    return List.of(Errors.NONE, Errors.MESSAGE_TOO_LARGE);
  }

  private static CompressionType codec(SentBatch batch, View view) {
    String name = view.get(TopicKeys.COMPRESSION_TYPE);
    return name.equals("producer")
        ? batch.header.compressionType()
        : CompressionType.forName(name.replace("uncompressed", "none"));
  }

  private static TimestampType timestampType(View view) {
    return TimestampType.forName(view.get(TopicKeys.TIMESTAMP_TYPE));
  }

  /** Checks a batch that has just been committed. */
  void checkStored(SentBatch sent, RecordBatch stored, List<Record> records) {
    Supplier<String> detail = () -> "%s has %s as %s".formatted(topic, sent, stored);
    List<View> views = run.settings.since(topic, sent.firstSentMs);
    require(
        outcomes(sent, sent.firstSentMs).contains(Errors.NONE),
        "an invalid batch is not stored",
        detail);
    require(
        views.stream()
            .anyMatch(it ->
                codec(sent, it) == stored.compressionType()
                    && stored.sizeInBytes() <= it.get(TopicKeys.MAX_MESSAGE_BYTES)),
        "a batch has the topic's codec and size limit",
        detail);
    require(
        views.stream().anyMatch(it -> timestampType(it) == stored.timestampType()),
        "a batch has the topic's type of timestamps",
        detail);
    require(records.size() == sent.records.size(), "a batch is stored whole", detail);
    boolean hasAppendTime = stored.timestampType() == TimestampType.LOG_APPEND_TIME;
    for (int i = 0; i < records.size(); i++) {
      Record original = sent.records.get(i);
      long timeMs = records.get(i).timestamp();
      require(
          hasAppendTime
              ? timeMs >= sent.firstSentMs && timeMs <= run.wallMs()
              : timeMs == original.timestamp(),
          "a record has the time of its producer or of its append",
          detail);
      require(
          Objects.equals(original.key(), records.get(i).key())
              && Objects.equals(original.value(), records.get(i).value()),
          "a record is stored unchanged",
          detail);
    }
    if (hasAppendTime) {
      run.events.count(Event.BATCHES_WITH_APPEND_TIME);
    }
    if (stored.compressionType() != sent.header.compressionType()) {
      run.events.count(Event.RECOMPRESSED_BATCHES);
    }
  }
}
