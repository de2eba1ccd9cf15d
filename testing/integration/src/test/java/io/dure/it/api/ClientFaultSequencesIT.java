package io.dure.it.api;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ReplicaFiles;
import io.dure.test.BrokerLinks;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests fault sequences without disk corruption, using broker processes and unmodified Java
 * clients.
 */
@Timeout(420)
@Tag("soak")
class ClientFaultSequencesIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  /** Five brokers whose links can be interrupted, shared by the tests. */
  @Nested
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  class FiveBrokers {
    private static final List<Integer> NODES = List.of(1, 2, 3, 4, 5);
    private static final int PARTITIONS = 12;

    private final List<BrokerFork> brokers = new ArrayList<>();
    private Path directory;
    private BrokerLinks links;
    private Admin admin;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
      this.directory = directory;
      List<Integer> ports = FreePorts.next(NODES.size());
      links = new BrokerLinks(ports);
      for (int node : NODES) {
        List<String> arguments =
            List.of("--cluster", addresses(links, NODES), "--advertise", links.address(node));
        brokers.add(BrokerFork.start(node, ports.get(node - 1), directory, arguments));
      }
      brokers.forEach(BrokerFork::awaitReady);
      admin = Admin.create(client(addresses(links, NODES), Map.of()));
    }

    @AfterEach
    void restoreLinks() {
      links.mend();
      until("all brokers are live", () -> admin.describeCluster().nodes().get().size() == 5);
    }

    @AfterAll
    void stop() throws Exception {
      for (BrokerFork broker : brokers) {
        broker.kill();
      }
      admin.close(Duration.ZERO);
      links.close();
    }

    private int controller() throws Exception {
      return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    }

    private void partitionLink(int one, int other) {
      links.hold(one, other);
      links.hold(other, one);
    }

    @Test
    void brokerWithStaleMetadataDoesNotReportTruncationToConsumer() throws Exception {
      int controller = controller();
      List<Integer> replicas = new ArrayList<>(NODES);
      replicas.sort(Comparator.comparing(node -> node == controller));
      int leader = replicas.get(0);
      create(admin, "stale", replicas);
      write(addresses(links, NODES), "stale", 0, 10);

      NODES.forEach(node -> partitionLink(leader, node));
      links.hold(BrokerLinks.CLIENT, leader);
      write(links.address(controller), "stale", 10, 20);

      var partition = new TopicPartition("stale", 0);
      int nextEpoch;
      try (var consumer = consumerAt(controller)) {
        consumer.assign(List.of(partition));
        consumer.seek(partition, 19);
        var records = consumer.poll(TIMEOUT).records(partition);
        nextEpoch = records.getFirst().leaderEpoch().orElseThrow();
      }

      NODES.forEach(node -> links.hold(BrokerLinks.CLIENT, node));
      links.release(BrokerLinks.CLIENT, leader);
      try (var consumer = consumerAt(leader)) {
        consumer.assign(List.of(partition));
        consumer.seek(partition, new OffsetAndMetadata(20, Optional.of(nextEpoch), ""));
        List<String> read = new ArrayList<>();
        Runnable poll =
            () -> consumer.poll(Duration.ofMillis(100)).forEach(r -> read.add(r.value()));
        pollUntil(
            "the consumer uses the old leader",
            poll,
            () -> consumer.partitionsFor("stale").getFirst().leader().id() == leader);
        for (int i = 0; i < 30; i++) {
          poll.run(); // throws LogTruncationException if the old leader rejects the new epoch
        }

        links.mend();
        write(links.address(controller), "stale", 20, 30);
        pollUntil("the consumer has continued", poll, () -> read.size() >= 10);
        assertThat(read).isEqualTo(values(20, 30));
      }
    }

    private KafkaConsumer<String, String> consumerAt(int node) {
      Map<String, Object> settings =
          Map.of(
              "auto.offset.reset", "none",
              "request.timeout.ms", 1_000,
              "fetch.max.wait.ms", 100,
              "metadata.max.age.ms", 500);
      return new KafkaConsumer<>(
          client(links.address(node), settings),
          new StringDeserializer(),
          new StringDeserializer());
    }

    @Test
    void transactionsSurviveNewEpochsOfTheSameLeader() throws Exception {
      admin.createTopics(List.of(new NewTopic("txn", PARTITIONS, (short) 3))).all().get();
      var topic = new ConfigResource(ConfigResource.Type.TOPIC, "txn");
      var done = new AtomicBoolean();
      List<Future<Integer>> committed = new ArrayList<>();
      try (ExecutorService threads = Executors.newCachedThreadPool()) {
        try {
          for (int i = 0; i < 3; i++) {
            var producer = producer(addresses(links, NODES), Map.of("transactional.id", "t" + i));
            producer.initTransactions();
            committed.add(threads.submit(() -> commitUntil(done, producer)));
          }
          for (int change = 0; change < 20; change++) {
            var entry = new ConfigEntry("min.insync.replicas", change % 2 == 0 ? "3" : "2");
            var operation = new AlterConfigOp(entry, AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(topic, List.of(operation))).all().get();
            Thread.sleep(300); // paces the elections
          }
        } finally {
          done.set(true);
        }
        for (Future<Integer> count : committed) {
          assertThat(count.get()).isPositive();
        }
      }
    }

    /** Returns the number of committed transactions; throws if one fails. */
    private static int commitUntil(AtomicBoolean done, KafkaProducer<String, String> producer) {
      int count = 0;
      try (producer) {
        for (; !done.get(); count++) {
          producer.beginTransaction();
          for (int partition = 0; partition < PARTITIONS; partition++) {
            var _ = producer.send(new ProducerRecord<>("txn", partition, null, "v"));
          }
          producer.commitTransaction();
        }
      }
      return count;
    }

    @Test
    void retryOlderThanFiveBatchesSucceeds() throws Exception {
      int controller = controller();
      List<Integer> replicas = NODES.stream().filter(node -> node != controller).limit(3).toList();
      int leader = replicas.getFirst();
      create(admin, "retried", replicas);
      create(admin, "other", List.of(controller));
      try (var producer =
          producer(links.address(controller), Map.of("metadata.max.age.ms", 3_000))) {
        // The second connection lets the producer refresh its metadata while the leader is frozen.
        producer.send(record("other", 0)).get();
        producer.send(record("retried", 0)).get();

        links.hold(leader, BrokerLinks.CLIENT);
        Future<RecordMetadata> unanswered = producer.send(record("retried", 1));
        for (int follower : replicas.subList(1, 3)) {
          Path replica = directory.resolve("node" + follower).resolve("retried-0");
          until("the batch is replicated", () -> ReplicaFiles.values(replica).contains("v1"));
        }
        brokers.get(leader - 1).freeze();
        try {
          until(
              "the producer has discovered the new leader",
              () -> producer.partitionsFor("retried").getFirst().leader().id() != leader);
          for (int i = 2; i < 12; i++) {
            producer.send(record("retried", i)).get();
          }
          // Has the same effect as request.timeout.ms, without the wait.
          links.disconnect(BrokerLinks.CLIENT, leader);

          assertThat(unanswered.get(20, SECONDS).hasOffset()).isFalse();
          assertThat(producer.send(record("retried", 12)).get().offset()).isEqualTo(12);
        } finally {
          producer.close(Duration.ZERO);
          brokers.get(leader - 1).resume();
        }
      }
    }
  }

  @Test
  void restoringSingleVoterBackupLosesNoAcknowledgedRecord(@TempDir Path directory)
      throws Exception {
    List<Integer> ports = FreePorts.next(3);
    List<BrokerFork> brokers = new ArrayList<>();
    Path data = directory.resolve("node1");
    Path copy = directory.resolve("copy");
    try (var links = new BrokerLinks(ports);
        Admin admin = Admin.create(client(addresses(links, List.of(1, 2, 3)), Map.of()))) {
      BrokerFork first =
          BrokerFork.start(1, ports.get(0), directory, List.of("--advertise", links.address(1)));
      brokers.add(first);
      first.awaitReady();
      create(admin, "t", List.of(1));
      write(links.address(1), "t", 0, 10);
      first.stop();
      copyTree(data, copy);
      first.restart();
      for (int node = 2; node <= 3; node++) {
        List<String> arguments =
            List.of("--join", links.address(1), "--advertise", links.address(node));
        brokers.add(BrokerFork.start(node, ports.get(node - 1), directory, arguments));
      }
      brokers.forEach(BrokerFork::awaitReady);
      var replicas = Optional.of(new NewPartitionReassignment(List.of(1, 2, 3)));
      admin.alterPartitionReassignments(Map.of(new TopicPartition("t", 0), replicas)).all().get();
      until(
          "all three brokers are voters and have a replica",
          () ->
              admin.describeMetadataQuorum().quorumInfo().get().voters().size() == 3
                  && admin.listPartitionReassignments().reassignments().get().isEmpty());
      write(links.address(1), "t", 10, 20);

      first.stop();
      copyTree(copy, data);
      for (int node = 2; node <= 3; node++) {
        links.hold(1, node);
        links.hold(node, 1);
      }
      first.restart(List.of("--join", addresses(links, List.of(2, 3))));
      try (var producer = producer(links.address(1), Map.of("max.block.ms", 120_000));
          ExecutorService thread = Executors.newSingleThreadExecutor()) {
        Future<RecordMetadata> sent = thread.submit(() -> producer.send(record("t", 20)).get());
        until(
            "broker 1 has logged what it is waiting for",
            () -> sent.isDone() || first.logTail().contains("still waiting for a response"));
        assertThat(sent).as("a write before the other brokers have responded").isNotDone();

        links.mend();
        first.awaitReady();
        assertThat(sent.get().offset()).isEqualTo(20);
      }
      until(
          "broker 1 has caught up",
          () -> ReplicaFiles.values(data.resolve("t-0")).equals(values(0, 21)));

      // Without --join, the restored broker knows no other broker, and stops when one connects to
      // it.
      first.stop();
      copyTree(copy, data);
      first.restart();
      assertThat(first.awaitExit()).isEqualTo(1);
      assertThat(first.logTail()).contains("has diverged from the cluster");
      assertThat(data.resolve("diverged")).exists();
    } finally {
      for (BrokerFork broker : brokers) {
        broker.kill();
      }
    }
  }

  private static void copyTree(Path from, Path to) throws IOException {
    if (Files.exists(to)) {
      ReplicaFiles.delete(to);
    }
    try (Stream<Path> paths = Files.walk(from)) {
      for (Path path : paths.toList()) {
        Files.copy(path, to.resolve(from.relativize(path)));
      }
    }
  }

  private static void until(String what, Callable<Boolean> condition) {
    await(what).atMost(TIMEOUT).ignoreExceptions().until(condition);
  }

  /** Polls until the condition is true; fails immediately if {@code poll} throws. */
  private static void pollUntil(String what, Runnable poll, Callable<Boolean> condition) {
    await(what)
        .atMost(TIMEOUT)
        .pollInSameThread()
        .until(() -> {
          poll.run();
          return condition.call();
        });
  }

  private static String addresses(BrokerLinks links, List<Integer> nodes) {
    return nodes.stream().map(links::address).collect(Collectors.joining(","));
  }

  private static Map<String, Object> client(String bootstrap, Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("bootstrap.servers", bootstrap);
    all.put("enable.metrics.push", false);
    return all;
  }

  private static KafkaProducer<String, String> producer(
      String bootstrap, Map<String, Object> settings) {
    return new KafkaProducer<>(
        client(bootstrap, settings), new StringSerializer(), new StringSerializer());
  }

  private static void create(Admin admin, String topic, List<Integer> replicas) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, Map.of(0, replicas)))).all().get();
  }

  private static ProducerRecord<String, String> record(String topic, int number) {
    return new ProducerRecord<>(topic, 0, null, "v" + number);
  }

  private static List<String> values(int from, int end) {
    return IntStream.range(from, end).mapToObj(number -> "v" + number).toList();
  }

  /** Writes the records {@code from} to {@code end} (exclusive), each in its own batch. */
  private static void write(String bootstrap, String topic, int from, int end) throws Exception {
    try (var producer = producer(bootstrap, Map.of("request.timeout.ms", 2_000))) {
      for (int number = from; number < end; number++) {
        producer.send(record(topic, number)).get();
      }
    }
  }
}
