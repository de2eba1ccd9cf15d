package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Clock;
import io.dure.base.NodeId;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import org.junit.jupiter.api.Test;

/** Tests the metadata that the last surviving broker of three returns to clients. */
class IsolatedBrokerTest {
  private static final Clock CLOCK =
      new Clock() {
        @Override
        public long nowMs() {
          return 0;
        }

        @Override
        public long wallMs() {
          return 0;
        }
      };

  @Test
  void deadControllerIsNoLongerReported() {
    for (int survivor = 1; survivor <= 3; survivor++) {
      SimCluster cluster = new SimCluster(70 + survivor, 3, 1).startAll();
      var client = new SimClient(cluster);
      client.awaitServing();
      client.controller();
      NodeId last = new NodeId(survivor);
      var seen = new NodeCluster(last, cluster.node(last), CLOCK, BrokerParts.SINGLE_LISTENER);
      assertThat(seen.controller()).isPresent();

      cluster.voters().stream().filter(node -> !node.equals(last)).forEach(cluster::kill);
      cluster.runForMs(5_000);

      assertThat(seen.controller()).as("controller reported by broker %d", survivor).isEmpty();
    }
  }
}
