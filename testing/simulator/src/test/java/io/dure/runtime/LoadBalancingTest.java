package io.dure.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.balance.ImbalanceTolerance;
import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.controller.api.BalanceSettings;
import io.dure.controller.api.ControllerSettings;
import io.dure.log.format.BatchBuilder;
import io.dure.metadata.PartitionImage;
import io.dure.quorum.QuorumSettings;
import io.dure.replication.ReplicaSettings;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs complete nodes for many minutes with production timeouts. The byte thresholds for a move are
 * a thousandth of the defaults, because simulated disks are held in memory.
 */
class LoadBalancingTest {
  private static final int PARTITIONS = 12;
  private static final int MINUTES = 20;
  private static final ImbalanceTolerance THOUSANDTH =
      new ImbalanceTolerance(
          new ImbalanceTolerance.Limit(true, 256 << 10, 0.2),
          new ImbalanceTolerance.Limit(true, 1 << 10, 0.2));

  private final Random random = new Random(3);
  private final SimCluster cluster =
      new SimCluster(11, 3, 2)
          .withTimeouts(
              new SimNode.Timeouts(
                  QuorumSettings.DEFAULT,
                  ReplicaSettings.DEFAULT,
                  ControllerSettings.DEFAULTS.withBalance(
                      Modified.of(BalanceSettings.DEFAULTS)
                          .with(BalanceSettings::imbalanceTolerance, THOUSANDTH)
                          .with(BalanceSettings::loadCheckIntervalMs, 30_000L)
                          .with(BalanceSettings::cooldownMs, 600_000L)
                          .get())))
          .startAll();
  private final SimClient client = new SimClient(cluster);
  private TopicId topic = new TopicId(new UUID(0, 0));

  private void create(int replicationFactor) {
    client.awaitServing();
    topic = client.createTopic("t", PARTITIONS, replicationFactor);
  }

  private List<PartitionImage> partitions() {
    return client.controller().image().topic(topic).orElseThrow().partitions();
  }

  private List<List<NodeId>> replicas() {
    return partitions().stream().map(PartitionImage::replicas).toList();
  }

  private static ByteBuffer bytes(int count) {
    return new BatchBuilder()
        .add(Optional.empty(), Optional.of(new byte[count]), 1_700_000_000_000L)
        .build();
  }

  /** Writes to every partition every five seconds. */
  private void write(int minutes, IntUnaryOperator bytes) {
    for (int i = 0; i < minutes * 12; i++) {
      for (int p = 0; p < PARTITIONS; p++) {
        int now = bytes.applyAsInt(p);
        PartitionId partition = new PartitionId(topic, p);
        client
            .leader(partition)
            .ifPresent(leader -> client.send(leader, partition, bytes(now), 1_000));
      }
      cluster.runForMs(5_000);
    }
  }

  @Test
  @Tag("soak")
  void evenLoadCausesNoReassignment() {
    create(1);
    List<List<NodeId>> before = replicas();

    // About 48 kB/s, with a different size for each partition and occasional bursts.
    write(MINUTES, _ -> random.nextInt(30_000) + (random.nextInt(60) == 0 ? 200_000 : 5_000));

    assertThat(replicas()).isEqualTo(before);
  }

  @Test
  @Tag("slow")
  void partitionsMoveOffOverloadedBroker() {
    create(1);
    List<NodeId> before = partitions().stream().map(p -> p.replicas().getFirst()).toList();
    NodeId heavy = new NodeId(1);

    write(3, p -> before.get(p).equals(heavy) ? 30_000 : 1_000);
    cluster.runForMs(60_000);

    List<NodeId> then = partitions().stream().map(p -> p.replicas().getFirst()).toList();
    assertThat(
            IntStream.range(0, PARTITIONS)
                .filter(p -> before.get(p).equals(heavy) && then.get(p).equals(heavy)))
        .hasSizeLessThan(3);
    for (int broker = 1; broker <= 3; broker++) {
      NodeId node = new NodeId(broker);
      assertThat(then).filteredOn(node::equals).hasSize(4);
    }
    // The balanced assignment is stable.
    write(5, _ -> 3_000);
    assertThat(partitions().stream().map(p -> p.replicas().getFirst())).isEqualTo(then);
  }

  @Test
  @Tag("slow")
  void busyLeadersAreSpreadAcrossBrokers() {
    create(3);
    List<NodeId> before = partitions().stream().map(p -> p.replicas().getFirst()).toList();
    NodeId busy = new NodeId(1);
    List<Integer> heavy =
        IntStream.range(0, PARTITIONS).filter(p -> before.get(p).equals(busy)).boxed().toList();

    write(7, p -> heavy.contains(p) ? 40_000 : 1_000);

    assertThat(heavy)
        .filteredOn(p -> client.leader(new PartitionId(topic, p)).equals(Optional.of(busy)))
        .hasSizeLessThan(3);
    for (int broker = 1; broker <= 3; broker++) {
      NodeId node = new NodeId(broker);
      assertThat(partitions()).filteredOn(p -> p.replicas().getFirst().equals(node)).hasSize(4);
    }
  }
}
