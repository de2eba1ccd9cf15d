package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what consumers receive after a record has changed on the disk of a running leader. */
class ChangedRecordTest {
  private static final String SEGMENT = "t-0/00000000000000000000.log";
  private static final List<String> VALUES = List.of("a", "b", "c");

  private final SimCluster cluster = new SimCluster(5, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);
  private PartitionId partition;
  private NodeId leader;

  /** Another reader, or the readahead, may have brought the changed bytes into the page cache. */
  @ParameterizedTest
  @CsvSource({"200, true", "5000, true", "5000, false"})
  void changedRecordIsRepairedInsteadOfServed(int ageMs, boolean isEvicted) {
    write(3);
    cluster.runForMs(ageMs);
    changeSecondRecord();
    if (isEvicted) {
      cluster.disk(leader).evictPages();
    } else {
      cluster.runForMs(2_000);
    }

    assertThat(errorAt(0)).contains(WireError.KAFKA_STORAGE_ERROR);
    cluster.runForMs(1_000);

    assertThat(client.values(leader, partition)).isEqualTo(VALUES);
  }

  @Test
  void loadedRecordIsServedAsItWasVerified() {
    write(3);
    cluster.runForMs(5_000);
    assertThat(client.values(leader, partition)).isEqualTo(VALUES);

    changeSecondRecord();

    assertThat(client.values(leader, partition)).isEqualTo(VALUES);
  }

  @Test
  void onlyTheRangeThatNoReplicaHasIsReportedAsCorrupt() {
    write(1);
    cluster.runForMs(5_000);
    changeSecondRecord();

    assertThat(errorAt(0)).contains(WireError.KAFKA_STORAGE_ERROR);
    cluster.runForMs(1_000);

    assertThat(client.read(leader, partition, 0))
        .isInstanceOfSatisfying(
            ReadOutcome.Found.class, it -> assertThat(it.slice().end()).isEqualTo(1));
    assertThat(errorAt(1)).contains(WireError.CORRUPT_MESSAGE);
    assertThat(errorAt(2)).isEmpty();
  }

  /** Most consumers stop at CORRUPT_MESSAGE, so a replica that restarts is awaited first. */
  @Test
  void rangeIsReportedAsCorruptOnlyWhileItsRepairKeepsFailing() {
    write(3);
    cluster.runForMs(5_000);
    List<NodeId> followers = cluster.voters().stream().filter(it -> !it.equals(leader)).toList();
    changeSecondRecord();
    cluster.disk(followers.getFirst()).flipBit(SEGMENT, positionOfSecondValue(), 0);
    cluster.stop(followers.getLast());

    assertThat(errorAt(1)).contains(WireError.KAFKA_STORAGE_ERROR);
    cluster.runForMs(7_000);
    assertThat(errorAt(1)).contains(WireError.KAFKA_STORAGE_ERROR);
    cluster.runForMs(15_000);
    assertThat(errorAt(1)).contains(WireError.CORRUPT_MESSAGE);

    cluster.start(followers.getLast());
    cluster.runForMs(40_000);
    assertThat(client.values(client.awaitLeader(partition), partition)).isEqualTo(VALUES);
  }

  private void write(int replicas) {
    client.awaitServing();
    partition = new PartitionId(client.createTopic("t", 1, replicas), 0);
    VALUES.forEach(value -> client.produceUntilCommitted(partition, value));
    leader = client.awaitLeader(partition);
  }

  private void changeSecondRecord() {
    cluster.disk(leader).flipBit(SEGMENT, positionOfSecondValue(), 0);
  }

  private static long positionOfSecondValue() {
    return 2L * SimClient.batch("a").remaining() - 2;
  }

  private Optional<WireError> errorAt(long offset) {
    return client.read(leader, partition, offset) instanceof ReadOutcome.Rejected rejected
        ? Optional.of(rejected.error())
        : Optional.empty();
  }
}
