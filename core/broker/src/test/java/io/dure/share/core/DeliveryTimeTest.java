package io.dure.share.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeliveryTimeTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0",
    "1800000000000, 1800000000000",
    "1970-01-01T00:00:01Z, 1000",
    "1970-01-01T01:00:01.5+01:00, 1500",
    "1970-01-01T00:00:01.000001Z, 1001",
    "1960-01-01T00:00:00Z, 0"
  })
  void millisecondsAndInstantsAreParsed(String text, long ms) {
    assertThat(DeliveryTime.parse(text.getBytes(UTF_8))).hasValue(ms);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "-1",
        " 5",
        "1.5",
        "tomorrow",
        "2030-01-31",
        "2030-01-31T08:00:00",
        "1800000000000000",
        "18446744073709551617",
        "+10000-01-01T00:00:00Z",
        "+1000000000-12-31T23:59:59.999999999Z",
        "-1000000000-01-01T00:00:00Z"
      })
  void otherValuesAreMalformed(String text) {
    assertThat(DeliveryTime.parse(text.getBytes(UTF_8))).isEmpty();
  }
}
