package io.dure.controller.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the recurring checks read only what has changed. */
class IncrementalChecksTest {
  /** A scan of this many partitions exceeds the budget of a step. */
  private static final int PARTITIONS = 90_000;

  private final TestCluster cluster = TestCluster.of(3);

  /** Returns the number of ticks that had more work than fits in a step. */
  private int tickFor(long ms) {
    int overruns = 0;
    for (long until = cluster.nowMs + ms; cluster.nowMs < until; ) {
      cluster.nowMs += 50;
      cluster.heartbeat(1, 2, 3);
      cluster.stepOnce(new ControllerEvent.Tick(cluster.nowMs));
      overruns += cluster.controller.hasBacklog() ? 1 : 0;
      cluster.step(new ControllerEvent.Resumed());
      cluster.respondToAllFences();
    }
    return overruns;
  }

  @Test
  @Tag("slow")
  void moveOfOnePartitionScansNoOthers() {
    cluster.planner = _ -> {};
    for (int i = 0; i < PARTITIONS / 10_000; i++) {
      cluster.create("t" + i, 10_000, 3);
    }
    assertThat(tickFor(2_000)).as("the scans after the creation").isPositive();
    cluster.create("moved", 1, 3);
    var reversed = cluster.partition("moved", 0).replicas().reversed();

    cluster.execute(
        new Command.AlterReassignments(
            List.of(new Command.Reassignment("moved", 0, Optional.of(reversed))), true));

    assertThat(tickFor(3_000)).isZero();
    assertThat(cluster.partition("moved", 0).replicas()).isEqualTo(reversed);
  }

  @Test
  void idleClusterWithDrainedBrokerPlansNothing() {
    cluster.create("t", 12, 3);
    cluster.setForAllBrokers("brokers.drained", "3");
    tickFor(10_000);
    List<ControllerEffect.Compute> plans = new ArrayList<>();
    cluster.planner = plans::add;

    tickFor(10_000);

    assertThat(cluster.topic("t").partitions())
        .noneMatch(it -> it.leader().orElseThrow().value() == 3);
    assertThat(plans).isEmpty();
  }
}
