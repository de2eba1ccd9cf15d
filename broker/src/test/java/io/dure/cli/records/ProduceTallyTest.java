package io.dure.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProduceTallyTest {
  private final ProduceTally tally = new ProduceTally();

  @Test
  void withoutFailureThereIsNothingToTell() {
    tally.acknowledged(1);
    tally.acknowledged(2);

    assertThat(tally.acknowledged()).isEqualTo(2);
    assertThat(tally.failure()).isEmpty();
  }

  @Test
  void theFirstFailureIsToldWithAllRecordsThatAreNotAcknowledged() {
    tally.acknowledged(1);
    tally.refused(2, ": too large");
    tally.acknowledged(3);
    tally.refused(4, ": too old");
    tally.refused(5, ": too old");

    assertThat(tally.failure().orElseThrow().lines())
        .containsExactly(
            "record 2 was not acknowledged: too large",
            "2 of the first 5 records are acknowledged, all but 2, 4 to 5; no further ones were"
                + " sent");
  }
}
