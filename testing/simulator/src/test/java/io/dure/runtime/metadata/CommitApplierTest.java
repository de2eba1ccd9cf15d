package io.dure.runtime.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.Command;
import io.dure.metadata.ClusterImage;
import io.dure.quorum.QuorumSettings;
import io.dure.replication.ReplicaMessage;
import io.dure.replication.ReplicaSettings;
import io.dure.runtime.Node;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Restarts a cluster whose metadata log takes many steps to apply. */
class CommitApplierTest {
  private static final int RECORDS = 600;

  private final SimCluster cluster =
      new SimCluster(1, 3, 1)
          .withTimeouts(
              new SimNode.Timeouts(
                  QuorumSettings.DEFAULT,
                  ReplicaSettings.DEFAULT,
                  SimNode.Timeouts.SHORT.controller()));
  private final SimClient client = new SimClient(cluster);
  private final ClusterImage before;

  CommitApplierTest() {
    cluster.startAll();
    client.awaitServing();
    for (int i = 0; i < RECORDS; i++) {
      client.execute(new Command.AllocateProducerIds());
    }
    before = client.controller().image();
    cluster.voters().forEach(cluster::kill);
    cluster.startAll();
  }

  @Test
  void longLogIsAppliedInBoundedStepsBeforeTheControllerStarts() {
    List<Long> ends = new ArrayList<>(List.of(0L));
    cluster.node(NodeId.of(1)).onImage(image -> ends.add(image.endOffset()));

    client.awaitServing();

    assertThat(client.controller().image().nextProducerId()).isEqualTo(before.nextProducerId());
    for (int i = 1; i < ends.size(); i++) {
      assertThat(ends.get(i) - ends.get(i - 1)).isLessThan(RECORDS / 10);
    }
  }

  @Test
  void commitDoesNotApplyTheLaterRecordsOfTheLog() {
    client.awaitServing();
    Node controller = client.controller();
    long firstEnd = controller.image().endOffset() + 1;
    var hasReplicated = new AtomicBoolean();
    cluster.dropMessages(message -> {
      if (message instanceof PeerMessage.Replication(var _, ReplicaMessage.Append append)) {
        hasReplicated.compareAndSet(false, append.records().end() == firstEnd);
        return append.records().end() > firstEnd;
      }
      return false;
    });

    controller.command(new Command.AllocateProducerIds(), Runnable::run, _ -> {});
    cluster.runUntil("a follower receives the first record", 1_000, hasReplicated::get);
    controller.command(new Command.AllocateProducerIds(), Runnable::run, _ -> {});
    cluster.runForMs(100);

    assertThat(controller.image().endOffset()).isEqualTo(firstEnd);
  }

  @Test
  void leaderThatResignsWhileApplyingDoesNotStartTheController() {
    cluster.runUntil(
        "the leader applies records",
        5_000,
        () -> cluster.alive().stream().anyMatch(sim -> sim.node().image().endOffset() > 0));
    SimNode leader =
        cluster.alive().stream()
            .filter(sim -> sim.node().image().endOffset() > 0)
            .findFirst()
            .orElseThrow();
    Node node = leader.node();
    assertThat(node.metadata().leader()).contains(leader.id());
    cluster.voters().stream()
        .filter(other -> !other.equals(leader.id()))
        .forEach(other -> cluster.disconnect(leader.id(), other));
    NodeId other = NodeId.of(leader.id().value() % 3 + 1);
    var newer = new ReplicaMessage.CommitAdvanced(100, 0);

    leader
        .loop()
        .execute(() ->
            node.onPeerMessage(other, new PeerMessage.Replication(PartitionId.METADATA, newer)));
    cluster.runForMs(200);

    assertThat(node.image().endOffset()).isGreaterThanOrEqualTo(before.endOffset());
    assertThat(node.metadata().controllerHere()).isFalse();
    assertThat(leader.fatal()).isEmpty();
  }
}
