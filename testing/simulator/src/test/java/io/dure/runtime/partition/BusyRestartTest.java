package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.StorageKeys;
import io.dure.memory.Budget;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the work of stopping and starting a node whose logs all have unflushed records. */
class BusyRestartTest {
  private static final long WAIT_MS = 3_000;
  private static final NodeId FIRST = new NodeId(1);
  private static final NodeId LAST = new NodeId(3);

  private SimCluster cluster;
  private SimClient client;
  private List<PartitionId> partitions;

  private void start(int nodes, int count, int batches) {
    cluster =
        new SimCluster(5, nodes, 1)
            .withTuning(settings ->
                Modified.of(settings).with(StorageKeys.UNCLEAN_RESTART_WAIT_MS, WAIT_MS).get())
            .startAll();
    client = new SimClient(cluster);
    client.awaitServing();
    TopicId topic = client.createTopic("t", count, nodes);
    partitions = IntStream.range(0, count).mapToObj(i -> new PartitionId(topic, i)).toList();
    write(batches);
  }

  private void write(int batches) {
    List<NodeId> leaders = partitions.stream().map(client::awaitLeader).toList();
    for (int batch = 0; batch < batches; batch++) {
      partitions.stream()
          .map(it -> client.send(leaders.get(it.index()), it, "v"))
          .toList()
          .forEach(client::awaitResponse);
    }
  }

  private void assertRecords(int count) {
    for (PartitionId partition : partitions) {
      assertThat(client.values(client.awaitLeader(partition), partition)).hasSize(count);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 100})
  void stopFlushesEachLogTwice(int count) {
    start(1, count, 20);
    long before = cluster.disk(FIRST).flushes();
    cluster.stop(FIRST);
    assertThat(cluster.disk(FIRST).flushes() - before).isLessThan(2L * count + 20);

    cluster.disk(FIRST).crash();
    assertThat(cluster.disk(FIRST).files())
        .contains("clean-shutdown")
        .noneMatch(it -> it.contains("unflushed"));
    cluster.start(FIRST);
    assertRecords(20);
  }

  @ParameterizedTest
  @ValueSource(ints = {40, 400})
  void writesOfARecoveryDoNotGrowWithTheBatches(int batches) {
    start(1, 10, batches);
    cluster.kill(FIRST);
    long before = cluster.disk(FIRST).writes();
    cluster.start(FIRST);
    assertRecords(batches);
    assertThat(cluster.disk(FIRST).writes() - before).isLessThan(200);
  }

  @Test
  void entriesOfTheJournalCountInABudgetUntilTheirLogsAreRecovered() {
    start(1, 10, 400);
    cluster.kill(FIRST);
    var indexes = cluster.start(FIRST).node().memory().of(Budget.INDEXES);
    assertThat(indexes.usedBytes()).isBetween(4L * 3_000, 8L * 4_000);
    partitions.forEach(client::awaitLeader);
    cluster.runForMs(1_000);
    assertThat(indexes.usedBytes()).isLessThan(4_000);
  }

  @Test
  void requestWaitsForItsOwnLogWhileOthersAreServed() {
    start(1, 10, 1);
    cluster.kill(FIRST);
    cluster.start(FIRST).slowDownRecovery(1_000);
    client.awaitServing();
    SimClient.Pending<AppendOutcome> last = client.send(FIRST, partitions.getLast(), "waits");

    client.produceUntilCommitted(partitions.getFirst(), "served");
    assertThat(last.isDone()).isFalse();
    cluster.runUntil("the response", 10_000, last::isDone);
  }

  @Test
  void electionsWaitForABrokerThatIsOpeningItsReplicas() {
    start(3, 10, 1);
    cluster.voters().forEach(cluster::kill);
    cluster.voters().forEach(cluster::start);
    cluster.sim(LAST).slowDownRecovery(1_000);
    client.awaitServing();

    cluster.runForMs(2 * WAIT_MS);
    assertThat(partitions).filteredOn(it -> client.leader(it).isPresent()).hasSizeBetween(5, 7);
    assertRecords(1);
  }

  @Test
  void restartedNodeIsSyncedOnlyWhenItCanReplaceAnother() {
    start(3, 10, 1);
    cluster.stop(LAST);
    cluster.runForMs(2_000);
    write(20);
    cluster.start(LAST).slowDownRecovery(100);
    assertThat(cluster.node(LAST).unsyncedReplicas()).isPositive();

    cluster.runUntil("it is synced", 10_000, () -> cluster.node(LAST).unsyncedReplicas() == 0);
    LoopReplicas replicas = cluster.node(LAST).replicasByLoop().getFirst();
    assertThat(replicas.hosts()).hasSize(10).allMatch(it -> it.log().endOffset() == 21);

    cluster.kill(FIRST);
    cluster.runForMs(5_000);
    assertThat(cluster.node(LAST).unsyncedReplicas()).isZero();
  }
}
