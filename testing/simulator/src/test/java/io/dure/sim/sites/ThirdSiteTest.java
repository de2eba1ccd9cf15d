package io.dure.sim.sites;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.controller.api.Command;
import io.dure.metadata.ConfigResource;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimLinks;
import io.dure.sim.SimNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Two sites with two brokers each and a third site with one, with {@code leader.racks=b,a} and
 * continuous writes. All times are virtual.
 */
class ThirdSiteTest {
  private static final List<NodeId> SITE_A = List.of(NodeId.of(1), NodeId.of(2));
  private static final List<NodeId> SITE_B = List.of(NodeId.of(3), NodeId.of(4));
  private static final long TIMEOUT_MS = 15_000;

  private final Map<PartitionId, Map<Long, String>> acknowledged = new HashMap<>();
  private SimCluster cluster;
  private SimClient client;
  private List<PartitionId> partitions;
  private long writeIntervalMs;
  private int written;

  /** If the third site is the nearer one, leaders commit with it while the other site lags. */
  @ParameterizedTest
  @Tag("slow")
  @CsvSource({"4, 40, 10", "40, 4, 1"})
  void leadersMoveBetweenListedSitesWithoutLoss(long betweenMs, long toThirdMs, long intervalMs) {
    writeIntervalMs = intervalMs;
    start(betweenMs, toThirdMs);
    prefer("b,a");
    writeUntilLedIn(SITE_B);

    SITE_B.forEach(cluster::powerOff);
    writeUntilLedIn(SITE_A);
    SITE_B.forEach(cluster::start);
    writeUntilLedIn(SITE_B);

    cluster.kill(NodeId.of(5));
    writeUntilLedIn(SITE_B);

    assertNoRecordIsLost();
  }

  @Test
  void otherSitesContinueWhileFirstIsCutOff() {
    writeIntervalMs = 20;
    start(4, 40);
    prefer("b,a");
    writeUntilLedIn(SITE_B);

    for (int other : new int[] {1, 2, 5}) {
      SITE_B.forEach(node -> cluster.disconnect(node, NodeId.of(other)));
    }
    writeUntilLedIn(SITE_A);
    cluster.reconnectAll();
    writeUntilLedIn(SITE_B);

    assertNoRecordIsLost();
  }

  private void assertNoRecordIsLost() {
    for (PartitionId partition : partitions) {
      client.produceUntilCommitted(partition, "last");
      List<String> log = client.values(client.awaitLeader(partition), partition);
      assertThat(acknowledged.get(partition))
          .isNotEmpty()
          .allSatisfy((offset, value) -> assertThat(log.get(offset.intValue())).isEqualTo(value));
    }
  }

  private void start(long betweenMs, long toThirdMs) {
    cluster =
        new SimCluster(2, 5, 1)
            .withLinks(
                new SimLinks()
                    .withRacks(List.of("a", "a", "b", "b", "c"))
                    .withLink("a", "b", betweenMs, DistantCluster.GIGABIT)
                    .withLink("a", "c", toThirdMs, DistantCluster.GIGABIT)
                    .withLink("b", "c", toThirdMs, DistantCluster.GIGABIT))
            .startAll();
    client = new SimClient(cluster);
    client.awaitServing();
    TopicId topic = client.createTopic("events", 2, 3);
    partitions = IntStream.range(0, 2).mapToObj(i -> new PartitionId(topic, i)).toList();
    partitions.forEach(partition -> acknowledged.put(partition, new HashMap<>()));
  }

  private void prefer(String racks) {
    var change = new Command.ConfigChange("leader.racks", Command.Change.SET, racks);
    var target = new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS);
    client.execute(
        new Command.AlterConfigs(
            List.of(new Command.Alteration(target, false, List.of(change))), false));
  }

  /** Writes to all partitions until brokers of the site have committed a new record to each. */
  private void writeUntilLedIn(List<NodeId> site) {
    Map<PartitionId, NodeId> committedBy = new HashMap<>();
    long endMs = cluster.scheduler().nowMs() + TIMEOUT_MS;
    while (committedBy.size() < partitions.size() || !site.containsAll(committedBy.values())) {
      assertThat(cluster.scheduler().nowMs())
          .as("%s lead, not %s", site, committedBy.values())
          .isLessThan(endMs);
      for (SimNode node : cluster.alive()) {
        partitions.forEach(partition -> writeIfLeader(node, partition, committedBy));
      }
      cluster.runForMs(writeIntervalMs);
    }
  }

  private void writeIfLeader(
      SimNode node, PartitionId partition, Map<PartitionId, NodeId> committedBy) {
    if (node.node()
        .image()
        .partition(partition)
        .flatMap(it -> it.leader())
        .filter(node.id()::equals)
        .isEmpty()) {
      return;
    }
    String value = "v" + written++;
    node.node()
        .partitions()
        .append(
            partition,
            SimClient.batch(value),
            -1,
            cluster.scheduler().nowMs() + TIMEOUT_MS,
            Runnable::run,
            outcome -> {
              if (outcome instanceof AppendOutcome.Committed committed) {
                assertThat(acknowledged.get(partition).put(committed.baseOffset(), value)).isNull();
                committedBy.put(partition, node.id());
              }
            });
  }
}
