package io.dure.it;

import static org.awaitility.Awaitility.await;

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
 * Tests a cluster of three nodes in which one disk comes back with less than it had. No
 * acknowledged record is lost, whatever the order in which the nodes start, and the node copies
 * what it lacks by itself.
 */
@Timeout(240)
@Tag("soak")
class DamagedDiskIT {
  /** Time limit until every replica is complete, while all nodes run. */
  private static final Duration WHOLE_WITHIN = Duration.ofSeconds(30);

  /**
   * How long two nodes that must not elect a leader are left alone. If they wrongly could, they
   * would take less time.
   */
  private static final Duration ALONE = Duration.ofSeconds(3);

  /** The file with the replicas' epochs, which exists once a node has started. */
  private static final String MEMORY = "replica-states";

  private static final int RECORDS = 100;

  /** The number of records deleted from the start of a log. */
  private static final int DELETED = 10;

  /** Enough records to stop a node while it copies them. */
  private static final int LONG_RECORDS = 400;

  private static final int LONG_RECORD_BYTES = 20_000;

  private static final ListTopicsOptions WITH_INTERNAL = new ListTopicsOptions().listInternal(true);

  @TempDir static Path home;

  /** The cluster that a successful test leaves running for the next one. */
  private static Optional<ClusterFork> shared = Optional.empty();

  private boolean taken;

  @AfterEach
  void killThemAfterAFailure() {
    if (taken) {
      killThem();
    }
  }

  @AfterAll
  static void killThem() {
    shared.ifPresent(ClusterFork::close);
    shared = Optional.empty();
  }

  /**
   * Returns the shared cluster, whose replicas are all complete. If the test fails, the cluster is
   * not reused.
   */
  private ClusterFork take() throws IOException {
    if (shared.isEmpty()) {
      shared = Optional.of(ClusterFork.start(3, Files.createTempDirectory(home, "shared")));
    }
    taken = true;
    return shared.get();
  }

  /** Damage to a partition or to the metadata on the disk of a stopped node. */
  private enum Damage {
    NO_TOPIC_ID {
      @Override
      void to(Path node, Path partition, String record) throws IOException {
        Files.delete(partition.resolve("partition.metadata"));
      }
    },
    NO_FOLDER {
      @Override
      void to(Path node, Path partition, String record) throws IOException {
        ReplicaFiles.delete(partition);
      }
    },
    /** In a batch before valid ones, and after the recovery point, as the node was killed. */
    FLIPPED_BIT {
      @Override
      void to(Path node, Path partition, String record) throws IOException {
        ReplicaFiles.flipBitIn(partition, record);
      }
    },
    /** In a log that no longer starts at offset 0. */
    NO_RECOVERY_POINTS(Map.of("segment.ms", "1")) {
      @Override
      void to(Path node, Path partition, String record) throws IOException {
        Files.delete(partition.resolve("recovery-checkpoint-0"));
        Files.delete(partition.resolve("recovery-checkpoint-1"));
      }
    },
    /** In the record that created the topic. */
    FLIPPED_BIT_IN_METADATA {
      @Override
      void to(Path node, Path partition, String record) throws IOException {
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
     * @param record the value of a record in the middle of the partition; it begins with the
     *     topic's name
     */
    abstract void to(Path node, Path partition, String record) throws IOException;

    String topic() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * Two nodes continue without the third. Then all are stopped, and one of the two is damaged. It
   * starts together with the third, which lacks the last record. The complete node starts later.
   */
  @ParameterizedTest
  @EnumSource
  void aDamagedReplicaDoesNotCountAsComplete(Damage damage) throws Exception {
    ClusterFork cluster = take();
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
        moveStart(cluster, topic, partition);
        records.forgetFirst(topic, DELETED);
      }
      cluster.broker(behind).stop();
      records.write(
          topic,
          1); // both replicas are needed for the acknowledgement, so both have joined the next
      // epoch
      cluster.broker(complete).stop();
      cluster.broker(damaged).kill();
      damage.to(node, partition, records.values(topic).get(RECORDS / 2));

      cluster.broker(damaged).restart();
      cluster.broker(behind).restart();
      leaveAlone(cluster, topic, damaged, behind);
      cluster.broker(complete).restart();

      assertWhole(cluster, records);
    }
    taken = false;
  }

  /**
   * A founder with a new, empty disk must not vote with the little that it has: neither with the
   * node that was away, nor while it copies.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReplacedDiskIsFilledBeforeItCounts(boolean foundersHaveIds) throws Exception {
    Path folder = Files.createTempDirectory(home, "replaced");
    try (ClusterFork cluster =
            foundersHaveIds ? ClusterFork.startWithIds(3, folder) : ClusterFork.start(3, folder);
        var records = new AcknowledgedRecords(cluster.bootstrap())) {
      cluster.create("orders", List.of(1, 2, 3), Map.of());
      records.write("orders", RECORDS);
      cluster.broker(2).stop();
      records.write("orders", LONG_RECORDS, "x".repeat(LONG_RECORD_BYTES));
      cluster.broker(3).stop();
      ReplicaFiles.delete(cluster.data(3));

      // With a single other node it cannot find out what it had promised, so it waits for the
      // third.
      cluster.broker(3).restart();
      await().atMost(WHOLE_WITHIN).until(() -> Files.exists(cluster.data(3).resolve(MEMORY)));
      cluster.broker(3).freeze();
      cluster.broker(1).kill();
      cluster.broker(2).restart();
      cluster.broker(3).wake();
      leaveAlone(cluster, "orders", 2, 3);
      cluster.broker(1).restart();

      assertWhole(cluster, records);
    }
  }

  /** The complete node starts last, and is the only one that knows one of the topics. */
  @Test
  void anEmptyDiskAndAnOldOneDecideNothing() throws Exception {
    ClusterFork cluster = take();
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
      leaveAlone(cluster, "invoices", 2, 3);
      cluster.broker(1).restart();

      assertWhole(cluster, records);
    }
    taken = false;
  }

  /**
   * Returns when these nodes lead the topic's partition, or after a time in which they could have.
   */
  private static void leaveAlone(ClusterFork cluster, String topic, int... nodes) {
    Set<Integer> both = IntStream.of(nodes).boxed().collect(Collectors.toSet());
    Admin admin = cluster.admin();
    try {
      await()
          .atMost(ALONE)
          .ignoreExceptions()
          .until(() -> {
            TopicPartitionInfo partition = partitions(admin, Set.of(topic)).getFirst();
            // Until they have elected a leader, they report the state before they were stopped.
            return partition.leader() != null
                && partition.isr().stream().map(Node::id).collect(Collectors.toSet()).equals(both);
          });
    } catch (ConditionTimeoutException nobodyLeads) {
      // This is expected.
    } finally {
      admin.close(Duration.ZERO); // unanswered requests would delay it for a minute
    }
  }

  /**
   * Checks that every replica becomes complete by itself, that each acknowledged record is read
   * once, and that it is on every disk.
   */
  private static void assertWhole(ClusterFork cluster, AcknowledgedRecords records)
      throws Exception {
    for (int node = 1; node <= 3; node++) {
      cluster.broker(node).awaitReady();
    }
    try (Admin admin = cluster.admin()) {
      await("all replicas in sync")
          .atMost(WHOLE_WITHIN)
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
            .atMost(WHOLE_WITHIN)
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
   * Deletes the first records, and waits until their segment is deleted from a replica's folder.
   */
  private static void moveStart(ClusterFork cluster, String topic, Path partition)
      throws Exception {
    Path first = ReplicaFiles.segments(partition).getFirst();
    try (Admin admin = cluster.admin()) {
      admin
          .deleteRecords(
              Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(DELETED)))
          .all()
          .get(20, TimeUnit.SECONDS);
    }
    await().atMost(WHOLE_WITHIN).until(() -> !Files.exists(first));
  }
}
