package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.StorageKeys;
import io.dure.log.PartitionLog;
import io.dure.log.settings.LogSettings;
import io.dure.runtime.settings.JournalSettings;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.DiskCopy;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimDisk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests complete nodes, one of which has a faulty disk. The nodes restart in the worst order: the
 * damaged broker and a stale broker start first, and the only healthy broker starts later.
 */
class FaultyDiskTest {
  private static final NodeId HEALTHY = new NodeId(1);
  private static final NodeId DAMAGED = new NodeId(2);
  private static final NodeId STALE = new NodeId(3);
  private static final String SEGMENT = "/00000000000000000000.log";

  private final List<String> committed = new ArrayList<>();
  private SimCluster cluster;
  private SimClient client;
  private List<PartitionId> partitions;

  private JournalSettings journal = new JournalSettings(8 << 20, 1, 64 << 10);

  /**
   * Starts a cluster whose elections do not wait for the healthy broker, so that only the evidence
   * on disk protects the records.
   */
  private void start(int nodes, int partitionCount, String durability) {
    cluster =
        new SimCluster(7, nodes, 1)
            .withTuning(node ->
                Modified.of(node)
                    .with(NodeSettings::journal, journal)
                    .with(StorageKeys.UNCLEAN_RESTART_WAIT_MS, 0L)
                    .get())
            .startAll();
    client = new SimClient(cluster);
    client.awaitServing();
    TopicId topic =
        client.createTopic(
            "t", partitionCount, nodes, Map.of("durability", Optional.of(durability)));
    partitions =
        IntStream.range(0, partitionCount).mapToObj(i -> new PartitionId(topic, i)).toList();
    commit(5);
    cluster.runForMs(50);
  }

  private void commit(int records) {
    for (int i = 0; i < records; i++) {
      String value = "v" + committed.size();
      partitions.forEach(partition -> client.produceUntilCommitted(partition, value));
      committed.add(value);
    }
  }

  private void stopStale() {
    cluster.kill(STALE);
    commit(1);
    cluster.runForMs(3_000);
  }

  private void killRunning() {
    cluster.alive().forEach(node -> cluster.kill(node.id()));
  }

  /** Restores what was flushed, without a reboot. */
  private void remount(NodeId node) {
    cluster.disk(node).restore(cluster.disk(node).copy());
  }

  private void restartInWorstOrder() {
    cluster.start(DAMAGED);
    cluster.start(STALE);
    cluster.runForMs(5_000);
    cluster.start(HEALTHY);
    cluster.runForMs(3_000);
  }

  private void assertNothingIsLost() {
    for (PartitionId partition : partitions) {
      assertThat(client.values(client.awaitLeader(partition), partition)).isEqualTo(committed);
    }
  }

  @Test
  void singleBrokerReplaysJournalAfterRemount() {
    start(1, 3, "flushed");
    commit(20);
    killRunning();
    remount(HEALTHY);

    cluster.start(HEALTHY);

    assertNothingIsLost();
  }

  @Test
  void journaledRecordsSurviveRemount() {
    start(3, 3, "flushed");
    stopStale();
    commit(20);
    killRunning();
    remount(DAMAGED);

    restartInWorstOrder();

    assertNothingIsLost();
  }

  @Test
  void replicaThatAcknowledgedFromMemoryIsIncompleteAfterRemount() {
    start(3, 3, "replicated");
    stopStale();
    commit(20);
    killRunning();
    remount(DAMAGED);

    restartInWorstOrder();

    assertNothingIsLost();
  }

  @Test
  void storedEndSurvivesJoiningAfterRestart() {
    journal = new JournalSettings(8 << 20, Integer.MAX_VALUE, 64 << 10); // it would repair the log
    start(3, 1, "flushed");
    cluster.runForMs(3_000);
    DiskCopy older = cluster.disk(DAMAGED).copy();
    commit(20);
    cluster.runForMs(40_000);
    int epoch = joinedEpoch(DAMAGED);
    killRunning();
    cluster.start(HEALTHY);
    cluster.start(DAMAGED);
    cluster.runUntil("a later epoch is joined", 10_000, () -> joinedEpoch(DAMAGED) > epoch);
    killRunning();
    restoreDirectory(older, "t-0/");

    restartInWorstOrder();

    assertNothingIsLost();
  }

  @Test
  void storedEndSurvivesIdlingWithoutLeader() {
    start(5, 1, "flushed");
    partitions = List.of(new PartitionId(client.createTopic("u", 1, 3), 0));
    commit(20);
    cluster.runForMs(3_000);
    List<NodeId> replicas =
        client.controller().image().partition(partitions.getFirst()).orElseThrow().replicas();
    NodeId alone = replicas.getFirst();
    replicas.forEach(cluster::kill);
    cluster.start(alone);
    cluster.runForMs(60_000);
    cluster.kill(alone);
    truncateLastBatch(cluster.disk(alone), "u-0");
    cluster.disk(alone).delete("u-0/recovery-checkpoint-0");
    cluster.disk(alone).delete("u-0/recovery-checkpoint-1");

    cluster.start(alone);
    cluster.runForMs(5_000);

    assertThat(NodeProbe.isComplete(cluster.node(alone))).isFalse();
  }

  @Test
  void journalRestoresTruncatedSegments() {
    start(3, 3, "flushed");
    stopStale();
    commit(5);
    killRunning();
    partitions.forEach(each -> truncateLastBatch(cluster.disk(DAMAGED), "t-" + each.index()));

    restartInWorstOrder();

    assertNothingIsLost();
  }

  /**
   * An event loop flushes 20 journaled logs per second, so most of these logs are not flushed yet.
   */
  @Test
  @Tag("slow")
  void lossOfJournalEndIsDetectedBeforeLogsAreFlushed() {
    start(3, 150, "flushed");
    stopStale();
    DiskCopy older = cluster.disk(DAMAGED).copy();
    commit(1);
    cluster.runForMs(3_500);
    killRunning();
    remount(DAMAGED);
    restoreDirectory(older, "journal.");

    restartInWorstOrder();

    assertNothingIsLost();
  }

  /**
   * No replica can detect this fault, and the healthy broker returns too late to prevent the loss.
   */
  @Test
  void committedRecordsThatTheLeaderLacksAreSetAside() {
    start(3, 1, "flushed");
    stopStale();
    DiskCopy older = cluster.disk(DAMAGED).copy();
    int kept = committed.size();
    commit(5);
    cluster.runForMs(3_000);
    killRunning();
    cluster.disk(DAMAGED).restore(older);
    cluster.start(DAMAGED);
    cluster.start(STALE);
    cluster.runForMs(5_000);

    cluster.start(HEALTHY);
    cluster.runForMs(5_000);

    SimDisk disk = cluster.disk(HEALTHY);
    List<String> aside = disk.list("").stream().filter(name -> name.endsWith(".stray")).toList();
    assertThat(aside).hasSize(1);
    assertThat(PartitionLog.open(disk, aside.getFirst(), LogSettings.DEFAULT).endOffset())
        .isEqualTo(committed.size());
    assertThat(NodeProbe.isComplete(cluster.node(HEALTHY))).isTrue();
    assertThat(NodeProbe.describe(cluster.node(HEALTHY), partitions.getFirst()))
        .contains(" end " + kept + " ");
  }

  @Test
  void replicasThatAreSetAsideInLongTurnsAreReopened() {
    start(3, 30, "flushed");
    stopStale();
    DiskCopy older = cluster.disk(DAMAGED).copy();
    commit(1);
    cluster.runForMs(3_000);
    killRunning();
    cluster.disk(DAMAGED).restore(older);
    cluster.start(DAMAGED);
    cluster.start(STALE);
    cluster.runForMs(5_000);

    cluster.start(HEALTHY).turnUs(() -> 60_000);
    cluster.runForMs(10_000);

    assertThat(cluster.disk(HEALTHY).list("")).anyMatch(name -> name.endsWith(".stray"));
    assertThat(NodeProbe.forgottenReplica(cluster.node(HEALTHY), HEALTHY)).isEmpty();
    assertThat(NodeProbe.hasOpenedAll(cluster.node(HEALTHY), HEALTHY)).isTrue();
  }

  private int joinedEpoch(NodeId node) {
    var joined = new int[] {-1};
    NodeProbe.each(
        cluster.node(node),
        replica -> {
          if (replica.partition().equals(partitions.getFirst())) {
            joined[0] = replica.durablyJoined();
          }
        });
    return joined[0];
  }

  /** Replaces the damaged broker's files that start with {@code prefix} by their older versions. */
  private void restoreDirectory(DiskCopy older, String prefix) {
    DiskCopy now = cluster.disk(DAMAGED).copyWithUnflushed();
    var files = new TreeMap<>(now.files());
    files.keySet().removeIf(name -> name.startsWith(prefix));
    files.putAll(older.files().subMap(prefix, prefix + Character.MAX_VALUE));
    cluster.disk(DAMAGED).restore(new DiskCopy(files, now.directories()));
  }

  private static void truncateLastBatch(SimDisk disk, String directory) {
    ByteBuffer bytes = ByteBuffer.wrap(disk.contents(directory + SEGMENT));
    int last = 0;
    for (int at = 0; at + 12 <= bytes.limit() && bytes.getInt(at + 8) > 0; ) {
      last = at;
      at += 12 + bytes.getInt(at + 8);
    }
    disk.truncate(directory + SEGMENT, last);
  }
}
