package io.dure.backup.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.runtime.loop.Async;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RewriteBudgetTest {
  private long nowMs;
  private final RewriteBudget budget = new RewriteBudget(() -> nowMs);

  /** Returns the series whose rewrites have run, once for each rewrite. */
  private String sweep(long listingMs, long rewriteMs) {
    var rewritten = new StringBuilder();
    budget.beginSweep();
    for (String series : List.of("a", "b", "c")) {
      nowMs += listingMs;
      Async<Async.Unit> rewrite =
          Async.DONE.accept(_ -> {
            nowMs += rewriteMs;
            rewritten.append(series);
          });
      budget.run(series, List.of(rewrite, rewrite)).start();
    }
    return rewritten.toString();
  }

  @Test
  void slowListingTakesNoTimeFromTheRewrites() {
    assertThat(sweep(600_000, 1_000)).isEqualTo("aabbcc");
  }

  @Test
  void seriesWithEndlessWorkTakeTurns() {
    assertThat(Stream.generate(() -> sweep(0, 50_000)).limit(3))
        .containsExactly("aab", "cc", "aab");
  }
}
