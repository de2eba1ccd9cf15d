package io.dure.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TotalTest {
  @ParameterizedTest
  @CsvSource({"0 0,0", "3 4,7", "3 ? 4,at least 7", "0 ?,unknown", "?,unknown"})
  void sumWithAnUnknownPartIsNeverExact(String parts, String text) {
    Stream<Optional<Long>> values =
        Stream.of(parts.split(" ", -1))
            .map(it -> it.equals("?") ? Optional.empty() : Optional.of(Long.valueOf(it)));

    assertThat(Total.of(values).text()).isEqualTo(text);
  }
}
