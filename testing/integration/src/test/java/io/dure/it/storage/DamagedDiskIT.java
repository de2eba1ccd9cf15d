package io.dure.it.storage;

import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.AcknowledgedRecords;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.ReplicaFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a three-broker cluster in which one disk has lost data. No acknowledged record is lost,
 * regardless of the order in which the brokers start, and the affected broker replicates the
 * missing data automatically.
 */
@Timeout(240)
@Tag("soak")
class DamagedDiskIT {
  /** The time limit for all replicas to become complete while all brokers are running. */
  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(30);

  /**
   * The time for which two brokers that must not elect a leader run without the third. An incorrect
   * election would complete within this time.
   */
  private static final Duration ELECTION_WAIT = Duration.ofSeconds(3);

  /** The file that stores the replicas' epochs. It exists once a broker has started. */
  private static final String REPLICA_STATES_FILE = "replica-states";

  private static final int RECORDS = 100;

  /** The number of records deleted from the start of a log. */
  private static final int DELETED = 10;

  /** Enough records that a broker can be stopped while it is replicating them. */
  private static final int LONG_RECORDS = 400;

  private static final int LONG_RECORD_BYTES = 20_000;

  private static final ListTopicsOptions WITH_INTERNAL = new ListTopicsOptions().listInternal(true);

  @TempDir static Path home;

  /** The cluster that a successful test leaves running for the next one. */
  private static Optional<ClusterFork> shared = Optional.empty();

  private boolean clusterInUse;

  @AfterEach
  void stopClusterAfterFailure() {
    if (clusterInUse) {
      stopCluster();
    }
  }

  @AfterAll
  static void stopCluster() {
    shared.ifPresent(ClusterFork::close);
    shared = Optional.empty();
  }

  /**
   * Returns the shared cluster, whose replicas are all complete. If the test fails, the cluster is
   * not reused.
   */
  private ClusterFork acquireCluster() throws IOException {
    if (shared.isEmpty()) {
      shared = Optional.of(ClusterFork.start(3, Files.createTempDirectory(home, "shared")));
    }
    clusterInUse = true;
    return shared.get();
  }

  /** Damage to a partition or to the metadata on the disk of a stopped broker. */
  private enum Damage {
    NO_TOPIC_ID {
      @Override
      void apply(Path node, Path partition, String record) throws IOException {
        Files.delete(partition.resolve("partition.metadata"));
      }
    },
    NO_DIRECTORY {
      @Override
      void apply(Path node, Path partition, String record) throws IOException {
        ReplicaFiles.delete(partition);
      }
    },
    /**
     * Corrupts a batch that precedes valid batches. It is above the recovery point, because the
     * broker was killed.
     */
    FLIPPED_BIT {
      @Override
      void apply(Path node, Path partition, String record) throws IOException {
        ReplicaFiles.flipBitIn(partition, record);
      }
    },
    /** Deletes the recovery points of a log whose start offset is greater than 0. */
    NO_RECOVERY_POINTS(Map.of("segment.ms", "1")) {
      @Override
      void apply(Path node, Path partition, String record) throws IOException {
        Files.delete(partition.resolve("recovery-checkpoint-0"));
        Files.delete(partition.resolve("recovery-checkpoint-1"));
      }
    },
    /** Corrupts the metadata record that created the topic. */
    FLIPPED_BIT_IN_METADATA {
      @Override
      void apply(Path node, Path partition, String record) throws IOException {
        ReplicaFiles.flipBitIn(
            node.resolve(ReplicaFiles.METADATA), record.substring(0, record.indexOf(':')));
      }
    };

    /** The settings of the topic. */
    final Map<String, String> settings;

    Damage() {
      this(Map.of());
    }

    Damage(Map<String, String> settings) {
      this.settings = settings;
    }

    /**
     * @param record the value of a record in the middle of the partition; it starts with the topic
     *     name
     */
    abstract void apply(Path node, Path partition, String record) throws IOException;

    String topic() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * Two brokers continue without the third. Then both are stopped, and one of them is damaged. The
   * damaged broker restarts together with the third, which is missing the last record. The broker
   * with the complete replica restarts later.
   */
  @ParameterizedTest
  @EnumSource
  void damagedReplicaIsNotTreatedAsComplete(Damage damage) throws Exception {
    ClusterFork cluster = acquireCluster();
    String topic = damage.topic();
    int behind = controller(cluster);
    int complete = behind % 3 + 1;
    int damaged = complete % 3 + 1;
    Path node = cluster.data(damaged);
    Path partition = node.resolve(topic + "-0");
    try (var records = new AcknowledgedRecords(cluster.bootstrap())) {
      cluster.create(topic, List.of(behind, complete, damaged), damage.settings);
      records.write(topic, RECORDS);
      if (damage == Damage.NO_RECOVERY_POINTS) {
        advanceLogStartOffset(cluster, topic, partition);
        records.removeFirst(topic, DELETED);
      }
      cluster.broker(behind).stop();
      records.write(
          topic,
          1); // the acknowledgment requires both replicas, so both have joined the next epoch
      cluster.broker(complete).stop();
      cluster.broker(damaged).kill();
      damage.apply(node, partition, records.values(topic).get(RECORDS / 2));

      cluster.broker(damaged).restart();
      cluster.broker(behind).restart();
      awaitPossibleElection(cluster, topic, damaged, behind);
      cluster.broker(complete).restart();

      assertRecovered(cluster, records);
    }
    clusterInUse = false;
  }

  /**
   * A founding member with a new, empty disk must not vote based on its partial log, either
   * together with the broker that was offline or while it is catching up.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void brokerWithReplacedDiskCatchesUpBeforeVoting(boolean foundersHaveIds) throws Exception {
    Path directory = Files.createTempDirectory(home, "replaced");
    try (ClusterFork cluster =
            foundersHaveIds
                ? ClusterFork.startWithIds(3, directory)
                : ClusterFork.start(3, directory);
        var records = new AcknowledgedRecords(cluster.bootstrap())) {
      cluster.create("orders", List.of(1, 2, 3), Map.of());
      records.write("orders", RECORDS);
      cluster.broker(2).stop();
      records.write("orders", LONG_RECORDS, "x".repeat(LONG_RECORD_BYTES));
      cluster.broker(3).stop();
      ReplicaFiles.delete(cluster.data(3));

      // One other broker is not enough to recover its previous votes, so it waits for the third.
      cluster.broker(3).restart();
      await()
          .atMost(RECOVERY_TIMEOUT)
          .until(() -> Files.exists(cluster.data(3).resolve(REPLICA_STATES_FILE)));
      cluster.broker(3).freeze();
      cluster.broker(1).kill();
      cluster.broker(2).restart();
      cluster.broker(3).resume();
      awaitPossibleElection(cluster, "orders", 2, 3);
      cluster.broker(1).restart();

      assertRecovered(cluster, records);
    }
  }

  /**
   * The broker with the complete data starts last, and only its metadata contains one of the
   * topics.
   */
  @Test
  void emptyAndStaleBrokersDoNotFormQuorum() throws Exception {
    ClusterFork cluster = acquireCluster();
    try (var records = new AcknowledgedRecords(cluster.bootstrap())) {
      cluster.create("invoices", List.of(1, 2, 3), Map.of());
      records.write("invoices", RECORDS);
      cluster.broker(2).stop();
      records.write("invoices", RECORDS);
      cluster.create("receipts", List.of(1, 3), Map.of());
      records.write("receipts", RECORDS);
      cluster.broker(1).stop();
      cluster.broker(3).stop();
      ReplicaFiles.delete(cluster.data(3));

      cluster.broker(2).restart();
      cluster.broker(3).restart();
      awaitPossibleElection(cluster, "invoices", 2, 3);
      cluster.broker(1).restart();

      assertRecovered(cluster, records);
    }
    clusterInUse = false;
  }

  /** Both copies of a broker's stored epochs lose the election that its log has records of. */
  @Test
  void logAheadOfBothStateFilesOutranksStaleReplica() throws Exception {
    Path directory = Files.createTempDirectory(home, "ahead");
    try (ClusterFork cluster = ClusterFork.start(3, directory, "unclean.restart.wait.ms=0");
        var records = new AcknowledgedRecords(cluster.bootstrap())) {
      cluster.create("orders", List.of(1, 2, 3), Map.of());
      records.write("orders", RECORDS);
      Path states = cluster.data(2).resolve(REPLICA_STATES_FILE);
      byte[] earlier = Files.readAllBytes(states);
      cluster.broker(1).stop();
      records.write("orders", RECORDS); // both other replicas have joined a later epoch
      cluster.broker(1).restart();
      assertRecovered(cluster, records);
      cluster.broker(3).stop();
      records.write("orders", RECORDS);
      cluster.broker(1).kill();
      cluster.broker(2).kill();
      Files.write(states, earlier);
      Files.write(states.resolveSibling(REPLICA_STATES_FILE + ".copy"), earlier);

      cluster.broker(2).restart();
      cluster.broker(3).restart();
      records.write("orders", 1);
      cluster.broker(1).restart();

      assertRecovered(cluster, records);
    }
  }

  /**
   * Waits until these brokers elect a leader for the topic's partition, or until they have had
   * enough time to do so.
   */
  private static void awaitPossibleElection(ClusterFork cluster, String topic, int... nodes) {
    Set<Integer> both = IntStream.of(nodes).boxed().collect(Collectors.toSet());
    Admin admin = cluster.admin();
    try {
      await()
          .atMost(ELECTION_WAIT)
          .ignoreExceptions()
          .until(() -> {
            TopicPartitionInfo partition = partitions(admin, Set.of(topic)).getFirst();
            // Until they elect a leader, the brokers report the state from before the shutdown.
            return partition.leader() != null
                && partition.isr().stream().map(Node::id).collect(Collectors.toSet()).equals(both);
          });
    } catch (ConditionTimeoutException expected) {
      // Expected: no leader was elected.
    } finally {
      admin.close(Duration.ZERO); // pending requests would delay the close by a minute
    }
  }

  /**
   * Verifies that every replica becomes complete automatically, and that each acknowledged record
   * is read exactly once and is stored on every replica.
   */
  private static void assertRecovered(ClusterFork cluster, AcknowledgedRecords records)
      throws Exception {
    for (int node = 1; node <= 3; node++) {
      cluster.broker(node).awaitReady();
    }
    try (Admin admin = cluster.admin()) {
      await("all replicas in sync")
          .atMost(RECOVERY_TIMEOUT)
          .ignoreExceptions()
          .until(() ->
              partitions(admin, admin.listTopics(WITH_INTERNAL).names().get()).stream()
                  .allMatch(it -> it.leader() != null && it.isr().size() == it.replicas().size()));
      records.assertEachIsReadOnce();
      for (String topic : records.topics()) {
        List<Path> replicas =
            partitions(admin, Set.of(topic)).getFirst().replicas().stream()
                .map(node -> cluster.data(node.id()).resolve(topic + "-0"))
                .toList();
        await()
            .atMost(RECOVERY_TIMEOUT)
            .untilAsserted(() -> records.assertEachIsOnDisk(topic, replicas));
      }
    }
  }

  private static List<TopicPartitionInfo> partitions(Admin admin, Set<String> topics)
      throws Exception {
    return admin.describeTopics(topics).allTopicNames().get(2, TimeUnit.SECONDS).values().stream()
        .flatMap(topic -> topic.partitions().stream())
        .toList();
  }

  private static int controller(ClusterFork cluster) throws Exception {
    try (Admin admin = cluster.admin()) {
      return admin.describeMetadataQuorum().quorumInfo().get(20, TimeUnit.SECONDS).leaderId();
    }
  }

  /**
   * Deletes the first records, and waits until their segment is deleted from a replica's directory.
   */
  private static void advanceLogStartOffset(ClusterFork cluster, String topic, Path partition)
      throws Exception {
    Path first = ReplicaFiles.segments(partition).getFirst();
    try (Admin admin = cluster.admin()) {
      admin
          .deleteRecords(
              Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(DELETED)))
          .all()
          .get(20, TimeUnit.SECONDS);
    }
    await().atMost(RECOVERY_TIMEOUT).until(() -> !Files.exists(first));
  }
}
