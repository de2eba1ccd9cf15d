package io.dure.controller.balancer;

import static io.dure.controller.balancer.MoveLimits.WINDOW_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.config.BalanceKeys;
import io.dure.controller.api.ControllerEffect;
import io.dure.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how many moves run at once, and what makes the next one start. */
class MovePaceTest extends BalancedCluster {
  private static final int SLOTS = SETTINGS.balance().movesPerBroker();
  private static final int SMALL_COPIES = (int) (WINDOW_BYTES / MoveLimits.MIN_COPY_BYTES);

  private void createAndReport(int partitions) {
    create("t", partitions);
    partitions().forEach(it -> reportLoad(it, it.leader().orElseThrow()));
  }

  private List<PartitionImage> copying() {
    return partitions().stream().filter(it -> !it.learners().isEmpty()).toList();
  }

  private long switching() {
    return partitions().stream().filter(PartitionImage::isSwitching).count();
  }

  @Test
  void hundredsOfSmallPartitionsMoveInSeconds() {
    createAndReport(600);

    join(4);
    advanceTime(3_000);

    assertThat(replicaCounts(4)).containsExactly(450, 450, 450, 450);
    assertThat(leaderCounts(4)).containsExactly(150, 150, 150, 150);
  }

  @Test
  void emptyCopiesFillTheWindowAndTheSlots() {
    createAndReport(600);
    completesCopies = false;

    join(4);
    advanceTime(2_000);

    assertThat(copying()).hasSize(SMALL_COPIES + SLOTS);
  }

  @Test
  void bytesLimitTheCopies() {
    bytes = _ -> WINDOW_BYTES / 10;
    createAndReport(60);
    completesCopies = false;

    join(4);
    advanceTime(2_000);

    assertThat(copying()).hasSize(10 + SLOTS);
  }

  @Test
  void copiesOfUnknownSizeCountAsLarge() {
    create("t", 60);
    completesCopies = false;

    join(4);
    advanceTime(2_000);

    assertThat(copying()).hasSize(SLOTS);
  }

  @Test
  void largeCopiesDoNotHoldUpSmallOnes() {
    join(4);
    bytes = it -> it.id().index() < 20 ? GB : 0;
    createAndReport(40);
    completesCopies = false;

    list(BalanceKeys.DECOMMISSIONED.key(), 4);
    advanceTime(2_000);

    assertThat(copying().stream().filter(it -> it.id().index() >= 20)).hasSize(15);
    assertThat(copying().stream().filter(it -> it.id().index() < 20))
        .hasSizeBetween(SLOTS, 3 * SLOTS);
  }

  @Test
  void endedMovesAreReplacedWithoutAnotherPlan() {
    bytes = _ -> GB;
    createAndReport(24);
    advanceTime(1_000);
    List<ControllerEffect.Compute> plans = new ArrayList<>();
    cluster.planner =
        compute -> {
          plans.add(compute);
          cluster.step(compute.work().get());
        };

    join(4);
    while (copying().isEmpty()) {
      advanceTime(50);
    }
    plans.clear();
    advanceTime(400);

    assertThat(plans).isEmpty();
    assertThat(partitions().stream().filter(it -> it.members().size() > 3 || it.epoch() > 0))
        .hasSizeGreaterThan(SLOTS);
  }

  @Test
  void slowSwitchesSlowTheMoves() {
    createAndReport(600);
    opensEpochs = false;

    join(4);
    advanceTime(5_000);

    assertThat(switching()).isEqualTo(32);
    assertThat(copying()).hasSize(SMALL_COPIES + SLOTS);

    opensEpochs = true;
    advanceTime(3_000);
    assertThat(replicaCounts(4)).containsExactly(450, 450, 450, 450);
  }

  @Test
  void switchesThatNeverEndDoNotStopTheOthers() {
    createAndReport(100);
    opensEpochs = false;

    join(4);
    advanceTime(12_000);

    assertThat(switching()).isEqualTo(64);
  }

  @Test
  void copiesToAnOfflineBrokerLeaveRoomForOthers() {
    cluster.create("t", 60, 1);
    completesCopies = false;
    for (int node = 4; node <= 6; node++) {
      join(node);
    }
    advanceTime(1_000);
    int stalled = copying().size();

    List.of(4, 5, 6).forEach(this::kill);
    join(7);
    advanceTime(1_000);

    assertThat(stalled).as("the slots of all leaders").isEqualTo(3 * SLOTS);
    assertThat(copying()).hasSize(stalled + SLOTS);
  }
}
