package io.dure.backup.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.CopySeal;
import io.dure.model.RestoreGap;
import java.util.List;
import org.junit.jupiter.api.Test;

class GapRulesTest {
  private static RestoreGap gap(long from, long end) {
    return new RestoreGap("t", 0, from, end);
  }

  @Test
  void gapIsPassedOnlyIfEachOfItsOffsetsIsAccepted() {
    List<RestoreGap> accepted =
        List.of(gap(5, 8), gap(2, 5), gap(9, 12), new RestoreGap("t", 1, 0, 20));

    assertThat(GapRules.continuation(gap(3, 8), accepted)).contains(8L);
    assertThat(List.of(gap(1, 3), gap(7, 10), gap(11, 13), new RestoreGap("u", 0, 3, 4)))
        .allMatch(it -> GapRules.continuation(it, accepted).isEmpty());
  }

  @Test
  void transactionIsUndecidedOnlyIfItWasOpenAtAGap() {
    var before = new CopySeal.OpenTransaction(1, (short) 0, 3);
    var after = new CopySeal.OpenTransaction(2, (short) 0, 6);

    assertThat(GapRules.undecided(List.of(before, after), List.of(gap(5, 6), gap(8, 9)), 8))
        .containsExactly(1L);
  }
}
