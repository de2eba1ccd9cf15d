package io.dure.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests how a broker reports its current process to the controller. */
class BrokerLifecycleTest {
  private final SimCluster cluster = new SimCluster(1, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);

  /** A voter responds to the metadata leader all the time, which normally replaces heartbeats. */
  @Test
  void brokerFencedByLateHeartbeatOfPreviousProcessIsUnfencedWithinASecond() {
    client.awaitServing();
    cluster.runForMs(1_000);
    SimNode controller =
        cluster.alive().stream()
            .filter(node -> node.node().metadata().controllerHere())
            .findFirst()
            .orElseThrow();
    NodeId broker =
        cluster.voters().stream()
            .filter(node -> !node.equals(controller.id()))
            .findFirst()
            .orElseThrow();
    UUID previous = cluster.node(broker).directoryHistory().processes().getLast();
    cluster.kill(broker);
    cluster.start(broker);
    client.awaitServing();
    cluster.runForMs(1_000);

    // Twice, because the periodic heartbeat could correct one of them by coincidence.
    for (int i = 0; i < 2; i++) {
      controller
          .node()
          .onPeerMessage(
              broker, new PeerMessage.Heartbeat(previous, false, Optional.empty(), false));
      cluster.runUntil("the broker is fenced", 1_000, () -> !cluster.node(broker).isServing());

      long fencedMs =
          cluster.runUntil("the broker is unfenced", 10_000, cluster.node(broker)::isServing);

      assertThat(fencedMs).isLessThan(1_000);
    }
  }
}
