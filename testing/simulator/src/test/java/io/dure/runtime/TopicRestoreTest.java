package io.dure.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.ControllerRequestHandler;
import io.dure.config.StorageKeys;
import io.dure.controller.api.Command;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.TopicImage;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests deleted topics on complete simulated nodes. */
class TopicRestoreTest {
  private static final long RESERVE_BYTES = 1 << 20;

  private final SimCluster cluster =
      new SimCluster(1, 3, 1)
          .withTuning(
              it -> Modified.of(it).with(StorageKeys.DISK_RESERVE_BYTES, RESERVE_BYTES).get())
          .startAll();
  private final SimClient client = new SimClient(cluster);

  private final List<String> audited = new ArrayList<>();

  TopicRestoreTest() {
    for (NodeId id : cluster.voters()) {
      Node node = cluster.node(id);
      node.setAudit((cause, changes) -> audited.add(cause + ": " + changes));
      new ControllerRequestHandler(
              (command, done) -> node.command(command, Runnable::run, done), new SimRng(0))
          .registerWith(node.controllerHandlers());
    }
    client.awaitServing();
  }

  private PartitionId create(String name, int replicas, Map<String, Optional<String>> settings) {
    var partition = new PartitionId(client.createTopic(name, 1, replicas, settings), 0);
    client.produceUntilCommitted(partition, name + " record");
    return partition;
  }

  private Command.Deletion delete(PartitionId partition) {
    TopicId topic = partition.topic();
    client.execute(new Command.DeleteTopics(List.of(new Command.TopicRef.ById(topic))));
    Command.Deletion deletion = client.awaitDeletion(topic);
    cluster.runUntil(
        "all nodes know of the deletion",
        1_000,
        () -> cluster.alive().stream().allMatch(it -> it.node().image().topic(topic).isEmpty()));
    return deletion;
  }

  private List<String> deletedNames() {
    return client.controller().image().deletedTopics().stream().map(TopicImage::name).toList();
  }

  @Test
  void deletedTopicIsNotServedAndKeepsItsRecordsBesideItsSuccessor() {
    PartitionId old = create("t", 3, Map.of());
    NodeId leader = client.awaitLeader(old);
    Command.Deletion deletion = delete(old);

    assertThat(client.read(leader, old, 0)).isInstanceOf(ReadOutcome.Rejected.class);
    assertThat(client.produce(leader, old, "late")).isInstanceOf(AppendOutcome.Rejected.class);

    PartitionId successor = create("t", 3, Map.of());
    client.produceUntilCommitted(successor, "second");
    cluster.voters().forEach(cluster::powerOff);
    cluster.startAll();
    client.awaitServing();
    client.execute(new Command.RestoreTopic(deletion, "u"));
    client.produceUntilCommitted(old, "after");

    assertThat(client.values(client.awaitLeader(old), old)).containsExactly("t record", "after");
    client.produceUntilCommitted(successor, "third");
    assertThat(client.values(client.awaitLeader(successor), successor))
        .containsExactly("t record", "second", "third");
  }

  @Test
  void decommissionMovesTheReplicaOfDeletedTopic() {
    PartitionId partition = create("t", 1, Map.of());
    NodeId host = client.awaitLeader(partition);
    Command.Deletion deletion = delete(partition);

    var change =
        new Command.ConfigChange(
            "brokers.decommissioned", Command.Change.SET, Integer.toString(host.value()));
    var target = new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS);
    client.execute(
        new Command.AlterConfigs(
            List.of(new Command.Alteration(target, false, List.of(change))), false));
    cluster.runUntil("the replica has moved", 60_000, () -> !cluster.disk(host).exists("t-0"));
    client.execute(new Command.RestoreTopic(deletion, "t"));
    client.produceUntilCommitted(partition, "after");

    assertThat(client.values(client.awaitLeader(partition), partition))
        .containsExactly("t record", "after");
  }

  @Test
  void deletedTopicIsErasedWhenItsWindowEnds() {
    delete(create("kept", 3, Map.of()));
    delete(create("brief", 3, Map.of("restore.window.ms", Optional.of("3000"))));

    cluster.runForMs(2_500);
    assertThat(deletedNames()).containsExactly("kept", "brief");
    cluster.runForMs(1_500);

    assertThat(deletedNames()).containsExactly("kept");
    assertThat(cluster.voters()).noneMatch(node -> cluster.disk(node).exists("brief-0"));
    assertThat(audited)
        .containsExactly("the restore window has ended: [erased the deleted topic brief]");
  }

  @Test
  void oldestDeletedTopicIsErasedBeforeTheDiskRejectsRecords() {
    PartitionId live = create("live", 3, Map.of());
    PartitionId large = create("large", 3, Map.of());
    client.produceUntilCommitted(large, "x".repeat(500_000));
    delete(large);
    delete(create("newer", 3, Map.of()));
    NodeId node = client.awaitLeader(live);
    SimDisk disk = cluster.disk(node);

    disk.capacity(disk.usedBytes() + 2 * RESERVE_BYTES - 100_000);
    cluster.runForMs(3_000);

    assertThat(deletedNames()).containsExactly("newer");
    assertThat(cluster.node(node).diskIsLow()).isFalse();
    assertThat(audited)
        .containsExactly(
            "the disk of broker %d is nearly full: [erased the deleted topic large]"
                .formatted(node.value()));

    disk.capacity(disk.usedBytes() + RESERVE_BYTES - 100_000);
    cluster.runForMs(1_000);

    assertThat(deletedNames()).isEmpty();
    assertThat(client.controller().image().topic("live")).isPresent();
  }
}
