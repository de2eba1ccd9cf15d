package io.dure.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.junit.jupiter.api.Test;

class ProbeTest {
  private static final Node BROKER = new Node(1, "127.0.0.1", 9092);

  private final Probe probe = new Probe(Map.of(), "orders", "ann", 1_000);

  private static PartitionInfo partition(int index, Node leader, int inSync) {
    Node[] replicas = {BROKER, BROKER, BROKER};
    return new PartitionInfo("orders", index, leader, replicas, Arrays.copyOf(replicas, inSync));
  }

  @Test
  void leastHealthyPartitionIsChosenInAnyOrder() {
    PartitionInfo healthy = partition(0, BROKER, 3);
    PartitionInfo degraded = partition(1, BROKER, 2);
    PartitionInfo alsoDegraded = partition(2, BROKER, 2);
    PartitionInfo leaderless = partition(3, Node.noNode(), 3);

    assertThat(Probe.leastHealthy(List.of(healthy, alsoDegraded, degraded))).isEqualTo(1);
    assertThat(Probe.leastHealthy(List.of(healthy, degraded, leaderless))).isEqualTo(3);
  }

  @Test
  void deniedProducerIdNamesTheMissingTopicAcl() {
    var failure = new ExecutionException(new ClusterAuthorizationException("Denied."));

    assertThat(probe.reason(failure, "--write")).contains("acl add ann --write orders");
  }

  @Test
  void reasonHasNoFinalPeriod() {
    var failure = new ExecutionException(new NotEnoughReplicasException("Too few replicas."));

    assertThat(probe.reason(failure, "--write")).isEqualTo("Too few replicas");
  }
}
