package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.settings.JournalSettings;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.DiskCopy;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests brokers that start with an older copy of their data, or without it. */
class OlderDirectoryTest {
  /** The journal would restore the records that the older directory lacks. */
  private static final JournalSettings NO_JOURNAL = new JournalSettings(1 << 20, 1_000, 64 << 10);

  private final SimCluster cluster =
      new SimCluster(5, 3, 1)
          .withTuning(node -> Modified.of(node).with(NodeSettings::journal, NO_JOURNAL).get())
          .startAll();
  private final SimClient client = new SimClient(cluster);

  private void commit(PartitionId partition, int count) {
    for (int i = 0; i < count; i++) {
      client.produceUntilCommitted(partition, "v" + i);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"t-0", "__cluster_metadata-0"})
  void restoredReplicaIsIncompleteEvenWithinOneEpoch(String directory) {
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    commit(partition, 10);
    cluster.runForMs(10_000);
    NodeId node = cluster.voters().getFirst();
    DiskCopy older = cluster.disk(node).copy();
    commit(partition, 10);
    client.createTopic("u", 1, 3);
    cluster.runForMs(3_000);

    cluster.voters().forEach(cluster::kill);
    DiskCopy newest = cluster.disk(node).copy();
    var files = new TreeMap<>(newest.files());
    files.keySet().removeIf(name -> name.startsWith(directory + "/"));
    older
        .files()
        .forEach((name, bytes) -> {
          if (name.startsWith(directory + "/")) {
            files.put(name, bytes);
          }
        });
    cluster.disk(node).restore(new DiskCopy(files, new TreeSet<>(newest.directories())));
    cluster.voters().forEach(cluster::start);

    cluster.runUntil(
        "the replica is marked incomplete",
        10_000,
        () -> !NodeProbe.isComplete(cluster.node(node)));
    cluster.runUntil(
        "the replica is complete", 30_000, () -> NodeProbe.isComplete(cluster.node(node)));
  }

  @Test
  void processesOnEmptyDirectoriesThatCouldNotVoteDoNotOutdateTheRealOnes() {
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    commit(partition, 10);
    List<NodeId> late = cluster.voters().subList(0, 2);
    late.forEach(cluster::kill);
    var volumes = new TreeMap<NodeId, DiskCopy>();
    late.forEach(node -> volumes.put(node, cluster.disk(node).copy()));
    cluster.runForMs(3_000);

    late.forEach(node ->
        cluster.disk(node).restore(new DiskCopy(new TreeMap<>(), new TreeSet<>(List.of("")))));
    late.forEach(cluster::start);
    cluster.runForMs(5_000);
    late.forEach(cluster::kill);
    volumes.forEach((node, volume) -> cluster.disk(node).restore(volume));
    late.forEach(cluster::start);

    cluster.runUntil(
        "all brokers serve",
        10_000,
        () -> cluster.voters().stream().allMatch(node -> cluster.node(node).isServing()));
    commit(partition, 10);
  }

  @Test
  void unmodifiedDirectoryIsCompleteAfterPowerLoss() {
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    commit(partition, 10);
    cluster.runForMs(3_000);
    commit(partition, 10);
    NodeId node = cluster.voters().getFirst();

    cluster.voters().forEach(cluster::powerOff);
    cluster.voters().forEach(cluster::start);

    cluster.runUntil(
        "the partition has a leader",
        10_000,
        () -> {
          assertThat(NodeProbe.isComplete(cluster.node(node))).isTrue();
          return client.leader(partition).isPresent();
        });
  }
}
