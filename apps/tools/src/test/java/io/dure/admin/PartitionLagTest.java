package io.dure.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionLagTest {
  @ParameterizedTest
  @CsvSource({
    // committed, start, end, lag, deleted
    "100, 0, 800, 700, 0",
    "100, 600, 800, 200, 500",
    "100, 800, 800, 0, 700",
    "100, 900, 800, 0, 700",
    "700, 600, 800, 100, 0",
    "900, 600, 800, 0, 0"
  })
  void deletedRecordsAreNotLag(long committed, long start, long end, long lag, long deleted) {
    assertThat(PartitionLag.of(committed, start, end)).isEqualTo(new PartitionLag(lag, deleted));
  }

  @Test
  void startIsRequiredOnlyIfTheGroupIsBehind() {
    assertThat(PartitionLag.of(Optional.of(7L), Optional.empty(), Optional.of(8L))).isEmpty();
    assertThat(PartitionLag.of(Optional.of(8L), Optional.empty(), Optional.of(8L)))
        .contains(new PartitionLag(0, 0));
  }
}
