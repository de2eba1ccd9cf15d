package io.dure.share.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.metadata.ClusterImage;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareSummary;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Loads the mixture of old and new state that an interrupted write leaves. */
class StateLoadingTest {
  private static final ShareSettings SETTINGS =
      ShareDefaults.DEFAULTS.forGroup(ClusterImage.EMPTY, "workers");

  private final SharePartition core = load(ShareSummary.at(0), List.of());

  @Test
  void offsetsBeyondTheOldSummaryAreNotPendingUntilTheyAreScanned() {
    scan(0, 5);
    ShareSummary old = core.summary();
    scan(5, 10);

    SharePartition loaded = load(old, core.takeChanges());

    assertThat(loaded.summary()).isEqualTo(old);
  }

  @Test
  void mergedPageHidesThePageThatItReplaces() {
    int end = Page.MAX_RECORDS + 100;
    scan(0, end);
    SharePage upper = core.takeChanges().getFirst();
    ShareSummary old = core.summary();
    core.window().onLogStart(end - 10);
    SharePage merged = core.takeChanges().getFirst();

    SharePartition loaded = load(old, List.of(merged, upper));

    assertThat(loaded.summary().start()).isEqualTo(end - 10);
    assertThat(loaded.summary().pending()).isEqualTo(10);
  }

  private void scan(long from, long to) {
    for (long offset = from; offset < to; offset++) {
      core.window().onRecord(offset, Optional.empty(), 0);
    }
  }

  private static SharePartition load(ShareSummary summary, List<SharePage> pages) {
    return new SharePartition(SETTINGS, summary, pages, 1);
  }
}
