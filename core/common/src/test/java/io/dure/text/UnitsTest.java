package io.dure.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnitsTest {
  @ParameterizedTest
  @CsvSource({
    "retention.ms, 7d, 604800000",
    "retention.ms, 1h30m, 5400000",
    "retention.ms, 1.5h, 5400000",
    "retention.ms, 2w, 1209600000",
    "retention.ms, 5min, 300000",
    "retention.ms, 250ms, 250",
    "retention.ms, -1, -1",
    "retention.ms, soon, soon",
    "offsets.retention.minutes, 7d, 10080",
    "log.retention.hours, 2d, 48",
    "retention.bytes, 1GiB, 1073741824",
    "retention.bytes, 1.5 kb, 1536",
    "replica.copy.bytes.per.second, 10M, 10485760",
    "client.id, 7d, 7d"
  })
  void valueIsConvertedToTheUnitOfTheSetting(String setting, String text, String expected) {
    assertThat(Units.parse(setting, text)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "retention.ms, 1GB, not a valid duration",
    "retention.ms, 1M, not a valid duration",
    "retention.ms, -7d, not a valid duration",
    "retention.ms, 1h30, not a valid duration",
    "retention.ms, 999999999999999d, too large",
    "retention.bytes, 7d, not a valid size",
    "log.retention.hours, 90m, not a multiple of 1h"
  })
  void valueWithAnUnsuitableUnitIsRejected(String setting, String text, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Units.parse(setting, text))
        .withMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource({
    "retention.ms, 604800000, 7d",
    "retention.ms, 5400000, 90m",
    "retention.ms, 1001, 1001",
    "retention.ms, 0, 0",
    "retention.ms, 9223372036854775807, 9223372036854775807",
    "offsets.retention.minutes, 10080, 7d",
    "segment.bytes, 1073741824, 1GiB",
    "max.message.bytes, 1048588, 1048588",
    "num.partitions, 1024, 1024"
  })
  void formattedValueIsExact(String setting, String value, String expected) {
    assertThat(Units.format(setting, value)).isEqualTo(expected);
    assertThat(Units.parse(setting, expected)).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource({"0, 0s", "999, 999ms", "1999, 1s", "61000, 1m 1s", "108059000, 1d 6h"})
  void durationIsRoundedDownToTwoUnits(long ms, String expected) {
    assertThat(Units.formatDuration(ms)).isEqualTo(expected);
  }
}
