package io.dure.broker.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.produce.RecordValidator.Rejection;
import io.dure.broker.request.RecordError;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.LogRecord.Header;
import io.dure.log.format.Recompression;
import io.dure.metadata.TopicSettings;
import io.dure.share.core.DeliveryTime;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeliveryTimeValidatorTest {
  private static final long NOW_MS = 10_000;

  private final Map<String, String> topic =
      new HashMap<>(Map.of("share.deliver.later.enable", "true", "retention.ms", "1000"));

  private static Header at(String time) {
    return new Header(DeliveryTime.HEADER, Optional.of(time.getBytes(UTF_8)));
  }

  private static BatchBuilder add(BatchBuilder batch, long timestampMs, Header... headers) {
    return batch.add(Optional.empty(), Optional.of(new byte[1]), List.of(headers), timestampMs);
  }

  private Optional<Rejection> check(ByteBuffer batch) {
    return ProduceSettings.of(TopicSettings.of(topic))
        .deliveryTimes()
        .flatMap(validator -> validator.check(batch, NOW_MS));
  }

  private Optional<Rejection> check(long timestampMs, Header... headers) {
    return check(add(new BatchBuilder(), timestampMs, headers).build());
  }

  @Test
  void headerIsCheckedOnlyIfTheTopicEnablesIt() {
    assertThat(check(NOW_MS, at("soon"))).isPresent();
    topic.remove("share.deliver.later.enable");
    assertThat(check(NOW_MS, at("soon"))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "1, -1", "2, 0", "3, 9", "4, 3"})
  void eachInvalidRecordIsReportedWithEveryCodec(int codec, int level) {
    var builder = new BatchBuilder();
    add(builder, NOW_MS, new Header("other", Optional.empty()));
    add(builder, NOW_MS, at("10500"), at("soon"));
    add(builder, NOW_MS, at("soon"), at("10500"));
    add(builder, NOW_MS, new Header(DeliveryTime.HEADER, Optional.empty()));
    add(builder, NOW_MS, at("11000"));
    ByteBuffer batch =
        Recompression.of(builder.build(), new Recompression.Target(codec, level), 10_000)
            .orElseThrow();

    Rejection rejection = check(batch).orElseThrow();

    assertThat(rejection.error()).isEqualTo(WireError.INVALID_RECORD);
    assertThat(rejection.reason()).contains("dure-deliver-at is malformed");
    assertThat(rejection.records()).extracting(RecordError::index).containsExactly(1, 3, 4);
    assertThat(rejection.records().getLast().message())
        .contains("1970-01-01T00:00:11Z", "retention.ms (1000)");
  }

  @ParameterizedTest
  @CsvSource({
    "CreateTime, 10000, 10999",
    "CreateTime, 9500, 10499",
    "CreateTime, 12000, 10999",
    "CreateTime, -1, 10999",
    "CreateTime, 5, 10000",
    "LogAppendTime, 5, 10999"
  })
  void recordMustBeDueBeforeRetentionCanDeleteIt(String type, long timestampMs, long latestMs) {
    topic.put("message.timestamp.type", type);

    assertThat(check(timestampMs, at(Long.toString(latestMs)))).isEmpty();
    assertThat(check(timestampMs, at(Long.toString(latestMs + 1)))).isPresent();
  }

  @ParameterizedTest
  @CsvSource({"retention.ms, -1", "retention.ms, 9223372036854775807", "cleanup.policy, ''"})
  void anyTimeIsAcceptedIfRecordsDoNotExpire(String key, String value) {
    topic.put(key, value);

    assertThat(check(NOW_MS, at("9999-01-01T00:00:00Z"))).isEmpty();
  }

  @Test
  void futureTimeIsRejectedIfTheTopicIsCompacted() {
    topic.put("cleanup.policy", "compact");

    assertThat(check(NOW_MS, at("10001")).orElseThrow().reason()).contains("compacted");
  }

  @Test
  void onlyTheFirstHundredInvalidRecordsAreListed() {
    var builder = new BatchBuilder();
    for (int i = 0; i < 101; i++) {
      add(builder, NOW_MS, at("soon"));
    }

    assertThat(check(builder.build()).orElseThrow().records()).hasSize(100);
  }

  @Test
  void batchThatCannotBeDecompressedIsRejected() {
    ByteBuffer batch = add(new BatchBuilder(), NOW_MS).build();
    batch.putShort(21, (short) 1); // the attributes claim gzip

    assertThat(check(batch).orElseThrow().reason()).contains("cannot be decoded");
  }

  @Test
  void timeInSecondsIsRejectedButRemainsReadable() {
    topic.put("retention.ms", "-1");

    assertThat(check(NOW_MS, at("1798526947")).orElseThrow().reason())
        .contains("1798526947", "Multiply it by 1000");
    assertThat(DeliveryTime.parse("1798526947".getBytes(UTF_8))).hasValue(1_798_526_947);
    for (String time : List.of("0", "999999999", "10000000000", "1970-01-21T00:00:00Z")) {
      assertThat(check(NOW_MS, at(time))).as(time).isEmpty();
    }
  }
}
