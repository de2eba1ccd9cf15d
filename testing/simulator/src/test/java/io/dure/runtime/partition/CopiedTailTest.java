package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.partition.append.MirrorAppends;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import org.junit.jupiter.api.Test;

/** Tests what a replica reports about its log to a mirror. */
class CopiedTailTest {
  /** The mirror would otherwise treat the remote records before the reset as compacted. */
  @Test
  void logThatWasResetIsNotReportedAsCompacted() {
    SimCluster cluster = new SimCluster(1, 1, 1).startAll();
    var client = new SimClient(cluster);
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 1), 0);
    NodeId leader = client.awaitLeader(partition);
    var replicas = cluster.node(leader).replicasByLoop().getFirst();
    ReplicaHost host = replicas.host(partition).orElseThrow();

    host.log().resetTo(100);

    assertThat(host.log().purgeGuard().compactedEnd()).isEqualTo(100);
    assertThat(new MirrorAppends(host, replicas.producerAdmission()).tail().compactedEnd())
        .isZero();
  }
}
