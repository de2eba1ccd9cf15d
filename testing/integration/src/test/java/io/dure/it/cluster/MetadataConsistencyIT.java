package io.dure.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.RawConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a Metadata response lists every leader and controller that it names. */
class MetadataConsistencyIT {
  @TempDir Path directory;

  @Test
  void responsesStayConsistentWhileBrokersFreeze() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(3, directory);
        Admin admin = cluster.admin()) {
      admin.createTopics(List.of(new NewTopic("orders", 30, (short) 3))).all().get();
      int controller = admin.describeMetadataQuorum().quorumInfo().get().leaderId();

      freezeWhilePolling(cluster, controller % 3 + 1);
      freezeWhilePolling(cluster, controller);
    }
  }

  private static void freezeWhilePolling(ClusterFork cluster, int frozen) throws IOException {
    try (var one = new RawConnection(cluster.port(frozen % 3 + 1));
        var other = new RawConnection(cluster.port((frozen + 1) % 3 + 1))) {
      pollUntilLedBy(3, one, other);
      cluster.broker(frozen).freeze();
      pollUntilLedBy(2, one, other);
      cluster.broker(frozen).resume();
      pollUntilLedBy(3, one, other);
    }
  }

  /** Polls until both responses have this many brokers, and a leader for each partition. */
  private static void pollUntilLedBy(int brokers, RawConnection one, RawConnection other) {
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .atMost(Duration.ofSeconds(90))
        .until(
            () -> List.of(checkedMetadata(one), checkedMetadata(other)),
            both ->
                both.stream()
                    .allMatch(it ->
                        it.brokers().size() == brokers
                            && !leaders(it).isEmpty()
                            && !leaders(it).contains(-1)));
  }

  private static MetadataResponseData checkedMetadata(RawConnection broker) throws IOException {
    MetadataResponseData response =
        broker.sendAndReceive(ApiKeys.METADATA, 12, new MetadataRequestData().setTopics(null));
    Set<Integer> allowed = new HashSet<>(Set.of(-1));
    response.brokers().forEach(it -> allowed.add(it.nodeId()));
    assertThat(allowed)
        .as("%s", response)
        .contains(response.controllerId())
        .containsAll(leaders(response));
    return response;
  }

  private static List<Integer> leaders(MetadataResponseData response) {
    return response.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .map(MetadataResponsePartition::leaderId)
        .toList();
  }
}
