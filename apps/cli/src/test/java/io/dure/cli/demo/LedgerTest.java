package io.dure.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that the ledger finds lost, duplicated and reordered records. */
class LedgerTest {
  private final Ledger ledger = new Ledger();

  LedgerTest() {
    for (int i = 0; i < 4; i++) {
      ledger.acknowledged(0, ledger.next(0));
    }
  }

  @Test
  void completeOrderedReadIsClean() {
    Ledger.Finding finding = ledger.verify(Map.of(0, List.of(0, 1, 2, 3)));
    assertThat(finding.clean()).isTrue();
    assertThat(finding.acknowledged()).isEqualTo(4);
  }

  @Test
  void missingAcknowledgedRecordIsReportedLost() {
    assertThat(ledger.verify(Map.of(0, List.of(0, 1, 3))).lost()).isEqualTo(1);
    assertThat(ledger.verify(Map.of()).lost()).isEqualTo(4);
  }

  @Test
  void recordReadTwiceIsReportedDuplicated() {
    Ledger.Finding finding = ledger.verify(Map.of(0, List.of(0, 1, 2, 2, 3)));
    assertThat(finding.duplicated()).isEqualTo(1);
    assertThat(finding.reordered()).isZero();
  }

  @Test
  void recordReadOutOfOrderIsReportedReordered() {
    assertThat(ledger.verify(Map.of(0, List.of(0, 2, 1, 3))).reordered()).isEqualTo(1);
  }

  @Test
  void unacknowledgedRecordMayBePresent() {
    int unanswered = ledger.next(0);
    assertThat(ledger.verify(Map.of(0, List.of(0, 1, 2, 3, unanswered))).clean()).isTrue();
    assertThat(ledger.covers(Map.of(0, List.of(0, 1, 2, 3)))).isTrue();
    assertThat(ledger.covers(Map.of(0, List.of(0, 1, 2, unanswered)))).isFalse();
  }
}
