package io.dure.runtime.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.Node;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Tests that the metadata log is not reset until a durable snapshot covers the records that the
 * reset drops.
 */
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

  private SimNode node(Predicate<SimNode> condition) {
    return cluster.alive().stream().filter(condition).findFirst().orElseThrow();
  }

  private boolean hasDurableSnapshot(SimNode node) {
    return cluster.disk(node.id()).durableFiles(PartitionDirectories.METADATA).keySet().stream()
        .anyMatch(name -> name.endsWith(".checkpoint"));
  }
}
