package io.dure.runtime.states;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.StorageKeys;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimDisk;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests complete nodes. A broker with a damaged {@code replica-states} file and a broker that is
 * missing records start before the only broker that is both intact and up to date.
 */
class DamagedReplicaStatesTest {
  private static final String FILE = "replica-states";
  private static final int SECTOR_BYTES = 512;
  private static final int PARTITIONS = 30;
  private static final NodeId INTACT = new NodeId(1);
  private static final NodeId DAMAGED = new NodeId(2);
  private static final NodeId STALE = new NodeId(3);

  enum Damage {
    ZEROED_SECTOR,
    TRUNCATED
  }

  private final SimCluster cluster =
      new SimCluster(7, 3, 1)
          .withTuning(settings ->
              Modified.of(settings).with(StorageKeys.UNCLEAN_RESTART_WAIT_MS, 0L).get());
  private final SimClient client = new SimClient(cluster);

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({"ZEROED_SECTOR, false", "TRUNCATED, true", "TRUNCATED, false"})
  void noAcknowledgedRecordIsLost(Damage damage, boolean cleanStop) {
    cluster.voters().forEach(cluster::start);
    client.awaitServing();
    TopicId topic = client.createTopic("t", PARTITIONS, 3);
    List<PartitionId> partitions =
        IntStream.range(0, PARTITIONS).mapToObj(index -> new PartitionId(topic, index)).toList();
    stop(DAMAGED);
    cluster.start(DAMAGED);
    SimDisk disk = cluster.disk(DAMAGED);
    int firstAppendedSector = Math.ceilDiv(disk.contents(FILE).length, SECTOR_BYTES) * SECTOR_BYTES;
    produce(partitions, "first");
    stop(INTACT);
    cluster.runForMs(2_000);
    cluster.start(INTACT);
    cluster.runForMs(3_000);
    stop(STALE);
    produce(partitions, "second");
    cluster.runForMs(6_000);
    cluster.kill(INTACT);
    if (cleanStop) {
      stop(DAMAGED);
    } else {
      cluster.kill(DAMAGED);
    }

    switch (damage) {
      case ZEROED_SECTOR -> disk.overwrite(FILE, firstAppendedSector, new byte[SECTOR_BYTES]);
      case TRUNCATED -> disk.truncate(FILE, firstAppendedSector);
    }
    cluster.start(DAMAGED);
    cluster.start(STALE);
    cluster.runForMs(5_000);
    cluster.start(INTACT);
    cluster.runForMs(5_000);

    for (PartitionId partition : partitions) {
      // A record that was retried during a leader change may be stored twice.
      assertThat(client.values(client.awaitLeader(partition), partition).stream().distinct())
          .containsExactly("first", "second");
    }
  }

  private void produce(List<PartitionId> partitions, String value) {
    partitions.forEach(partition -> client.produceUntilCommitted(partition, value));
  }

  private void stop(NodeId node) {
    var closed = new AtomicBoolean();
    cluster.node(node).close(() -> closed.set(true));
    cluster.runUntil("the node is closed", 5_000, closed::get);
    cluster.kill(node);
  }
}
