package io.dure.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.MemoryShare;
import io.dure.base.MemoryUse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Findings about the shares of the heap. */
class MemoryCheckTest {
  private static List<Finding> findings(MemoryShare share, long usedMib) {
    var use = new MemoryUse(share, 100 << 20, usedMib << 20, 7, 5);
    return MemoryCheck.of(Map.of(2, List.of(use)));
  }

  @Test
  void shareBelowNinetyPercentIsNoFinding() {
    assertThat(findings(MemoryShare.PRODUCERS, 89)).isEmpty();
  }

  @Test
  void shareThatHasRejectedStateIsAFindingAtAnyUse() {
    assertThat(findings(MemoryShare.GROUPS, 29)).hasSize(1);
  }

  @Test
  void nearlyFullShareThatRejectsRequestsIsOfMediumSeverity() {
    Finding finding = findings(MemoryShare.GROUPS, 90).getFirst();

    assertThat(finding.severity()).isEqualTo(Finding.Severity.MEDIUM);
    assertThat(FindingTexts.ENGLISH.what(finding))
        .contains("Broker 2 uses 90 % of its 100 MiB of heap for groups", "7 since");
  }

  @Test
  void fullShareThatEvictsIsOfLowSeverity() {
    Finding finding = findings(MemoryShare.PRODUCERS, 100).getFirst();

    assertThat(finding.severity()).isEqualTo(Finding.Severity.LOW);
    assertThat(FindingTexts.ENGLISH.what(finding)).contains("7 rejections and 5 evictions");
  }
}
