package io.dure.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProduceTallyTest {
  private final ProduceTally tally = new ProduceTally();

  @Test
  void noFailureIsReportedWhenAllRecordsAreAcknowledged() {
    tally.acknowledged(1);
    tally.acknowledged(2);

    assertThat(tally.acknowledged()).isEqualTo(2);
    assertThat(tally.failure()).isEmpty();
  }

  @Test
  void firstFailureIsReportedWithAllUnacknowledgedRecords() {
    tally.acknowledged(1);
    tally.rejected(2, ": too large");
    tally.acknowledged(3);
    tally.rejected(4, ": too old");
    tally.rejected(5, ": too old");

    assertThat(tally.failure().orElseThrow().lines())
        .containsExactly(
            "record 2 was not acknowledged: too large",
            "2 of 5 records acknowledged (not acknowledged: 2, 4 to 5); no further records"
                + " were sent");
  }
}
