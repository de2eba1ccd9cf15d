package io.dure.runtime.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.runtime.Node;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetadataStatusTest {
  @Test
  void followerDoesNotReportLeaderThatResignedButIsStillReachable() {
    SimCluster cluster = new SimCluster(1, 5, 1).startAll();
    var client = new SimClient(cluster);
    client.awaitServing();
    cluster.runForMs(1_000);
    NodeId leader = client.controller().metadata().leader().orElseThrow();
    List<NodeId> followers = cluster.voters().stream().filter(id -> !id.equals(leader)).toList();
    Node survivor = cluster.node(followers.getFirst());
    assertThat(survivor.metadata().leader()).contains(leader);

    followers.stream().skip(1).forEach(cluster::kill);
    cluster.runForMs(5_000);

    assertThat(survivor.peers().reachable(leader)).isTrue();
    assertThat(survivor.metadata().leader()).isEmpty();
    assertThat(survivor.silentPeers()).isEmpty();
  }
}
