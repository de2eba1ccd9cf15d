package io.dure.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.AcknowledgedRecords;
import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.DureProcess;
import io.dure.test.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests clusters that are configured with Kafka's {@code controller.quorum.voters}, all on one
 * host.
 */
@Timeout(300)
@Tag("soak")
class VoterListIT {
  private static final String TOPIC = "orders";
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @TempDir Path directory;
  private final List<Integer> brokerPorts = FreePorts.next(7);
  private final List<Integer> voterPorts = FreePorts.next(4);
  private final Map<Integer, BrokerFork> nodes = new TreeMap<>();

  @AfterEach
  void kill() throws InterruptedException {
    for (BrokerFork node : nodes.values()) {
      node.kill();
    }
  }

  @Test
  void votersFormOneClusterAndVoterWithEmptyDirectoryRejoins() throws Exception {
    List.of(3, 1, 2).forEach(node -> start(node, "broker,controller", 3));
    awaitBrokers(1, 2, 3);

    try (var records = new AcknowledgedRecords(address(1), Map.of())) {
      createTopic(1);
      records.write(TOPIC, 100);
      String cluster = clusterId(2);
      restartEmpty(2);

      assertThat(clusterId(2)).isEqualTo(cluster);
      records.assertEachIsReadOnce();
    }
  }

  @Test
  void onlyVoterWithAnEmptyDirectoryRejoinsItsBrokers() throws Exception {
    List.of(2, 3).forEach(node -> start(node, "broker", 1));
    start(1, "broker,controller", 1);
    awaitBrokers(1, 2, 3);
    try (Admin admin = admin(2)) {
      Awaitility.await()
          .atMost(TIMEOUT)
          .until(() -> admin.describeMetadataQuorum().quorumInfo().get().voters().size() == 3);
    }
    String cluster = clusterId(1);

    restartEmpty(1);

    assertThat(clusterId(1)).isEqualTo(cluster);
  }

  @Test
  void controllerOnlyNodesHostNoReplicasAndAreHiddenFromClients() throws Exception {
    List.of(4, 5, 6).forEach(node -> start(node, "broker", 3));
    List.of(1, 2, 3).forEach(node -> start(node, "controller", 3));
    awaitBrokers(4, 5, 6);

    createTopic(4);
    try (Admin admin = admin(4);
        var records = new AcknowledgedRecords(address(5), Map.of())) {
      records.write(TOPIC, 100);
      records.assertEachIsReadOnce();
      assertThat(DureProcess.run(address(4), "", "doctor").out())
          .doesNotContain("no controller", "without a controller");
      assertThat(admin.describeCluster().controller().get().id()).isIn(4, 5, 6);
      assertThat(admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC).partitions())
          .allSatisfy(partition ->
              assertThat(partition.replicas()).map(Node::id).containsExactlyInAnyOrder(4, 5, 6));
    }
  }

  @Test
  void votersWithDifferentPasswordsExitWithError() throws Exception {
    for (int node = 1; node <= 2; node++) {
      start(
          node,
          "broker,controller",
          2,
          "listener.security.protocol.map=INTERNAL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
          "sasl.enabled.mechanisms=PLAIN",
          "listener.name.internal.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=\"broker\" password=\"secret%d\";"
              .formatted(node));
    }

    for (BrokerFork node : nodes.values()) {
      assertThat(node.awaitExit()).isEqualTo(1);
      assertThat(node.logTail())
          .contains("dure: cannot connect to the broker at", "same username and password");
    }
  }

  private void start(int node, String roles, int voters, String... more) {
    List<String> listeners = new ArrayList<>();
    if (roles.contains("broker")) {
      listeners.add("INTERNAL://" + address(node));
    }
    if (roles.contains("controller")) {
      listeners.add("CONTROLLER://127.0.0.1:" + voterPorts.get(node));
    }
    List<String> settings =
        new ArrayList<>(
            List.of(
                "process.roles=" + roles,
                "listeners=" + String.join(",", listeners),
                "listener.security.protocol.map=INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name=INTERNAL",
                "controller.listener.names=CONTROLLER",
                "controller.quorum.voters="
                    + IntStream.rangeClosed(1, voters)
                        .mapToObj(id -> id + "@127.0.0.1:" + voterPorts.get(id))
                        .collect(Collectors.joining(","))));
    settings.addAll(List.of(more));
    List<String> arguments = new ArrayList<>();
    settings.forEach(setting -> arguments.addAll(List.of("-c", setting)));
    nodes.put(node, BrokerFork.start(node, brokerPorts.get(node), directory, arguments));
  }

  private void restartEmpty(int node) throws Exception {
    nodes.get(node).kill();
    Files.move(directory.resolve("node" + node), directory.resolve("lost" + node));
    nodes.get(node).restart();
    nodes.get(node).awaitReady();
  }

  private void awaitBrokers(Integer... ids) {
    nodes.values().forEach(BrokerFork::awaitReady);
    try (Admin admin = admin(ids[0])) {
      Awaitility.await()
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(admin.describeCluster().nodes().get())
                  .map(Node::id)
                  .containsExactlyInAnyOrder(ids));
    }
  }

  private void createTopic(int node) throws Exception {
    try (Admin admin = admin(node)) {
      admin
          .createTopics(List.of(new NewTopic(TOPIC, Optional.of(6), Optional.empty())))
          .all()
          .get(60, TimeUnit.SECONDS);
    }
  }

  private String clusterId(int node) throws Exception {
    return Files.readAllLines(directory.resolve("node" + node).resolve("meta.properties")).stream()
        .filter(line -> line.matches("cluster.id=.+"))
        .findFirst()
        .orElseThrow();
  }

  private Admin admin(int node) {
    return Admin.create(Map.of("bootstrap.servers", address(node), "enable.metrics.push", false));
  }

  private String address(int node) {
    return "127.0.0.1:" + brokerPorts.get(node);
  }
}
