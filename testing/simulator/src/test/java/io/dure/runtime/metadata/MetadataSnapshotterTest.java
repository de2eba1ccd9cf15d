package io.dure.runtime.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.format.ImageSnapshot;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.Node;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when snapshots are taken and installed. */
class MetadataSnapshotterTest {
  private final SimCluster cluster = new SimCluster(1, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);

  @Test
  void resetCoveredOnlyByTheImageInMemoryTakesASnapshot() {
    client.awaitServing();
    client.createTopic("t", 1, 3);
    cluster.runForMs(1_000);
    Node controller = client.controller();
    SimNode leader = node(sim -> sim.node() == controller);
    SimNode follower = node(sim -> sim.node() != controller);
    assertThat(hasDurableSnapshot(follower)).isFalse();
    var reset = new ReplicaMessage.ResetLog(0, follower.node().image().endOffset());
    var message = new PeerMessage.Replication(PartitionId.METADATA, reset);

    follower.loop().execute(() -> follower.node().onPeerMessage(leader.id(), message));

    cluster.runUntil("the snapshot is durable", 1_000, () -> hasDurableSnapshot(follower));
  }

  @ParameterizedTest
  @Tag("slow")
  @CsvSource({"0, 500", "20000, 500", "20001, 1000", "200000, 5000"})
  void intervalGrowsWithThePartitions(int partitions, long interval) {
    var topic = new TopicId(new UUID(1, 1));
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new MetadataRecord.TopicCreated(topic, "t", false));
    for (int i = 0; i < partitions; i++) {
      records.add(
          new MetadataRecord.PartitionCreated(new PartitionId(topic, i), List.of(NodeId.of(1))));
    }
    ClusterImage image = ClusterImage.EMPTY.apply(records, 1_000_000);

    assertThat(MetadataSnapshotter.isDue(image, 1_000_000 - interval + 1, 500)).isFalse();
    assertThat(MetadataSnapshotter.isDue(image, 1_000_000 - interval, 500)).isTrue();
  }

  @Test
  void corruptSnapshotIsNotStoredAndTheNextOneIsInstalled() {
    client.awaitServing();
    Node controller = client.controller();
    SimNode leader = node(sim -> sim.node() == controller);
    SimNode follower = node(sim -> sim.node() != controller);
    cluster.disconnect(leader.id(), follower.id());
    client.createTopic("t", 1, 1);
    ClusterImage image = controller.image();
    byte[] corrupt = ImageSnapshot.write(image);
    corrupt[corrupt.length / 2] ^= 1;

    deliver(leader, follower, image.endOffset(), corrupt);
    assertThat(hasDurableSnapshot(follower)).isFalse();

    deliver(leader, follower, image.endOffset(), ImageSnapshot.write(image));
    assertThat(hasDurableSnapshot(follower)).isTrue();
    assertThat(follower.node().image()).isEqualTo(image);
  }

  private void deliver(SimNode from, SimNode to, long end, byte[] snapshot) {
    var message =
        new PeerMessage.Snapshot(0, end, 0, snapshot.length, 0, ByteBuffer.wrap(snapshot));
    to.loop().execute(() -> to.node().onPeerMessage(from.id(), message));
    cluster.runForMs(50);
  }

  private SimNode node(Predicate<SimNode> condition) {
    return cluster.alive().stream().filter(condition).findFirst().orElseThrow();
  }

  private boolean hasDurableSnapshot(SimNode node) {
    return cluster.disk(node.id()).durableFiles(PartitionDirectories.METADATA).keySet().stream()
        .anyMatch(name -> name.endsWith(".checkpoint"));
  }
}
