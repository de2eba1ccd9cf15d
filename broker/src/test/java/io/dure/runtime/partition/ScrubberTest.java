package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Stored records that a disk has changed are found by reading them again. */
class ScrubberTest {
  private static final String SEGMENT = "t-0/00000000000000000000.log";
  private static final int IN_THE_LENGTH = 8;
  private static final int IN_THE_RECORDS = 70;

  /** Until what was written is below the recovery point, and was read again. */
  private static final int FOUND_WITHIN_MS = 60_000;

  private final SimCluster cluster =
      new SimCluster(21, 3, 1)
          .tuned(
              settings -> settings.withScrubEveryMs(5_000).withStarted("log.segment.bytes", "4000"))
          .startAll();
  private final SimClient client = new SimClient(cluster);

  private PartitionId written(int replicas) {
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, replicas), 0);
    client.produceUntilCommitted(partition, "first");
    client.produceUntilCommitted(partition, "second");
    return partition;
  }

  private List<Failure> failures(NodeId node) {
    var answer = new Pending<List<Failure>>();
    cluster.node(node).partitions().failures(Runnable::run, answer);
    client.until(answer);
    return answer.get();
  }

  @Test
  void anotherReplicaMendsThem() {
    PartitionId partition = written(3);
    NodeId leader = client.leader(partition).orElseThrow();
    byte[] before = cluster.disk(leader).contents(SEGMENT);

    cluster.disk(leader).flipBit(SEGMENT, IN_THE_RECORDS, 1);

    cluster.runUntil(
        "they are as they were written",
        FOUND_WITHIN_MS,
        () -> cluster.disk(leader).contents(SEGMENT)[IN_THE_RECORDS] == before[IN_THE_RECORDS]);
    assertThat(client.values(leader, partition)).containsExactly("first", "second");
    assertThat(failures(leader)).isEmpty();
  }

  /** The damage hides where the first batch that is kept begins, and the others have deleted it. */
  @Test
  void deletedRecordsAreMendedWithoutAnotherReplica() {
    PartitionId partition = written(3);
    client.produceUntilCommitted(partition, "third");
    cluster.runForMs(2 * NodeSettings.REST_MS); // the log forgets the positions of its appends
    NodeId leader = client.leader(partition).orElseThrow();
    NodeId follower =
        cluster.voters().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
    PartitionLog log =
        cluster.node(follower).shards().getFirst().host(partition).orElseThrow().log();
    cluster.disk(follower).flipBit(SEGMENT, IN_THE_LENGTH, 4);

    var deleted = new Pending<DeleteOutcome>();
    long deadlineMs = cluster.scheduler().nowMs() + 5_000;
    cluster
        .node(leader)
        .partitions()
        .deleteRecords(partition, 2, deadlineMs, Runnable::run, deleted);
    client.until(deleted);
    assertThat(log.history().start()).isZero();
    cluster.runForMs(FOUND_WITHIN_MS);

    assertThat(failures(follower)).isEmpty();
    assertThat(log.readSpan(log.history().start(), 1 << 20, 3).end()).isEqualTo(3);
  }

  @Test
  void soonAfterAStartOnlyWhatItFoundIsRead() {
    cluster.tuned(settings -> settings);
    cluster.voters().forEach(cluster::kill);
    cluster.startAll();
    NodeId node = client.awaitLeader(written(3));
    cluster.runForMs(2 * ScrubTask.FIRST_AFTER_MS);
    assertThat(cluster.disk(node).bytesRead(SEGMENT).get(IN_THE_RECORDS)).isFalse();

    cluster.runForMs(NodeSettings.REST_MS); // so that recovery does not read the records
    cluster.kill(node);
    byte before = cluster.disk(node).contents(SEGMENT)[IN_THE_RECORDS];
    cluster.disk(node).flipBit(SEGMENT, IN_THE_RECORDS, 1);
    cluster.start(node);

    long tookMs =
        cluster.runUntil(
            "it is mended",
            FOUND_WITHIN_MS,
            () -> cluster.disk(node).contents(SEGMENT)[IN_THE_RECORDS] == before);
    assertThat(tookMs).isGreaterThanOrEqualTo(ScrubTask.FIRST_AFTER_MS);
  }

  /** Its log never rests, and is too small for a recovery point of its own accord. */
  @Test
  void theyAreFoundInATopicWithLittleTrafficToo() {
    PartitionId partition = written(3);
    NodeId leader = client.leader(partition).orElseThrow();
    byte[] before = cluster.disk(leader).contents(SEGMENT);
    cluster.disk(leader).flipBit(SEGMENT, IN_THE_RECORDS, 1);

    for (int second = 0; second < 15; second++) {
      client.produceUntilCommitted(partition, "value " + second);
      cluster.runForMs(1_000);
    }

    assertThat(cluster.disk(leader).contents(SEGMENT)[IN_THE_RECORDS])
        .isEqualTo(before[IN_THE_RECORDS]);
  }

  @Test
  void whatTheDeviceCannotReadIsMendedToo() {
    PartitionId partition = written(3);
    NodeId leader = client.leader(partition).orElseThrow();

    cluster.disk(leader).failReads(SEGMENT, 0, 1);

    cluster.runUntil("it can be read", FOUND_WITHIN_MS, () -> isReadable(leader));
    assertThat(client.values(leader, partition)).containsExactly("first", "second");
    assertThat(failures(leader)).isEmpty();
  }

  @Test
  void whereTheDeviceTakesNothingMoreTheSegmentIsWrittenElsewhere() {
    PartitionId partition = written(3);
    var values = new ArrayList<>(List.of("first", "second"));
    for (int i = 0; i < 100; i++) {
      values.add("value " + i);
      client.produceUntilCommitted(partition, values.getLast());
    }
    NodeId leader = client.leader(partition).orElseThrow();

    cluster.disk(leader).wearOut(SEGMENT, 0, 1);

    cluster.runUntil("it can be read", FOUND_WITHIN_MS, () -> isReadable(leader));
    assertThat(client.values(leader, partition)).isEqualTo(values);
    assertThat(failures(leader)).isEmpty();
  }

  private boolean isReadable(NodeId node) {
    try (DiskFile segment = cluster.disk(node).open(SEGMENT)) {
      segment.read(0, ByteBuffer.allocate(1));
      return true;
    } catch (DiskException e) {
      return false;
    }
  }

  /** Each compaction fails at the same place, and asks for a scrub. */
  @Test
  void compactionFindsThemAgainAndAgainAndTheyAreMendedAllTheSame() {
    SimCluster compacting =
        new SimCluster(22, 3, 1)
            .tuned(settings -> settings.withScrubEveryMs(0).withCompactionCheckMs(20))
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
    byte before = disk.contents(damaged)[IN_THE_RECORDS];
    disk.flipBit(damaged, IN_THE_RECORDS, 1);

    compacting.runUntil(
        "it is as it was written",
        FOUND_WITHIN_MS,
        () -> disk.contents(damaged)[IN_THE_RECORDS] == before);
  }

  @Test
  void withoutAnotherReplicaNobodyIsGivenThemAndTheRestIsServed() {
    PartitionId partition = written(1);
    NodeId leader = client.leader(partition).orElseThrow();

    cluster.disk(leader).flipBit(SEGMENT, IN_THE_RECORDS, 1);
    cluster.runUntil("it is found", FOUND_WITHIN_MS, () -> !failures(leader).isEmpty());

    assertThat(failures(leader).getFirst().reason()).contains("damaged from offset 0 to 1");
    assertThat(client.read(leader, partition, 0))
        .isInstanceOfSatisfying(
            ReadOutcome.Refused.class,
            refused -> assertThat(refused.error()).isEqualTo(WireError.KAFKA_STORAGE_ERROR));
    assertThat(client.read(leader, partition, 1)).isInstanceOf(ReadOutcome.Found.class);
    client.produceUntilCommitted(partition, "third");
  }
}
