package io.dure.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeExpressionTest {
  private static long parse(String text) {
    long nowMs = Instant.parse("2026-12-26T12:00:00Z").toEpochMilli();
    return TimeExpression.parse(text, nowMs, ZoneId.of("Asia/Seoul"));
  }

  @ParameterizedTest
  @CsvSource({
    "now, 2026-12-26T12:00:00Z",
    "1h, 2026-12-26T11:00:00Z",
    "-1h30m, 2026-12-26T10:30:00Z",
    "2026-12-25, 2026-12-24T15:00:00Z",
    "2026-12-25 02:00, 2026-12-24T17:00:00Z",
    "2026-12-25T02:00+01:00, 2026-12-25T01:00:00Z",
    "2026-12-25T02:00:03.250Z, 2026-12-25T02:00:03.250Z",
    "2026-12-25 02:00 UTC, 2026-12-25T02:00:00Z",
    "1798273228000, 2026-12-26T08:20:28Z",
    "99999d, 1970-01-01T00:00:00Z"
  })
  void timeIsParsed(String text, Instant expected) {
    assertThat(parse(text)).isEqualTo(expected.toEpochMilli());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "tomorrow", "30", "1798273228", "2026-02-30", "2026-12-25 25:00"})
  void invalidOrAmbiguousTimeIsRejectedWithExamples(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> parse(text))
        .withMessageContaining("2026-01-31");
  }
}
