package io.dure.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.SteadyLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests growing a single broker to a three-broker cluster and then decommissioning the first
 * broker, while a producer writes and a group consumes. No record is lost, no client fails, and the
 * voter set changes automatically.
 */
@Timeout(600)
@Tag("soak")
class GrowingClusterIT {
  private static final String TOPIC = "orders";
  private static final String THREE_REPLICA_TOPIC = "invoices";
  private static final String OFFSETS = "__consumer_offsets";
  private static final int PARTITIONS = 6;
  private static final Duration TIMEOUT = Duration.ofSeconds(120);

  /**
   * The longest acceptable pause in writes. Clients retry indefinitely, but a longer pause would
   * count as an outage.
   */
  private static final long LONGEST_GAP_MS = 10_000;

  @TempDir
  @SuppressWarnings("NullAway.Init")
  Path directory;

  @SuppressWarnings("NullAway.Init")
  private ClusterFork cluster;

  @SuppressWarnings("NullAway.Init")
  private Admin admin;

  private final Set<String> read = ConcurrentHashMap.newKeySet();
  private volatile boolean stopped;

  @AfterEach
  void stopCluster() {
    stopped = true;
    if (admin != null) {
      admin.close(Duration.ZERO);
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  private static ConditionFactory await() {
    return Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptions();
  }

  /**
   * Creates a new client for the current brokers, because a client keeps its initial bootstrap
   * addresses.
   */
  private void connect() {
    if (admin != null) {
      admin.close(Duration.ZERO);
    }
    admin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, cluster.bootstrap()));
  }

  private Set<Integer> voters() throws Exception {
    QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get(10, TimeUnit.SECONDS);
    return quorum.voters().stream()
        .map(QuorumInfo.ReplicaState::replicaId)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Returns whether each partition of the topic has its replicas on exactly these brokers, all in
   * sync.
   */
  private boolean hasReplicasOn(String topic, Set<Integer> brokers) throws Exception {
    TopicDescription described =
        admin.describeTopics(List.of(topic)).allTopicNames().get(10, TimeUnit.SECONDS).get(topic);
    return described != null
        && described.partitions().stream()
            .allMatch(
                each -> ids(each.replicas()).equals(brokers) && ids(each.isr()).equals(brokers));
  }

  private static Set<Integer> ids(Collection<Node> nodes) {
    return nodes.stream().map(Node::id).collect(Collectors.toSet());
  }

  /** Starts a thread that consumes and commits as a group member until the test finishes. */
  private Thread readAsGroup() {
    Map<String, Object> config =
        Map.of(
            ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG,
            cluster.bootstrap(),
            ConsumerConfig.GROUP_ID_CONFIG,
            "shipping",
            ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
            "earliest");
    return Thread.ofVirtual()
        .start(() -> {
          try (var consumer =
              new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            while (!stopped) {
              consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
              consumer.commitAsync();
            }
          }
        });
  }

  private void reportAndVerify(String what, SteadyLoad load) {
    System.out.printf(
        "%s: longest time without an acknowledgment %d ms%n", what, load.longestGapMs());
    assertThat(load.errors()).isEmpty();
    assertThat(load.longestGapMs()).isLessThan(LONGEST_GAP_MS);
    load.startWindow();
  }

  @Test
  @Tag("check")
  void clientsContinueWhileClusterGrowsAndFirstBrokerIsDecommissioned() throws Exception {
    cluster = ClusterFork.start(1, directory);
    connect();
    admin
        .createTopics(List.of(new NewTopic(TOPIC, Optional.of(PARTITIONS), Optional.empty())))
        .all()
        .get(30, TimeUnit.SECONDS);
    try (var load = new SteadyLoad(cluster.bootstrap(), TOPIC, PARTITIONS, 5)) {
      Thread reader = readAsGroup();
      load.awaitMore(300);
      await().until(() -> !read.isEmpty() && hasReplicasOn(OFFSETS, Set.of(1)));
      assertThat(voters()).containsExactly(1);
      load.startWindow();

      assertThat(cluster.join(directory)).isEqualTo(2);
      assertThat(voters()).containsExactly(1);
      assertThat(cluster.join(directory)).isEqualTo(3);
      connect();
      await().until(() -> voters().equals(Set.of(1, 2, 3)));
      await()
          .until(() ->
              hasReplicasOn(TOPIC, Set.of(1, 2, 3)) && hasReplicasOn(OFFSETS, Set.of(1, 2, 3)));
      admin
          .createTopics(List.of(new NewTopic(THREE_REPLICA_TOPIC, 2, (short) 3)))
          .all()
          .get(30, TimeUnit.SECONDS);
      load.awaitMore(200);
      reportAndVerify("grew from one broker to three", load);

      DureProcess.Result result =
          DureProcess.run(cluster.bootstrap(), "", "broker", "decommission", "1", "--no-wait");
      assertThat(result.status()).as(result.out() + result.errors()).isZero();
      await()
          .until(() -> hasReplicasOn(TOPIC, Set.of(2, 3)) && hasReplicasOn(OFFSETS, Set.of(2, 3)));
      await().until(() -> hasReplicasOn(THREE_REPLICA_TOPIC, Set.of(2, 3)));
      await().until(() -> voters().size() == 1 && !voters().contains(1));
      reportAndVerify("first broker decommissioned", load);
      assertThat(cluster.broker(1).stop()).isZero();
      await()
          .until(() ->
              ids(admin.describeCluster().nodes().get(10, TimeUnit.SECONDS)).equals(Set.of(2, 3)));
      load.awaitMore(200);
      reportAndVerify("first broker stopped and unregistered", load);

      int another = cluster.join(directory);
      await().until(() -> hasReplicasOn(THREE_REPLICA_TOPIC, Set.of(2, 3, another)));
      reportAndVerify("another broker joined", load);

      load.close();
      assertThat(load.errors()).isEmpty();
      await().until(() -> read.containsAll(load.acknowledged()));
      stopped = true;
      reader.join(TimeUnit.SECONDS.toMillis(30));
      assertThat(reader.isAlive()).isFalse();
    }
  }
}
