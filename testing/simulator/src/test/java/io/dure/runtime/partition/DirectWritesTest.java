package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.StorageKeys;
import io.dure.runtime.loop.ReadLane;
import io.dure.runtime.partition.api.LogReading;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.settings.DirectSettings;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimDisk;
import io.dure.sim.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests whole nodes whose logs bypass the page cache. */
class DirectWritesTest {

  private static final DirectSettings ALWAYS = new DirectSettings(8 << 10, 512, 1_024);
  private static final long IDLE_MS = 2_000;

  private final List<String> committed = new ArrayList<>();
  private SimCluster cluster;
  private SimClient client;
  private PartitionId partition;
  private NodeId leader;

  private void start(int nodes, Map<String, Optional<String>> configs) {
    start(
        nodes,
        configs,
        settings ->
            Modified.of(settings)
                .with(NodeSettings::idleMs, IDLE_MS)
                .with(NodeSettings::direct, ALWAYS)
                .get());
  }

  private void start(int nodes, Map<String, Optional<String>> configs, SimNode.Tuning tuning) {
    cluster = new SimCluster(7, nodes, 1).withTuning(tuning).startAll();
    client = new SimClient(cluster);
    client.awaitServing();
    partition = new PartitionId(client.createTopic("t", 1, nodes, configs), 0);
    commit(10, 100);
    leader = client.awaitLeader(partition);
  }

  private void commit(int records, int bytes) {
    for (int i = 0; i < records; i++) {
      String value = committed.size() + ".".repeat(bytes);
      client.produceUntilCommitted(partition, value);
      committed.add(value);
    }
  }

  private void assertNoRecordIsLost() {
    assertThat(client.values(client.awaitLeader(partition), partition)).isEqualTo(committed);
  }

  private int directLogs() {
    return cluster.node(leader).directLogs();
  }

  private void restartAllAfterPowerLoss() {
    cluster.voters().forEach(cluster::powerOff);
    cluster.voters().forEach(cluster::start);
    client.awaitServing();
  }

  @Test
  void acknowledgedRecordsSurviveAPowerLoss() {
    start(3, Map.of("internal.segment.bytes", Optional.of("5000")));
    commit(100, 100);
    assertThat(directLogs()).isOne();
    restartAllAfterPowerLoss();
    assertNoRecordIsLost();
  }

  @Test
  void batchLargerThanTheCacheGoesThroughThePageCache() {
    start(1, Map.of());
    commit(1, 20_000);
    assertThat(directLogs()).isZero();
    commit(10, 100);
    assertThat(directLogs()).isOne();
    restartAllAfterPowerLoss();
    assertNoRecordIsLost();
  }

  @Test
  void idleLogReleasesItsMemory() {
    start(1, Map.of());
    assertThat(directLogs()).isOne();
    cluster.runUntil("the log is idle", 20 * IDLE_MS, () -> directLogs() == 0);
    assertNoRecordIsLost();
  }

  @Test
  void failedWriteRejectsTheAppendAndKeepsTheNodeRunning() {
    start(1, Map.of());
    cluster.disk(leader).failWrites("t-0/");
    assertThat(client.produce(leader, partition, "x".repeat(100_000)))
        .isInstanceOf(AppendOutcome.Rejected.class);
    assertThat(cluster.sim(leader).isDead()).isFalse();
  }

  @Test
  void unwrittenAppendsCountTowardTheDiskReserve() {
    long reserve = 40_000;
    var largeCache = new DirectSettings(1 << 20, 4_096, 4_096);
    start(
        1,
        Map.of(),
        settings ->
            Modified.of(settings)
                .with(NodeSettings::direct, largeCache)
                .with(StorageKeys.DISK_RESERVE_BYTES, reserve)
                .get());
    assertThat(directLogs()).isOne();
    SimDisk disk = cluster.disk(leader);
    disk.capacity(disk.usedBytes() + 2 * reserve);
    cluster.runForMs(500);

    List<SimClient.Pending<AppendOutcome>> burst =
        Stream.generate(() -> client.send(leader, partition, "x".repeat(1_000)))
            .limit(200)
            .toList();
    cluster.runForMs(1_000);

    assertThat(cluster.sim(leader).isDead()).isFalse();
    assertThat(burst.getLast().get()).isInstanceOf(AppendOutcome.Rejected.class);
    assertThat(disk.usableBytes()).isCloseTo(reserve, within(reserve / 4));

    disk.capacity(disk.usedBytes() + reserve * 3 / 2);
    cluster.runForMs(500);
    assertThat(cluster.node(leader).diskIsLow()).as("written bytes count only once").isFalse();
  }

  @Test
  void oldRecordsAreLoadedOutsideTheEventLoop() {
    start(1, Map.of());
    commit(200, 100);
    assertThat(completesInOneTurn(committed.size() - 1)).as("a read at the end").isTrue();
    assertThat(directLogs()).isOne();
    assertThat(completesInOneTurn(50)).as("the first read of old records").isFalse();
    assertThat(directLogs()).isOne();
    assertThat(completesInOneTurn(50)).as("the second read").isTrue();
  }

  @Test
  void readerOfTheLeadersLogWaitsForTheDevice() {
    start(1, Map.of());
    commit(200, 100);
    List<String> steps = new ArrayList<>();
    LogReading.Reader reader =
        log -> {
          var outcome = log.read(50, 1, Isolation.READ_UNCOMMITTED);
          steps.add(outcome instanceof ReadOutcome.Found ? "found" : "loading");
          return outcome instanceof ReadOutcome.Loading it ? Optional.of(it) : Optional.empty();
        };
    Partitions partitions = cluster.node(leader).partitions();

    partitions
        .loopOf(partition)
        .execute(() ->
            LogReading.run(partitions, partition, 1_000, reader).whenDone(_ -> steps.add("done")));

    cluster.runUntil("the reader has finished", 1_000, () -> steps.contains("done"));
    assertThat(steps).containsExactly("loading", "found", "done");
  }

  @Test
  void lookupByTimeLoadsItsRecordsOutsideTheEventLoop() {
    start(1, Map.of());
    commit(200, 100);
    Partitions partitions = cluster.node(leader).partitions();
    var outcome = new SimClient.Pending<Partitions.LocateOutcome>();
    var immediate = new AtomicBoolean();
    var first = new Partitions.Locate.AtTime(0, Isolation.READ_UNCOMMITTED);

    partitions
        .loopOf(partition)
        .execute(() -> {
          partitions.locate(partition, first, -1, Runnable::run, outcome);
          immediate.set(outcome.isDone());
        });

    cluster.runUntil("the lookup completes", 1_000, outcome::isDone);
    assertThat(((Partitions.LocateOutcome.Found) outcome.get()).offset()).isZero();
    assertThat(immediate).isFalse();
  }

  private boolean completesInOneTurn(long offset) {
    Partitions partitions = cluster.node(leader).partitions();
    var request =
        new Partitions.ReadRequest(
            offset,
            1_000,
            -1,
            -1,
            Partitions.Isolation.READ_UNCOMMITTED,
            Set.of(),
            new ReadLane(),
            true);
    var outcome = new SimClient.Pending<ReadOutcome>();
    var immediate = new AtomicBoolean();
    partitions
        .loopOf(partition)
        .execute(() -> {
          partitions.read(partition, request, Runnable::run, outcome);
          immediate.set(outcome.isDone());
        });
    cluster.runUntil("the read completes", 1_000, outcome::isDone);
    assertThat(((ReadOutcome.Found) outcome.get()).slice().from()).isEqualTo(offset);
    return immediate.get();
  }
}
