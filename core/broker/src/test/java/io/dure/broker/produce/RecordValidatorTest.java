package io.dure.broker.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.log.format.BatchBuilder;
import io.dure.log.format.LogRecord;
import io.dure.metadata.TopicSettings;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the validation and conversion of individual records according to the topic configuration.
 */
class RecordValidatorTest {
  private static final BatchValidator.Limits LIMITS =
      new BatchValidator.Limits(1_000_000, 0, 9_000);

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
    return RecordValidator.apply(
        batch, ProduceSettings.of(TopicSettings.of(overrides)), LIMITS, "orders", 0);
  }

  @Test
  void defaultTopicAcceptsBatchUnchanged() {
    ByteBuffer batch = batch();
    assertThat(apply(batch, Map.of()).batch()).isSameAs(batch);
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

    RecordValidator.Rejection rejection =
        apply(builder.build(), Map.of(key, value)).rejection().orElseThrow();

    assertThat(rejection.records()).hasSize(100);
    assertThat(rejection.records().getLast().index()).isEqualTo(99);
    assertThat(rejection.reason()).contains(reason);
  }

  @ParameterizedTest
  @ValueSource(strings = {"compact", "compact,delete"})
  void compactedTopicReportsRecordsWithoutKey(String policy) {
    RecordValidator.Rejection rejection =
        apply(batch(), Map.of("cleanup.policy", policy)).rejection().orElseThrow();
    assertThat(rejection.error()).isEqualTo(WireError.INVALID_RECORD);
    assertThat(rejection.records())
        .containsExactly(
            new RecordValidator.RecordError(
                1,
                "Compacted topic cannot accept message without key in topic partition orders-0."));
  }

  @ParameterizedTest
  @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
  void keysAreValidatedInCompressedBatches(String codec) {
    ByteBuffer packed = apply(batch(), Map.of("compression.type", codec)).batch();
    assertThat(apply(packed, Map.of("cleanup.policy", "compact")).rejection()).isPresent();
  }

  @ParameterizedTest
  @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
  void recompressionPreservesRecordsAndProducerState(String codec) {
    ByteBuffer batch = batch();
    batch.putLong(43, 7).putShort(51, (short) 3).putInt(53, 11);
    ByteBuffer packed = apply(batch, Map.of("compression.type", codec)).batch();
    assertThat(packed.remaining()).isLessThan(batch.remaining());
    assertThat(LogRecord.in(packed)).isEqualTo(LogRecord.in(batch));
    assertThat(packed.getInt(53)).isEqualTo(11);
    ByteBuffer again = apply(packed, Map.of("compression.type", "uncompressed")).batch();
    assertThat(LogRecord.in(again)).isEqualTo(LogRecord.in(batch));
  }

  @ParameterizedTest
  @CsvSource({
    "gzip, compression.gzip.level, 1, 9",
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
    ByteBuffer loose = apply(batch, Map.of("compression.type", codec, key, low)).batch();
    ByteBuffer tight = apply(batch, Map.of("compression.type", codec, key, high)).batch();
    assertThat(tight.remaining()).isLessThan(loose.remaining());
    assertThat(LogRecord.in(tight)).isEqualTo(LogRecord.in(loose));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("io.dure.log.format.HostileBatches#all")
  void batchThatCannotBeDecompressedInBoundedMemoryIsRejected(String what, ByteBuffer hostile) {
    assertThat(apply(hostile, Map.of("compression.type", "uncompressed")).rejection())
        .as(what)
        .isPresent();
  }

  @Test
  void recordsWithTooOldTimestampAreReported() {
    RecordValidator.Rejection rejection =
        RecordValidator.apply(
                batch(),
                ProduceSettings.of(
                    TopicSettings.of(Map.of("message.timestamp.before.max.ms", "8000"))),
                new BatchValidator.Limits(1_000_000, 1_000, 9_000),
                "orders",
                0)
            .rejection()
            .orElseThrow();
    assertThat(rejection.error()).isEqualTo(WireError.INVALID_TIMESTAMP);
    assertThat(rejection.records())
        .extracting(RecordValidator.RecordError::index)
        .containsExactly(1);
  }

  @Test
  void batchOverMaxDecompressedSizeIsRejected() {
    ByteBuffer packed = apply(batch(), Map.of("compression.type", "zstd")).batch();
    RecordValidator.Outcome outcome =
        apply(packed, Map.of("cleanup.policy", "compact", "max.decompressed.message.bytes", "100"));
    assertThat(outcome.rejection().orElseThrow().error()).isEqualTo(WireError.INVALID_RECORD);
  }

  /**
   * Some clients write a max timestamp that is too small. A value that is too large is also
   * accepted.
   */
  @ParameterizedTest
  @CsvSource({"zstd, -1", "gzip, 1999", "lz4, 10000"})
  void invalidMaxTimestampOfCompressedBatchIsCorrected(String codec, long declaredMs) {
    ByteBuffer packed = apply(batch(), Map.of("compression.type", codec)).batch();
    packed.putLong(35, declaredMs);

    RecordValidator.Outcome outcome = apply(packed, Map.of());

    assertThat(outcome.rejection()).isEmpty();
    assertThat(outcome.batch().getLong(35)).isEqualTo(2_000);
  }
}
