package io.dure.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests elections with CPU-starved processes and disks that take seconds to persist a vote. Voters
 * that started a new election before the votes arrived would never elect a leader and would add to
 * the load.
 */
class StarvedMachineTest {
  private static final int LONGEST_STALL_MS = 1_200;
  private static final int LONGEST_FLUSH_US = 2_000_000;

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(longs = {1, 2, 3, 4})
  void electionsConvergeOnOverloadedMachine(long seed) {
    SimCluster cluster = new SimCluster(seed, 3, 1).startAll();
    new SimClient(cluster).awaitServing();
    int firstEpoch = newestEpoch(cluster);
    for (SimNode node : cluster.alive()) {
      node.maxFlushUs(LONGEST_FLUSH_US);
      stallRepeatedly(cluster, node);
    }

    int withController = 0;
    for (int second = 0; second < 180; second++) {
      cluster.runForMs(1_000);
      withController += hasController(cluster) ? 1 : 0;
    }

    assertThat(withController).as("seconds with a controller").isGreaterThan(150);
    assertThat(newestEpoch(cluster) - firstEpoch).as("elections").isLessThan(20);
  }

  private static boolean hasController(SimCluster cluster) {
    return cluster.alive().stream().anyMatch(node -> node.node().metadata().controllerHere());
  }

  private static int newestEpoch(SimCluster cluster) {
    return cluster.alive().stream()
        .mapToInt(node -> node.node().metadata().epoch())
        .max()
        .orElseThrow();
  }

  private static void stallRepeatedly(SimCluster cluster, SimNode node) {
    cluster
        .scheduler()
        .afterMs(
            cluster.rng().between(1, LONGEST_STALL_MS / 2),
            () -> {
              node.freeze();
              cluster
                  .scheduler()
                  .afterMs(
                      cluster.rng().between(1, LONGEST_STALL_MS),
                      () -> {
                        node.thaw();
                        stallRepeatedly(cluster, node);
                      });
            });
  }
}
