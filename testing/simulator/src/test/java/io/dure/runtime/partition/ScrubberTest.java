package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.StorageKeys;
import io.dure.log.PartitionLog;
import io.dure.runtime.host.ScrubTask;
import io.dure.runtime.partition.api.Partitions.DeleteOutcome;
import io.dure.runtime.partition.api.Partitions.Failure;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.sim.SimDisk;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that the scrubber detects records that were corrupted on disk. */
class ScrubberTest {
  private static final String SEGMENT = "t-0/00000000000000000000.log";
  private static final int LENGTH_POSITION = 8;
  private static final int RECORDS_POSITION = 70;

  /** The time until the written records are below the recovery point and have been scrubbed. */
  private static final int FOUND_WITHIN_MS = 60_000;

  private final SimCluster cluster =
      new SimCluster(21, 3, 1)
          .withTuning(settings ->
              Modified.of(settings)
                  .with(StorageKeys.SCRUB_INTERVAL_MS, 5_000L)
                  .with(NodeSettings::started, "log.segment.bytes", "4000")
                  .get())
          .startAll();
  private final SimClient client = new SimClient(cluster);

  private PartitionId partitionWithRecords(int replicas) {
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, replicas), 0);
    client.produceUntilCommitted(partition, "first");
    client.produceUntilCommitted(partition, "second");
    return partition;
  }

  private List<Failure> failures(NodeId node) {
    var response = new Pending<List<Failure>>();
    cluster.node(node).partitions().failures(Runnable::run, response);
    client.awaitResponse(response);
    return response.get();
  }

  @Test
  void corruptRecordsAreRepairedFromAnotherReplica() {
    PartitionId partition = partitionWithRecords(3);
    NodeId leader = client.leader(partition).orElseThrow();
    byte[] before = cluster.disk(leader).contents(SEGMENT);

    cluster.disk(leader).flipBit(SEGMENT, RECORDS_POSITION, 1);

    cluster.runUntil(
        "the original bytes are restored",
        FOUND_WITHIN_MS,
        () -> cluster.disk(leader).contents(SEGMENT)[RECORDS_POSITION] == before[RECORDS_POSITION]);
    assertThat(client.values(leader, partition)).containsExactly("first", "second");
    assertThat(failures(leader)).isEmpty();
  }

  /**
   * The corruption hides the start of the first retained batch, and the other replicas have deleted
   * the corrupt batch.
   */
  @Test
  void deletedRecordsAreRepairedWithoutAnotherReplica() {
    PartitionId partition = partitionWithRecords(3);
    client.produceUntilCommitted(partition, "third");
    cluster.runForMs(2 * NodeSettings.IDLE_MS); // the log discards the positions of its appends
    NodeId leader = client.leader(partition).orElseThrow();
    NodeId follower =
        cluster.voters().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
    PartitionLog log =
        cluster.node(follower).replicasByLoop().getFirst().host(partition).orElseThrow().log();
    cluster.disk(follower).flipBit(SEGMENT, LENGTH_POSITION, 4);

    var deleted = new Pending<DeleteOutcome>();
    long deadlineMs = cluster.scheduler().nowMs() + 5_000;
    cluster
        .node(leader)
        .partitions()
        .deleteRecords(partition, 2, deadlineMs, Runnable::run, deleted);
    client.awaitResponse(deleted);
    assertThat(log.history().start()).isZero();
    cluster.runForMs(FOUND_WITHIN_MS);

    assertThat(failures(follower)).isEmpty();
    assertThat(log.readSpan(log.history().start(), 1 << 20, 3).end()).isEqualTo(3);
  }

  @Test
  void firstScrubReadsOnlyRecordsPresentAtStartup() {
    cluster.withTuning(settings -> settings);
    cluster.voters().forEach(cluster::kill);
    cluster.startAll();
    NodeId node = client.awaitLeader(partitionWithRecords(3));
    cluster.runForMs(2 * ScrubTask.INITIAL_DELAY_MS);
    assertThat(cluster.disk(node).bytesRead(SEGMENT).get(RECORDS_POSITION)).isFalse();

    cluster.runForMs(NodeSettings.IDLE_MS); // so that recovery does not read the records
    cluster.kill(node);
    byte before = cluster.disk(node).contents(SEGMENT)[RECORDS_POSITION];
    cluster.disk(node).flipBit(SEGMENT, RECORDS_POSITION, 1);
    cluster.start(node);

    long tookMs =
        cluster.runUntil(
            "the corruption is repaired",
            FOUND_WITHIN_MS,
            () -> cluster.disk(node).contents(SEGMENT)[RECORDS_POSITION] == before);
    assertThat(tookMs).isGreaterThanOrEqualTo(ScrubTask.INITIAL_DELAY_MS);
  }

  /** The log is never idle and is too small to advance its recovery point by size. */
  @Test
  void corruptionIsDetectedInLowTrafficTopic() {
    PartitionId partition = partitionWithRecords(3);
    NodeId leader = client.leader(partition).orElseThrow();
    byte[] before = cluster.disk(leader).contents(SEGMENT);
    cluster.disk(leader).flipBit(SEGMENT, RECORDS_POSITION, 1);

    for (int second = 0; second < 15; second++) {
      client.produceUntilCommitted(partition, "value " + second);
      cluster.runForMs(1_000);
    }

    assertThat(cluster.disk(leader).contents(SEGMENT)[RECORDS_POSITION])
        .isEqualTo(before[RECORDS_POSITION]);
  }

  @Test
  void unreadableSectorIsRepaired() {
    PartitionId partition = partitionWithRecords(3);
    NodeId leader = client.leader(partition).orElseThrow();

    cluster.disk(leader).failReads(SEGMENT, 0, 1);

    cluster.runUntil("the segment is readable", FOUND_WITHIN_MS, () -> isReadable(leader));
    assertThat(client.values(leader, partition)).containsExactly("first", "second");
    assertThat(failures(leader)).isEmpty();
  }

  @Test
  void segmentWithUnwritableSectorIsRewritten() {
    PartitionId partition = partitionWithRecords(3);
    var values = new ArrayList<>(List.of("first", "second"));
    for (int i = 0; i < 100; i++) {
      values.add("value " + i);
      client.produceUntilCommitted(partition, values.getLast());
    }
    NodeId leader = client.leader(partition).orElseThrow();

    cluster.disk(leader).failPermanently(SEGMENT, 0, 1);

    cluster.runUntil("the segment is readable", FOUND_WITHIN_MS, () -> isReadable(leader));
    assertThat(client.values(leader, partition)).isEqualTo(values);
    assertThat(failures(leader)).isEmpty();
  }

  /** The next append writes a part of that sector, which requires reading the rest. */
  @Test
  void followerWithUnreadableLastSectorContinuesAndIsRepaired() {
    PartitionId partition = partitionWithRecords(3);
    NodeId leader = client.leader(partition).orElseThrow();
    NodeId follower =
        cluster.voters().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();

    restartWithUnreadableLastSector(follower, partition);
    client.produceUntilCommitted(partition, "last");
    cluster.runForMs(FOUND_WITHIN_MS);

    assertThat(failures(follower)).isEmpty();
    assertThat(cluster.disk(follower).contents(SEGMENT))
        .asString(StandardCharsets.ISO_8859_1)
        .containsSubsequence("first", "second", "last");
  }

  @Test
  void singleReplicaWithUnreadableLastSectorAcceptsRecords() {
    PartitionId partition = partitionWithRecords(1);
    NodeId leader = client.leader(partition).orElseThrow();

    long end = restartWithUnreadableLastSector(leader, partition);
    client.produceUntilCommitted(partition, "last");

    assertThat(client.read(leader, partition, end)).isInstanceOf(ReadOutcome.Found.class);
  }

  /** Returns the log end offset. A clean shutdown leaves no part of the segment to recover. */
  private long restartWithUnreadableLastSector(NodeId node, PartitionId partition) {
    cluster.runForMs(1_000);
    long end =
        cluster
            .node(node)
            .replicasByLoop()
            .getFirst()
            .host(partition)
            .orElseThrow()
            .log()
            .endOffset();
    cluster.stop(node);
    cluster.disk(node).failReads(SEGMENT, cluster.disk(node).contents(SEGMENT).length - 1, 1);
    cluster.start(node);
    return end;
  }

  private boolean isReadable(NodeId node) {
    try (DiskFile segment = cluster.disk(node).open(SEGMENT)) {
      segment.read(0, ByteBuffer.allocate(1));
      return true;
    } catch (DiskException e) {
      return false;
    }
  }

  /** Each compaction fails at the same position and requests a scrub. */
  @Test
  void repeatedCompactionFailuresDoNotPreventRepair() {
    SimCluster compacting =
        new SimCluster(22, 3, 1)
            .withTuning(settings ->
                Modified.of(settings)
                    .with(StorageKeys.SCRUB_INTERVAL_MS, 0L)
                    .with(StorageKeys.COMPACTION_CHECK_MS, 20L)
                    .get())
            .startAll();
    var writer = new SimClient(compacting);
    writer.awaitServing();
    Map<String, Optional<String>> settings =
        Map.of(
            "cleanup.policy", Optional.of("compact"),
            "internal.segment.bytes", Optional.of("200"),
            "min.cleanable.dirty.ratio", Optional.of("0"),
            "min.compaction.lag.ms", Optional.of("20000"));
    var partition = new PartitionId(writer.createTopic("t", 1, 3, settings), 0);
    for (int i = 0; i < 30; i++) {
      writer.produceUntilCommitted(partition, "v" + i + "-".repeat(150));
    }
    NodeId leader = writer.awaitLeader(partition);
    SimDisk disk = compacting.disk(leader);
    String damaged = "t-0/00000000000000000020.log";
    byte before = disk.contents(damaged)[RECORDS_POSITION];
    disk.flipBit(damaged, RECORDS_POSITION, 1);

    compacting.runUntil(
        "the original bytes are restored",
        FOUND_WITHIN_MS,
        () -> disk.contents(damaged)[RECORDS_POSITION] == before);
  }

  @Test
  void singleReplicaWithholdsCorruptRecordsAndServesOthers() {
    PartitionId partition = partitionWithRecords(1);
    NodeId leader = client.leader(partition).orElseThrow();

    cluster.disk(leader).flipBit(SEGMENT, RECORDS_POSITION, 1);
    cluster.runUntil(
        "the corruption is detected", FOUND_WITHIN_MS, () -> !failures(leader).isEmpty());
    cluster.runForMs(100);

    assertThat(failures(leader).getFirst().reason()).contains("damaged from offset 0 to 1");
    assertThat(client.read(leader, partition, 0))
        .isInstanceOfSatisfying(
            ReadOutcome.Rejected.class,
            rejected -> assertThat(rejected.error()).isEqualTo(WireError.CORRUPT_MESSAGE));
    assertThat(client.read(leader, partition, 1)).isInstanceOf(ReadOutcome.Found.class);
    client.produceUntilCommitted(partition, "third");
  }
}
