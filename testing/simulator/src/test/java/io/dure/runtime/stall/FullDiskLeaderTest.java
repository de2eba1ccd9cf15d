package io.dure.runtime.stall;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.StorageKeys;
import io.dure.sim.SimCluster;
import io.dure.sim.SimDisk;
import io.dure.sim.SimNode;
import io.dure.sim.SimNode.DiskStall;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how leadership leaves a node whose disk is nearly full, and returns to it. */
class FullDiskLeaderTest extends WrittenCluster {
  private static final long RESERVE_BYTES = 100_000_000;

  private void startWithReserve(int nodes, int loops, int replicas) {
    start(
        new SimCluster(3, nodes, loops)
            .withTuning(
                it -> Modified.of(it).with(StorageKeys.DISK_RESERVE_BYTES, RESERVE_BYTES).get()),
        2 * nodes,
        replicas);
  }

  private void leaveFree(NodeId node, int percentOfReserve) {
    SimDisk disk = cluster.disk(node);
    disk.capacity(disk.usedBytes() + RESERVE_BYTES * percentOfReserve / 100);
  }

  private List<Integer> epochs() {
    return partitions.stream()
        .map(each -> client.controller().image().partition(each).orElseThrow().epoch())
        .toList();
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({"3, 1, true, 85", "3, 8, false, 85", "3, 2, false, 40", "5, 2, true, 85"})
  void leadershipLeavesAFullDiskAndReturnsWithSpace(
      int nodes, int loops, boolean controller, int percent) {
    startWithReserve(nodes, loops, 3);
    SimNode full = node(controller);

    leaveFree(full.id(), percent);

    assertThat(longestWrite(full, 8_000)).isLessThan(2_000);
    assertThat(leaderships(full.id())).isZero();

    leaveFree(full.id(), 200);

    assertThat(longestWrite(full, 8_000)).isLessThan(1_000);
    assertThat(leaderships(full.id())).isEqualTo(2);
    awaitAllEqual();
  }

  @Test
  void freeSpaceThatVariesAroundTheReserveMovesLeadershipOnce() {
    startWithReserve(3, 2, 3);
    NodeId full = node(false).id();
    leaveFree(full, 99);
    cluster.runForMs(6_000);
    assertThat(leaderships(full)).isZero();
    List<Integer> before = epochs();

    for (int percent : List.of(101, 99, 120, 99)) {
      leaveFree(full, percent);
      cluster.runForMs(6_000);
    }

    assertThat(epochs()).isEqualTo(before);
  }

  @Test
  void leadersStayIfAllDisksAreFull() {
    startWithReserve(3, 2, 3);
    cluster.voters().forEach(node -> leaveFree(node, 85));
    cluster.runForMs(1_000); // their reports do not arrive at the same time
    List<Integer> before = epochs();

    cluster.runForMs(10_000);

    assertThat(epochs()).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource({"2, 1", "2, 2", "3, 2"})
  void partitionsThatNeedTheFullDiskAreWritableOnceItHasSpace(int nodes, int replicas) {
    startWithReserve(nodes, 2, replicas);
    SimNode full = node(false);
    leaveFree(full.id(), 85);
    cluster.runForMs(10_000);

    leaveFree(full.id(), 200);

    assertThat(longestWrite(full, 8_000)).isLessThan(1_000);
    assertThat(leaderships(full.id())).isEqualTo(2);
  }

  @Test
  void newControllerKeepsLeadershipAwayFromTheFullDisk() {
    startWithReserve(5, 2, 5);
    SimNode full = node(false);
    leaveFree(full.id(), 85);
    cluster.runForMs(6_000);

    cluster.kill(node(true).id());

    assertThat(longestWrite(full, 8_000)).isLessThan(1_000);
    assertThat(leaderships(full.id())).isZero();
  }

  @Test
  void newPartitionsAreNotLedFromTheFullDisk() {
    startWithReserve(3, 2, 3);
    NodeId full = node(false).id();
    leaveFree(full, 85);
    cluster.runForMs(500);

    var topic = client.createTopic("new", 3, 3);

    assertThat(List.of(0, 1, 2))
        .noneMatch(index -> client.awaitLeader(new PartitionId(topic, index)).equals(full));
  }

  @Test
  void stoppingNodeHandsOverEvenToFullDisks() {
    startWithReserve(3, 2, 3);
    cluster.voters().forEach(node -> leaveFree(node, 85));
    cluster.runForMs(1_000);
    SimNode stopping = node(false);

    stopping.node().handOver(5_000, () -> {});

    cluster.runUntil("it leads nothing", 1_000, () -> leaderships(stopping.id()) == 0);
  }

  @Test
  @Tag("slow")
  void nodesThatHaveStalledRepeatedlyStillReplaceAFullDisk() {
    startWithReserve(3, 2, 3);
    SimNode full = node(true);
    for (SimNode sim : cluster.alive()) {
      for (int i = 0; i < 3 && sim != full; i++) {
        stall(sim, DiskStall.FLUSHES);
      }
    }

    leaveFree(full.id(), 85);

    assertThat(longestWrite(full, 8_000)).isLessThan(2_000);
  }
}
