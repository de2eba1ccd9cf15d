package io.dure.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.SteadyLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that replicas and leaders stay balanced without manual reassignment while brokers join,
 * leave and fail under load.
 */
@Tag("soak")
class BalancingIT {
  private static final String TOPIC = "orders";
  private static final int PARTITIONS = 60;
  private static final Duration TIMEOUT = Duration.ofSeconds(120);
  private static final String GRACE = "balance.grace.ms=20000";

  @TempDir
  @SuppressWarnings("NullAway.Init")
  Path directory;

  @SuppressWarnings("NullAway.Init")
  private ClusterFork cluster;

  @SuppressWarnings("NullAway.Init")
  private Admin admin;

  private void start(int brokers) throws Exception {
    cluster = ClusterFork.start(brokers, directory, GRACE);
    admin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, cluster.bootstrap()));
    admin
        .createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3)))
        .all()
        .get(60, TimeUnit.SECONDS);
  }

  @AfterEach
  void stopCluster() {
    admin.close(Duration.ZERO);
    cluster.close();
  }

  private List<TopicPartitionInfo> partitions() throws Exception {
    return partitions(TOPIC);
  }

  private List<TopicPartitionInfo> partitions(String topic) throws Exception {
    Map<String, TopicDescription> described =
        admin.describeTopics(List.of(topic)).allTopicNames().get(20, TimeUnit.SECONDS);
    return described.get(topic).partitions();
  }

  /** Returns the partitions that each broker hosts, including replicas that are being added. */
  private Map<Integer, Set<Integer>> replicasByBroker() throws Exception {
    Map<Integer, Set<Integer>> replicasByBroker = new HashMap<>();
    for (TopicPartitionInfo partition : partitions()) {
      for (Node node : partition.replicas()) {
        replicasByBroker
            .computeIfAbsent(node.id(), _ -> new HashSet<>())
            .add(partition.partition());
      }
    }
    return replicasByBroker;
  }

  private boolean isBalanced(List<Integer> brokers) throws Exception {
    if (!admin.listPartitionReassignments().reassignments().get(5, TimeUnit.SECONDS).isEmpty()) {
      return false;
    }
    int[] replicasByBroker = new int[100];
    int[] leads = new int[100];
    for (TopicPartitionInfo partition : partitions()) {
      if (partition.isr().size() != 3 || partition.leader() == null) {
        return false;
      }
      leads[partition.leader().id()]++;
      partition.replicas().forEach(node -> replicasByBroker[node.id()]++);
    }
    int all = brokers.stream().mapToInt(id -> replicasByBroker[id]).sum();
    var copyRange = brokers.stream().mapToInt(id -> replicasByBroker[id]).summaryStatistics();
    var leadRange = brokers.stream().mapToInt(id -> leads[id]).summaryStatistics();
    return all == 3 * PARTITIONS
        && copyRange.getMax() - copyRange.getMin() <= 1
        && leadRange.getMax() - leadRange.getMin() <= 1;
  }

  /**
   * Waits until replicas and leaders are balanced, and returns the number of replicas that were
   * moved.
   */
  private int awaitBalanced(List<Integer> brokers) throws Exception {
    Set<String> made = new HashSet<>();
    Map<Integer, Set<Integer>> before = replicasByBroker();
    Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(100))
        .ignoreExceptions()
        .until(() -> {
          admin
              .listPartitionReassignments()
              .reassignments()
              .get(5, TimeUnit.SECONDS)
              .forEach((partition, moving) ->
                  moving
                      .addingReplicas()
                      .forEach(node -> made.add(partition.partition() + " to " + node)));
          return isBalanced(brokers);
        });
    replicasByBroker()
        .forEach((node, there) ->
            there.stream()
                .filter(partition -> !before.getOrDefault(node, Set.of()).contains(partition))
                .forEach(partition -> made.add(partition + " to " + node)));
    return made.size();
  }

  private void decommission(int broker) throws Exception {
    var op =
        new AlterConfigOp(
            new ConfigEntry("brokers.decommissioned", Integer.toString(broker)),
            AlterConfigOp.OpType.APPEND);
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(op)))
        .all()
        .get(20, TimeUnit.SECONDS);
  }

  /**
   * Causes two leader changes before the measurement. A client is slowest at its first leader
   * change, so this warm-up keeps client overhead out of the results.
   */
  private void warmUp() throws Exception {
    String topic = "rehearsal";
    var erasedAtOnce = new NewTopic(topic, 6, (short) 3).configs(Map.of("restore.window.ms", "0"));
    admin.createTopics(List.of(erasedAtOnce)).all().get(60, TimeUnit.SECONDS);
    try (var load = new SteadyLoad(cluster.bootstrap(), topic, 6, 2)) {
      for (int turn = 0; turn < 2; turn++) {
        load.awaitMore(1_000);
        Map<TopicPartition, Optional<NewPartitionReassignment>> turned = new HashMap<>();
        for (TopicPartitionInfo partition : partitions(topic)) {
          List<Integer> replicas = partition.replicas().stream().map(Node::id).toList();
          turned.put(
              new TopicPartition(topic, partition.partition()),
              Optional.of(new NewPartitionReassignment(replicas.reversed())));
        }
        admin.alterPartitionReassignments(turned).all().get(20, TimeUnit.SECONDS);
      }
      load.awaitMore(1_000);
    }
    admin.deleteTopics(List.of(topic)).all().get(20, TimeUnit.SECONDS);
  }

  /** Returns whether these brokers lead all partitions, with balanced leader counts. */
  private boolean areLeadersBalanced(List<Integer> brokers) throws Exception {
    int[] leads = new int[100];
    for (TopicPartitionInfo partition : partitions()) {
      if (partition.leader() == null || !brokers.contains(partition.leader().id())) {
        return false;
      }
      leads[partition.leader().id()]++;
    }
    var range = brokers.stream().mapToInt(id -> leads[id]).summaryStatistics();
    return range.getMax() - range.getMin() <= 1;
  }

  private void awaitLeaders(String what, Duration atMost, List<Integer> brokers) {
    long startNs = System.nanoTime();
    Awaitility.await(what)
        .atMost(atMost)
        .pollInterval(Duration.ofMillis(100))
        .ignoreExceptions()
        .until(() -> areLeadersBalanced(brokers));
    System.out.println(what + " after " + (System.nanoTime() - startNs) / 1_000_000 + " ms");
  }

  @Test
  void leadersStayBalancedWhileBrokerIsOffline() throws Exception {
    start(3);
    try (var load = new SteadyLoad(cluster.bootstrap(), TOPIC, PARTITIONS, 2)) {
      load.awaitMore(2_000);
      for (int away : List.of(1, 2, 3)) {
        awaitLeaders("leaders balanced across three brokers", TIMEOUT, List.of(1, 2, 3));
        cluster.broker(away).kill();
        List<Integer> left = IntStream.of(1, 2, 3).filter(b -> b != away).boxed().toList();
        awaitLeaders("leaders balanced without broker " + away, Duration.ofSeconds(10), left);
        cluster.broker(away).restart();
        cluster.broker(away).awaitReady();
      }
      awaitLeaders("leaders rebalanced across three brokers", TIMEOUT, List.of(1, 2, 3));
      load.awaitMore(500);
      load.close();
      assertThat(load.errors()).isEmpty();
    }
  }

  @Test
  void clusterStaysBalancedWhenBrokersJoinAndLeaveUnderLoad() throws Exception {
    start(3);
    warmUp();
    try (var load = new SteadyLoad(cluster.bootstrap(), TOPIC, PARTITIONS, 2)) {
      load.awaitMore(4_000);
      load.startWindow();
      load.awaitMore(2_000);
      long quietMs = load.percentileMs(99);

      load.startWindow();
      int fourth = cluster.join(directory, GRACE);
      int made = awaitBalanced(List.of(1, 2, 3, 4));
      reportAndVerify("3 to 4 brokers", made, 45, load, quietMs);
      load.startWindow();
      int fifth = cluster.join(directory, GRACE);
      made = awaitBalanced(List.of(1, 2, 3, 4, 5));
      reportAndVerify("4 to 5 brokers", made, 36, load, quietMs);
      load.startWindow();
      decommission(fourth);
      decommission(fifth);
      made = awaitBalanced(List.of(1, 2, 3));
      reportAndVerify("5 to 3 brokers", made, 72, load, quietMs);

      assertThat(cluster.broker(fourth).stop()).isZero();
      assertThat(cluster.broker(fifth).stop()).isZero();
      load.awaitMore(500);
      load.close();
      assertThat(load.errors()).isEmpty();
      assertAllReadOnce(load.acknowledged());
    }
  }

  private static void reportAndVerify(
      String what, int made, int least, SteadyLoad load, long quietMs) {
    System.out.printf(
        "%s: %d replicas moved (minimum %d); p99 %d ms (baseline %d ms); longest gap %d ms%n",
        what, made, least, load.percentileMs(99), quietMs, load.longestGapMs());
    assertThat(made).isLessThanOrEqualTo(least + least / 5);
    assertThat(load.errors()).isEmpty();
  }

  @Test
  void replicasOfPermanentlyLostBrokerAreRecreated() throws Exception {
    start(4);
    try (var load = new SteadyLoad(cluster.bootstrap(), TOPIC, PARTITIONS, 5)) {
      load.awaitMore(500);
      cluster.broker(4).kill();
      int made = awaitBalanced(List.of(1, 2, 3));

      assertThat(made).isLessThanOrEqualTo(54);
      load.awaitMore(200);
      load.close();
      assertThat(load.errors()).isEmpty();
      assertAllReadOnce(load.acknowledged());
    }
  }

  @Test
  void rollingRestartPausesWritesForLessThanOneSecond() throws Exception {
    start(3);
    try (var load = new SteadyLoad(cluster.bootstrap(), TOPIC, PARTITIONS, 2)) {
      load.awaitMore(2_000);
      for (int node = 1; node <= 3; node++) {
        load.startWindow();
        assertThat(cluster.broker(node).stop()).isZero();
        long stoppingMs = load.longestGapMs();
        cluster.broker(node).restart();
        cluster.broker(node).awaitReady();
        Awaitility.await()
            .atMost(TIMEOUT)
            .ignoreExceptions()
            .until(() -> isBalanced(List.of(1, 2, 3)));
        System.out.printf(
            "broker %d restarted: longest gap %d ms during shutdown, %d ms overall; p99 %d"
                + " ms, max %d ms%n",
            node, stoppingMs, load.longestGapMs(), load.percentileMs(99), load.percentileMs(100));
        assertThat(load.longestGapMs()).isLessThan(1_000);
      }
      load.close();
      assertThat(load.errors()).isEmpty();
      assertAllReadOnce(load.acknowledged());
    }
  }

  private void assertAllReadOnce(List<String> acknowledged) {
    Map<String, Object> config =
        Map.of(
            ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG,
            cluster.bootstrap(),
            ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
            "earliest");
    Set<String> read = new HashSet<>();
    List<String> twice = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      List<TopicPartition> all =
          IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(TOPIC, i)).toList();
      consumer.assign(all);
      Map<TopicPartition, Long> ends = consumer.endOffsets(all, TIMEOUT);
      long until = System.nanoTime() + TIMEOUT.toNanos();
      while (all.stream().anyMatch(each -> consumer.position(each, TIMEOUT) < ends.get(each))
          && System.nanoTime() < until) {
        consumer
            .poll(Duration.ofMillis(200))
            .forEach(record -> {
              if (!read.add(record.value())) {
                twice.add(record.value());
              }
            });
      }
    }
    // AssertJ's containsAll takes quadratic time, which is minutes for this many records.
    assertThat(acknowledged.stream().filter(value -> !read.contains(value))).isEmpty();
    assertThat(twice).isEmpty();
  }
}
