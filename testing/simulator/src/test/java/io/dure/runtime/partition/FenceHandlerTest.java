package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that late requests from a replaced controller do not start an election, which it could not
 * finish.
 */
class FenceHandlerTest {
  private final SimCluster cluster = new SimCluster(1, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);

  @Test
  void lateFenceOfReplacedControllerIsIgnored() {
    client.awaitServing();
    PartitionId partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.produceUntilCommitted(partition, "a");
    NodeId leader = client.awaitLeader(partition);
    int epoch = client.controller().image().partition(partition).orElseThrow().epoch();
    int controllerEpoch = client.controller().metadataHost().ledEpoch();

    fence(leader, controllerEpoch + 1, partition, epoch); // the probe of a new controller
    fence(leader, controllerEpoch, partition, epoch + 1);
    assertThat(client.leader(partition)).contains(leader);

    fence(leader, controllerEpoch + 1, partition, epoch + 1);
    assertThat(client.leader(partition)).isEmpty();
  }

  private void fence(NodeId to, int controllerEpoch, PartitionId partition, int epoch) {
    NodeId from = cluster.voters().stream().filter(id -> !id.equals(to)).findFirst().orElseThrow();
    var fence =
        new PeerMessage.Fence(
            controllerEpoch, List.of(new PeerMessage.FenceOf(partition, epoch, false)));
    SimNode node = cluster.sim(to);
    node.loop().execute(() -> node.node().onPeerMessage(from, fence));
    cluster.runForMs(50);
  }
}
