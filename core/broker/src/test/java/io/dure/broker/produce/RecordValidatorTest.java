package io.dure.broker.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.request.RecordError;
import io.dure.log.compression.Decompressor;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.LogRecord;
import io.dure.log.format.RawBatches;
import io.dure.metadata.TopicSettings;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the validation and conversion of individual records according to the topic configuration.
 */
class RecordValidatorTest {
  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static ByteBuffer batch() {
    return new BatchBuilder()
        .add(Optional.of(bytes("k")), Optional.of(bytes("v".repeat(500))), 2_000)
        .add(Optional.empty(), Optional.of(bytes("w")), 500)
        .build();
  }

  private static RecordValidator.Outcome apply(ByteBuffer batch, Map<String, String> overrides) {
    var settings = new HashMap<>(overrides);
    settings.put("message.timestamp.after.max.ms", "1000");
    try (var decompressor = new Decompressor()) {
      return new RecordValidator(
              batch, ProduceSettings.of(TopicSettings.of(settings)), 8_000, "orders", 0)
          .validate(decompressor);
    }
  }

  private static ByteBuffer accepted(ByteBuffer batch, Map<String, String> overrides) {
    return ((RecordValidator.Accepted) apply(batch, overrides)).batch();
  }

  private static RecordValidator.Rejection rejected(
      ByteBuffer batch, Map<String, String> overrides) {
    return (RecordValidator.Rejection) apply(batch, overrides);
  }

  @Test
  void defaultTopicAcceptsBatchUnchanged() {
    ByteBuffer batch = batch();
    assertThat(accepted(batch, Map.of())).isSameAs(batch);
  }

  @ParameterizedTest
  @CsvSource({
    "cleanup.policy, compact, due to 5000 record errors",
    "message.timestamp.before.max.ms, 1, due to invalid timestamp"
  })
  void onlyTheFirstHundredInvalidRecordsAreListed(String key, String value, String reason) {
    var builder = new BatchBuilder();
    for (int i = 0; i < 5_000; i++) {
      builder.add(Optional.empty(), Optional.of(bytes("v")), 10_000);
    }

    RecordValidator.Rejection rejection = rejected(builder.build(), Map.of(key, value));

    assertThat(rejection.records()).hasSize(100);
    assertThat(rejection.records().getLast().index()).isEqualTo(99);
    assertThat(rejection.reason()).contains(reason);
  }

  @ParameterizedTest
  @ValueSource(strings = {"compact", "compact,delete"})
  void compactedTopicReportsRecordsWithoutKey(String policy) {
    RecordValidator.Rejection rejection = rejected(batch(), Map.of("cleanup.policy", policy));
    assertThat(rejection.error()).isEqualTo(WireError.INVALID_RECORD);
    assertThat(rejection.records())
        .containsExactly(
            new RecordError(
                1,
                "Compacted topic cannot accept message without key in topic partition orders-0."));
  }

  @ParameterizedTest
  @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
  void keysAreValidatedInCompressedBatches(String codec) {
    ByteBuffer packed = accepted(batch(), Map.of("compression.type", codec));
    assertThat(rejected(packed, Map.of("cleanup.policy", "compact")).records()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
  void recompressionPreservesRecordsAndProducerState(String codec) {
    ByteBuffer batch = batch();
    batch.putLong(43, 7).putShort(51, (short) 3).putInt(53, 11);
    ByteBuffer packed = accepted(batch, Map.of("compression.type", codec));
    assertThat(packed.remaining()).isLessThan(batch.remaining());
    assertThat(LogRecord.in(packed)).isEqualTo(LogRecord.in(batch));
    assertThat(packed.getInt(53)).isEqualTo(11);
    ByteBuffer again = accepted(packed, Map.of("compression.type", "uncompressed"));
    assertThat(LogRecord.in(again)).isEqualTo(LogRecord.in(batch));
  }

  @ParameterizedTest
  @CsvSource({
    "gzip, compression.gzip.level, 1, 9",
    "gzip, compression.gzip.level, 0, 9",
    "lz4, compression.lz4.level, 1, 17",
    "zstd, compression.zstd.level, -50, 19"
  })
  void higherCompressionLevelProducesSmallerBatch(
      String codec, String key, String low, String high) {
    var builder = new BatchBuilder();
    for (int i = 0; i < 300; i++) {
      builder.add(Optional.of(bytes("key " + i * 7919 % 311)), Optional.of(bytes("v" + i * i)), i);
    }
    ByteBuffer batch = builder.build();
    ByteBuffer loose = accepted(batch, Map.of("compression.type", codec, key, low));
    ByteBuffer tight = accepted(batch, Map.of("compression.type", codec, key, high));
    assertThat(tight.remaining()).isLessThan(loose.remaining());
    assertThat(LogRecord.in(tight)).isEqualTo(LogRecord.in(loose));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("io.dure.log.format.HostileBatches#all")
  void batchThatCannotBeDecompressedInBoundedMemoryIsRejected(String what, ByteBuffer hostile) {
    assertThat(rejected(hostile, Map.of("compression.type", "uncompressed")).reason())
        .as(what)
        .isNotEmpty();
  }

  @Test
  void invalidTimestampTakesPrecedenceOverMissingKey() {
    ByteBuffer batch =
        new BatchBuilder()
            .add(Optional.empty(), Optional.empty(), 2_000)
            .add(Optional.of(bytes("k")), Optional.empty(), 10_000)
            .build();

    RecordValidator.Rejection rejection = rejected(batch, Map.of("cleanup.policy", "compact"));

    assertThat(rejection.error()).isEqualTo(WireError.INVALID_TIMESTAMP);
    assertThat(rejection.records()).hasSize(2);
  }

  @Test
  void producerCannotSetTheLogAppendTime() {
    ByteBuffer batch = batch();
    BatchFormat.stampAppendTime(batch, 0, 3_000);

    assertThat(rejected(batch, Map.of("message.timestamp.type", "LogAppendTime")).error())
        .isEqualTo(WireError.INVALID_TIMESTAMP);
    assertThat(accepted(batch, Map.of())).isEqualTo(batch());
  }

  @Test
  void limitsApplyToTheHeaderOfABatchThatClaimsTheLogAppendTime() {
    ByteBuffer batch = batch();
    BatchFormat.stampAppendTime(batch, 0, Long.MAX_VALUE);

    assertThat(rejected(batch, Map.of()).error()).isEqualTo(WireError.INVALID_TIMESTAMP);
  }

  @Test
  void recompressionStopsAtTheSizeLimit() {
    var value = new byte[100_000];
    new Random(1).nextBytes(value);
    ByteBuffer batch = RawBatches.compressed(RawBatches.ZSTD, 1, RawBatches.record(0, 0, value));

    assertThat(
            rejected(batch, Map.of("compression.type", "lz4", "max.message.bytes", "9000")).error())
        .isEqualTo(WireError.MESSAGE_TOO_LARGE);
  }

  @Test
  void recordsWithTooOldTimestampAreReported() {
    RecordValidator.Rejection rejection =
        rejected(batch(), Map.of("message.timestamp.before.max.ms", "7000"));
    assertThat(rejection.error()).isEqualTo(WireError.INVALID_TIMESTAMP);
    assertThat(rejection.records()).extracting(RecordError::index).containsExactly(1);
  }

  @Test
  void batchOverMaxDecompressedSizeIsRejected() {
    ByteBuffer packed = accepted(batch(), Map.of("compression.type", "zstd"));
    assertThat(rejected(packed, Map.of("max.decompressed.message.bytes", "100")).error())
        .isEqualTo(WireError.INVALID_RECORD);
  }

  /**
   * Some clients write a max timestamp that is too small. A value that is too large is also
   * accepted.
   */
  @ParameterizedTest
  @CsvSource({"uncompressed, -1", "zstd, -1", "gzip, 1999", "lz4, 10000", "snappy, 2001"})
  void invalidMaxTimestampIsCorrected(String codec, long declaredMs) {
    ByteBuffer packed = accepted(batch(), Map.of("compression.type", codec));
    packed.putLong(35, declaredMs);

    ByteBuffer stored = accepted(packed, Map.of());

    assertThat(stored.getLong(35)).isEqualTo(2_000);
    assertThat(BatchFormat.crcMatches(stored, 0, stored.limit())).isTrue();
  }
}
