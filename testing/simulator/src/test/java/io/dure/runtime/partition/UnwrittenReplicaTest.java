package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Identity;
import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.controller.api.Command;
import io.dure.replication.ReplicaState;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that a replica has no files until its first record, and that no loss is hidden by this. */
class UnwrittenReplicaTest {
  private final SimCluster cluster =
      new SimCluster(3, 3, 1)
          .withTuning(settings -> Modified.of(settings).with(NodeSettings::openBatchSize, 2).get())
          .startAll();
  private final SimClient client = new SimClient(cluster);
  private final NodeId node = cluster.voters().getFirst();

  private PartitionId create(int partitions) {
    client.awaitServing();
    return new PartitionId(client.createTopic("t", partitions, 3), 0);
  }

  private List<String> directories() {
    return cluster.voters().stream()
        .flatMap(each -> cluster.disk(each).list("").stream())
        .filter(name -> name.startsWith("t-"))
        .toList();
  }

  private ReplicaHost awaitOpen(PartitionId partition) {
    LoopReplicas replicas = cluster.node(node).replicasByLoop().getFirst();
    cluster.runUntil("the replica is open", 10_000, () -> replicas.host(partition).isPresent());
    return replicas.host(partition).orElseThrow();
  }

  private void erase(TopicId topic) {
    client.execute(new Command.DeleteTopics(List.of(new Command.TopicRef.ById(topic))));
    client.purge(topic);
  }

  @Test
  void electionsReadsIdlingAndRestartsCreateNoDirectory() {
    PartitionId partition = create(3);
    assertThat(client.values(client.awaitLeader(partition), partition)).isEmpty();
    cluster.runForMs(40_000);
    cluster.stop(node);
    cluster.start(node);
    client.awaitServing();
    cluster.voters().forEach(cluster::powerOff);
    cluster.startAll();
    client.awaitServing();
    assertThat(client.values(client.awaitLeader(partition), partition)).isEmpty();

    assertThat(directories()).isEmpty();
    assertThat(awaitOpen(partition).incomplete()).isEmpty();
  }

  @Test
  void firstRecordCreatesOnlyItsOwnDirectories() {
    PartitionId partition = create(3);
    client.produceUntilCommitted(partition, "v");
    cluster.runForMs(1_000);

    assertThat(directories()).containsExactly("t-0", "t-0", "t-0");
  }

  @Test
  void lostDirectoryIsNotMistakenForUnwrittenLog() {
    PartitionId partition = create(1);
    client.produceUntilCommitted(partition, "v");
    cluster.runForMs(100);
    cluster.powerOff(node);
    cluster.disk(node).lose("t-0");
    cluster.dropMessages(message ->
        message instanceof PeerMessage.Replication it && it.partition().equals(partition));
    cluster.start(node);

    assertThat(awaitOpen(partition).incomplete())
        .hasValueSatisfying(reason -> assertThat(reason).contains("had previously reached"));
  }

  @Test
  void recordsOfDeletedTopicDoNotAppearInUnwrittenSuccessor() {
    PartitionId deleted = create(1);
    client.produceUntilCommitted(deleted, "old");
    cluster.runForMs(100);
    cluster.kill(node);
    cluster.runForMs(3_000);
    erase(deleted.topic());
    var successor = new PartitionId(client.createTopic("t", 1, 3), 0);
    cluster.start(node);

    assertThat(awaitOpen(successor).log().endOffset()).isZero();
    assertThat(client.produceUntilCommitted(successor, "new")).isZero();
  }

  @Test
  void successorWaitsUntilTheDirectoryOfARunningReplicaIsRemoved() {
    PartitionId deleted = create(1);
    client.produceUntilCommitted(deleted, "old");
    cluster.runForMs(100);
    NodeId slow =
        cluster.voters().stream()
            .filter(it -> !Identity.same(cluster.node(it), client.controller()))
            .findFirst()
            .orElseThrow();
    cluster.sim(slow).freeze(); // it then learns of both changes at once
    cluster.runForMs(10_000);
    erase(deleted.topic());
    var successor = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.produceUntilCommitted(successor, "new");
    cluster.sim(slow).thaw();
    cluster.runForMs(5_000);

    ReplicaHost replica =
        cluster.node(slow).replicasByLoop().getFirst().host(successor).orElseThrow();
    assertThat(replica.log().endOffset()).isEqualTo(1);
    assertThat(cluster.disk(slow).list(""))
        .filteredOn(it -> it.contains("t-0"))
        .containsExactly("t-0");
  }

  @Test
  void stateOfReplicaDeletedWhileOfflineIsRemoved() {
    PartitionId partition = create(1);
    client.awaitLeader(partition);
    cluster.runForMs(100);
    assertThat(storedState(partition)).isNotEqualTo(ReplicaState.INITIAL);
    cluster.kill(node);
    cluster.runForMs(3_000);
    erase(partition.topic());
    cluster.start(node);
    client.awaitServing();

    assertThat(storedState(partition)).isEqualTo(ReplicaState.INITIAL);
  }

  private ReplicaState storedState(PartitionId partition) {
    return cluster.node(node).replicasByLoop().getFirst().context().states().of(partition);
  }

  @Test
  void queuedFirstWritesKeepTheirOrder() {
    TopicId topic = create(30).topic();
    List<PartitionId> partitions =
        IntStream.range(0, 30).mapToObj(i -> new PartitionId(topic, i)).toList();
    List<NodeId> leaders = partitions.stream().map(client::awaitLeader).toList();
    var responses =
        IntStream.range(0, 60)
            .mapToObj(i -> client.send(leaders.get(i % 30), partitions.get(i % 30), "v" + i / 30))
            .toList();
    responses.forEach(client::awaitResponse);

    assertThat(responses).allMatch(it -> it.get() instanceof AppendOutcome.Committed);
    for (int i = 0; i < 30; i++) {
      assertThat(client.values(leaders.get(i), partitions.get(i))).containsExactly("v0", "v1");
    }
  }
}
