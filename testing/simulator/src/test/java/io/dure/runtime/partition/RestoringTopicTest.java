package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.controller.api.Command;
import io.dure.log.format.LogFixture;
import io.dure.metadata.backup.BackupChange;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests that clients cannot use a partition until its restore has ended. */
class RestoringTopicTest {
  private static final UUID RESTORE = new UUID(0, 1);
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(9, 9)), 0);

  private final SimCluster cluster = new SimCluster(1, 1, 1).startAll();
  private final SimClient client = new SimClient(cluster);
  private final NodeId leader;

  RestoringTopicTest() {
    client.awaitServing();
    change(
        new BackupChange.BeginRestore(
            RESTORE,
            Optional.empty(),
            new PointRef("file:///backup", "19700101T000000.000Z"),
            RestoreOptions.CLUSTER,
            new BackupChange.Source("source", 1_000, false),
            List.of()));
    var topic =
        new BackupChange.TopicCopy(
            PARTITION.topic(), TopicId.ZERO, "t", 1, 1, Map.of(), Map.of(), List.of());
    change(new BackupChange.RestoreTopics(RESTORE, List.of(topic)));
    leader = cluster.alive().iterator().next().id();
  }

  private void change(BackupChange change) {
    client.execute(new Command.ChangeBackup(change));
    cluster.runForMs(500);
  }

  private AppendOutcome produce(long producerId) {
    var response = client.send(leader, PARTITION, LogFixture.batch(1, producerId, 0, 0), 5_000);
    client.awaitResponse(response);
    return response.get();
  }

  private Object endOffset() {
    var response = new SimClient.Pending<Partitions.LocateOutcome>();
    var latest = new Partitions.Locate.Latest(Partitions.Isolation.READ_UNCOMMITTED);
    cluster.node(leader).partitions().locate(PARTITION, latest, -1, Runnable::run, response);
    client.awaitResponse(response);
    return response.get();
  }

  @Test
  void partitionIsUnavailableUntilTheEnd() {
    Partitions partitions = cluster.node(leader).partitions();
    assertThat(produce(1_000).toString()).contains("NOT_ENOUGH_REPLICAS", "being restored");
    assertThat(client.read(leader, PARTITION, 0).toString()).contains("OFFSET_NOT_AVAILABLE");
    assertThat(endOffset().toString()).contains("OFFSET_NOT_AVAILABLE");
    assertThat(partitions.leaderLog(PARTITION)).as("the log that queues read").isEmpty();
    assertThat(partitions.backupLog(PARTITION)).isPresent();

    change(new BackupChange.EndRestore(RESTORE, false));

    assertThat(produce(1_000)).isNotInstanceOf(AppendOutcome.Rejected.class);
    assertThat(client.read(leader, PARTITION, 0)).isNotInstanceOf(ReadOutcome.Rejected.class);
    assertThat(endOffset()).isNotInstanceOf(Partitions.LocateOutcome.Rejected.class);
    assertThat(partitions.leaderLog(PARTITION)).isPresent();
  }

  @Test
  void producerIdOfTheSourceIsNeverAccepted() {
    change(new BackupChange.EndRestore(RESTORE, false));

    assertThat(produce(999).toString()).contains("POLICY_VIOLATION", "Restart the producer");
  }
}
