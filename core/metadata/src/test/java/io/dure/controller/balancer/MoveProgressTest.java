package io.dure.controller.balancer;

import static io.dure.controller.TestCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.config.BalanceKeys;
import io.dure.controller.api.Command;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.PartitionImage;
import io.dure.model.BalanceOutlook.Kind;
import io.dure.model.BalanceOutlook.Remaining;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the balancer reports as left to do. */
class MoveProgressTest extends BalancedCluster {
  private Remaining remaining() {
    return describeBalance().outlook().remaining().orElseThrow();
  }

  private void reportSizes() {
    partitions().forEach(it -> reportLoad(it, it.leader().orElseThrow()));
  }

  private List<Integer> countsUntilBalanced() {
    List<Integer> counts = new ArrayList<>(List.of(remaining().partitions()));
    while (counts.getLast() > 0 || !noMovesInProgress()) {
      assertThat(counts).as("the number of polls").hasSizeLessThan(1_000);
      advanceTime(50);
      counts.add(remaining().partitions());
    }
    advanceTime(2_000);
    counts.add(remaining().partitions());
    return counts;
  }

  private static int largestRise(List<Integer> counts) {
    int least = counts.getFirst();
    int rise = 0;
    for (int count : counts) {
      least = Math.min(least, count);
      rise = Math.max(rise, count - least);
    }
    return rise;
  }

  /** A later plan cannot change the moves in progress, and may need another change of a leader. */
  @ParameterizedTest
  @CsvSource({"1, 12, 0", "1, 13, 1", "7, 5, 0", "7, 5, 1", "30, 1, 1", "300, 1, 0", "9, 50, 0"})
  void countFallsDuringJoinAndDecommission(int topics, int partitions, int gibibytes) {
    for (int i = 0; i < topics; i++) {
      cluster.create("t" + i, partitions, 3);
    }
    bytes = _ -> gibibytes * GB;
    advanceTime(2_000);
    reportSizes();

    join(4);
    assertThat(largestRise(countsUntilBalanced())).isLessThanOrEqualTo(1);
    list(BalanceKeys.DECOMMISSIONED.key(), 4);
    assertThat(largestRise(countsUntilBalanced())).isLessThanOrEqualTo(1);

    assertThat(replicaCounts(4)[3]).isZero();
  }

  @Test
  void movesBeyondTheListedOnesAreCounted() {
    cluster.create("t", 4_000, 3);
    bytes = _ -> 1_000;
    reportSizes();

    join(4);

    assertThat(describeBalance().moves()).hasSize(2_000);
    assertThat(remaining())
        .isEqualTo(new Remaining(3_000, Optional.of(3_000_000L), Optional.empty()));
  }

  @Test
  void unreportedSizeIsNotZero() {
    create("t", 12);

    join(4);

    assertThat(remaining()).isEqualTo(new Remaining(9, Optional.empty(), Optional.empty()));
  }

  @Test
  void pausedCopiesAreReportedAndHaveNoEstimate() {
    copyHalfOfTwoPartitions();
    assertThat(remaining().timeMs()).isPresent();
    assertThat(describeBalance().outlook().problem(Kind.COPIES_PAUSED)).isEmpty();

    change(ConfigResource.ALL_BROKERS, BalanceKeys.COPY_RATE.key(), Command.Change.SET, "0");

    assertThat(remaining().timeMs()).isEmpty();
    assertThat(describeBalance().outlook().problem(Kind.COPIES_PAUSED)).isPresent();
  }

  private void copyHalfOfTwoPartitions() {
    create("t", 4);
    bytes = _ -> 100 * GB;
    reportSizes();
    completesCopies = false;
    join(4);
    advanceTime(1_000);
    assertThat(remaining()).isEqualTo(new Remaining(3, Optional.of(300 * GB), Optional.empty()));

    advanceTime(10_000);
    bytes = _ -> 50 * GB;
    for (PartitionImage partition : partitions()) {
      reportLoad(partition, node(4));
    }
  }

  @Test
  void timeFollowsTheBytesOfUnfinishedCopiesAndEndsWithThem() {
    copyHalfOfTwoPartitions();

    assertThat(remaining().bytes()).as("two copies are half done").contains(200 * GB);
    assertThat(remaining().timeMs().orElseThrow()).isBetween(20_000L, 21_000L);

    advanceTime(61_000);
    assertThat(remaining().timeMs()).as("after a minute without progress").isEmpty();
  }
}
