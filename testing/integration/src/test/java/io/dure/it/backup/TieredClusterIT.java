package io.dure.it.backup;

import static io.dure.it.fixture.BackupClient.eventually;
import static io.dure.it.fixture.TieredTopics.FREQUENT_POINTS;
import static io.dure.it.fixture.TieredTopics.FREQUENT_RETENTION;
import static io.dure.it.fixture.TieredTopics.POLL;
import static io.dure.it.fixture.TieredTopics.RECORDS;
import static io.dure.it.fixture.TieredTopics.REMOTE;
import static io.dure.it.fixture.TieredTopics.awaitLocalStart;
import static io.dure.it.fixture.TieredTopics.awaitOnlyTailOnDisk;
import static io.dure.it.fixture.TieredTopics.consumer;
import static io.dure.it.fixture.TieredTopics.createTiered;
import static io.dure.it.fixture.TieredTopics.deleteBefore;
import static io.dure.it.fixture.TieredTopics.list;
import static io.dure.it.fixture.TieredTopics.logOf;
import static io.dure.it.fixture.TieredTopics.offloaded;
import static io.dure.it.fixture.TieredTopics.offset;
import static io.dure.it.fixture.TieredTopics.poll;
import static io.dure.it.fixture.TieredTopics.read;
import static io.dure.it.fixture.TieredTopics.rowOf;
import static io.dure.it.fixture.TieredTopics.rows;
import static io.dure.it.fixture.TieredTopics.run;
import static io.dure.it.fixture.TieredTopics.timeOf;
import static io.dure.it.fixture.TieredTopics.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.backup.S3Proxy.Fault;
import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.BackupClient.Row;
import io.dure.it.fixture.BackupDirectory;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.ReplicaFiles;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.s3.S3Server;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests tiered topics while brokers, stores and restore points change, with a cluster per test. */
@Tag("soak")
class TieredClusterIT {
  private static final String[] EXPIRING = {
    FREQUENT_POINTS, FREQUENT_RETENTION, "backup.retention.ms=3000"
  };

  private static BackupDirectory directory;

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    directory = new BackupDirectory(root);
  }

  @Test
  void joiningBrokerCopiesOnlyTheLocalPartAndServesBothTiers() throws Exception {
    try (ClusterFork growing = directory.start(1, "growing", FREQUENT_POINTS, FREQUENT_RETENTION);
        var own = new BackupClient(growing)) {
      own.takePoint();
      TopicPartition moved = offloaded(own, "moved");
      int firstEpoch = list(own, moved, OffsetSpec.forTimestamp(0)).leaderEpoch().orElseThrow();
      growing.join(
          directory.directory("growing"),
          directory.settings(FREQUENT_POINTS, FREQUENT_RETENTION).toArray(String[]::new));

      var reassignment = Optional.of(new NewPartitionReassignment(List.of(2)));
      own.admin().alterPartitionReassignments(Map.of(moved, reassignment)).all().get();
      eventually().until(() -> leaderOf(own, moved) == 2);

      assertThat(ReplicaFiles.values(logOf(growing.data(2), moved)))
          .as("the records that were not uploaded yet")
          .hasSizeLessThanOrEqualTo(RECORDS - REMOTE);
      assertThat(read(own, moved)).isEqualTo(rows(0, RECORDS));
      write(own, moved, rows(RECORDS, 2 * RECORDS));
      awaitLocalStart(own, moved, RECORDS + REMOTE);
      assertThat(read(own, moved)).isEqualTo(rows(0, 2 * RECORDS));
      // The consumer validates this position with OffsetForLeaderEpoch.
      try (var consumer = consumer(own)) {
        consumer.assign(List.of(moved));
        consumer.seek(moved, new OffsetAndMetadata(100, Optional.of(firstEpoch), ""));
        assertThat(poll(consumer, 2 * RECORDS - 100)).isEqualTo(rows(100, 2 * RECORDS));
      }
    }
  }

  @Test
  void everyReplicaDropsItsSegmentsAndRecordsSurviveFailoverAndReplacedDisk() throws Exception {
    String[] settings = {
      FREQUENT_POINTS,
      FREQUENT_RETENTION,
      "broker.rack=r{node}",
      "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector"
    };
    try (ClusterFork three = directory.start(3, "three", settings);
        var own = new BackupClient(three)) {
      own.takePoint();
      TopicPartition replicated = offloaded(own, "replicated");
      for (int node = 1; node <= 3; node++) {
        awaitOnlyTailOnDisk(three.data(node), replicated);
        try (var consumer = consumer(own, Map.of("client.rack", "r" + node))) {
          consumer.assign(List.of(replicated));
          consumer.seek(replicated, 0);
          assertThat(poll(consumer, RECORDS)).isEqualTo(rows(0, RECORDS));
        }
      }

      int leader = leaderOf(own, replicated);
      three.broker(leader).kill();
      assertThat(read(own, replicated)).isEqualTo(rows(0, RECORDS));
      write(own, replicated, rows(RECORDS, 2 * RECORDS));
      awaitLocalStart(own, replicated, RECORDS + REMOTE);
      ReplicaFiles.delete(logOf(three.data(leader), replicated));
      three.broker(leader).restart();

      eventually()
          .ignoreExceptions()
          .until(() -> {
            own.admin().electLeaders(ElectionType.PREFERRED, Set.of(replicated)).all().get();
            return leaderOf(own, replicated) == leader;
          });
      assertThat(ReplicaFiles.values(logOf(three.data(leader), replicated)))
          .hasSizeLessThanOrEqualTo(RECORDS - REMOTE);
      assertThat(read(own, replicated)).isEqualTo(rows(0, 2 * RECORDS));
      write(own, replicated, rows(2 * RECORDS, 3 * RECORDS));
      awaitLocalStart(own, replicated, 2 * RECORDS + REMOTE);
      assertThat(read(own, replicated)).isEqualTo(rows(0, 3 * RECORDS));
    }
  }

  @Test
  void expiryOfPointsKeepsTheRecordsOfLiveRestoredAndUndeletedTopics() throws Exception {
    try (ClusterFork expiring = directory.start(1, "expiring", EXPIRING);
        var own = new BackupClient(expiring)) {
      own.takePoint();
      TopicPartition original = offloaded(own, "original");
      TopicPartition undeleted = offloaded(own, "undeleted");
      own.admin().deleteTopics(List.of("undeleted")).all().get();
      awaitExpiry(own);
      assertThat(read(own, original)).isEqualTo(rows(0, RECORDS));
      run(expiring, "topic restore undeleted");
      assertThat(read(own, undeleted)).isEqualTo(rows(0, RECORDS));

      own.restore(own.takePoint(), BackupClient.topicAs("original", "copy"));
      List<Path> chunks = BackupDirectory.chunks(own.takePoint().url(), own.id("original"));
      run(expiring, "topic delete original --purge");
      awaitExpiry(own);
      assertThat(read(own, new TopicPartition("copy", 0))).isEqualTo(rows(0, RECORDS));

      run(expiring, "topic delete copy --purge");
      eventually().untilAsserted(() -> assertThat(chunks).isNotEmpty().noneMatch(Files::exists));
    }
  }

  @Test
  void remoteRecordsOutliveThePointsAfterTheBackupHasMovedBehindASymbolicLink() throws Exception {
    var own = new BackupDirectory(directory.directory("moving"));
    try (ClusterFork moving = own.start(1, "cluster", EXPIRING);
        var client = new BackupClient(moving)) {
      client.takePoint();
      TopicPartition earlier = offloaded(client, "earlier");
      assertThat(moving.broker(1).stop()).isZero();
      Path moved = Files.move(own.store(), own.root().resolve("moved"));
      Files.createSymbolicLink(own.store(), moved);
      moving.broker(1).restart(List.of("-c", "backup.url=file://" + moved));
      moving.broker(1).awaitReady();

      write(client, earlier, rows(RECORDS, 2 * RECORDS));
      awaitLocalStart(client, earlier, RECORDS + REMOTE);
      awaitExpiry(client);

      assertThat(read(client, earlier)).isEqualTo(rows(0, 2 * RECORDS));
      assertThat(client.verify(client.takePoint())).isEmpty();
    }
  }

  /** Waits until the chunks of records that are deleted now have left the store. */
  private static void awaitExpiry(BackupClient client) throws Exception {
    TopicPartition witness = offloaded(client, "witness-" + UUID.randomUUID());
    Path chunk =
        BackupDirectory.chunks(client.takePoint().url(), client.id(witness.topic())).getLast();
    write(client, witness, rows(RECORDS, 2 * RECORDS));
    awaitLocalStart(client, witness, RECORDS + REMOTE);
    deleteBefore(client, witness, RECORDS + 500);
    eventually().until(() -> !Files.exists(chunk));
    assertThat(read(client, witness)).isEqualTo(rows(RECORDS + 500, 2 * RECORDS));
  }

  @Test
  void restoredClusterReadsBothTiersAndLeavesTheSourceBackupUnchanged() throws Exception {
    PointRef point;
    TopicPartition history;
    try (ClusterFork source = directory.start(1, "source", FREQUENT_POINTS, FREQUENT_RETENTION);
        var own = new BackupClient(source)) {
      own.takePoint();
      history = offloaded(own, "history");
      point = own.takePoint();
    }
    var before = BackupDirectory.contents(BackupDirectory.of(point.url()));

    PointRef second;
    try (ClusterFork target = directory.start(1, "target", EXPIRING);
        var own = new BackupClient(target)) {
      own.restore(point, RestoreOptions.CLUSTER);
      assertThat(read(own, history)).isEqualTo(rows(0, RECORDS));
      write(own, history, rows(RECORDS, 2 * RECORDS));
      awaitLocalStart(own, history, RECORDS + REMOTE);
      deleteBefore(own, history, 503);
      awaitExpiry(own);
      assertThat(read(own, history)).isEqualTo(rows(503, 2 * RECORDS));
      assertThat(run(target, "backup verify")).contains("is intact");
      second = own.takePoint();
    }
    assertThat(BackupDirectory.contents(BackupDirectory.of(point.url()))).isEqualTo(before);

    try (ClusterFork third = directory.start(1, "third", FREQUENT_POINTS, FREQUENT_RETENTION);
        var own = new BackupClient(third)) {
      own.restore(second, RestoreOptions.CLUSTER);
      assertThat(read(own, history)).isEqualTo(rows(503, 2 * RECORDS));
    }
  }

  @Test
  void manyPartitionsWithLargeBatchesLeaveTheDiskByAge() throws Exception {
    int partitions = 24;
    int each = 200;
    String[] settings = {
      FREQUENT_POINTS, FREQUENT_RETENTION, "backup.url=file://" + directory.store()
    };
    try (ClusterFork large = ClusterFork.start(1, directory.directory("large"), settings);
        var own = new BackupClient(large)) {
      own.takePoint();
      own.create(
          "large", partitions, Map.of("remote.storage.enable", "true", "local.retention.ms", "1"));
      try (var producer = own.producer(Map.of("batch.size", 900_000, "linger.ms", 100))) {
        for (int i = 0; i < partitions * each; i++) {
          var _ = producer.send(new ProducerRecord<>("large", i % partitions, "key", padded(i)));
        }
      }
      for (int partition = 0; partition < partitions; partition++) {
        awaitLocalStart(own, new TopicPartition("large", partition), each);
      }

      Map<Integer, List<Row>> rows = own.read("large");
      for (int partition = 0; partition < partitions; partition++) {
        assertThat(rows.get(partition).size()).isEqualTo(each);
        for (Row row : rows.get(partition)) {
          assertThat(row.value().equals(padded(row.offset() * partitions + partition))).isTrue();
        }
      }
    }
  }

  private static String padded(long number) {
    return number + "x".repeat(30_000);
  }

  @Test
  void stalledS3StoreDelaysOnlyRemoteReadsAndFaultyOneLosesNothing() throws Exception {
    try (S3Server server = S3Backups.start(directory.directory("seaweed"));
        var proxy = new S3Proxy(server);
        ClusterFork remote =
            directory.start(
                1,
                "s3",
                FREQUENT_POINTS,
                FREQUENT_RETENTION,
                "backup.request.timeout.ms=2000",
                proxy.settings("tiers")[0],
                proxy.settings("tiers")[1]);
        var own = new BackupClient(remote);
        var consumer = consumer(own)) {
      own.takePoint();
      TopicPartition stalled = offloaded(own, "stalled");
      TopicPartition fresh = createTiered(own, "fresh");

      proxy.always(Fault.STALL);
      consumer.assign(List.of(stalled, fresh));
      consumer.seek(stalled, 0);
      consumer.seek(fresh, 0);
      var lookup = own.admin().listOffsets(Map.of(stalled, OffsetSpec.forTimestamp(timeOf(55))));
      write(own, fresh, rows(0, RECORDS));
      assertThat(poll(consumer, RECORDS)).isEqualTo(rows(0, RECORDS));
      eventually()
          .until(() -> {
            assertThat(consumer.poll(POLL)).isEmpty();
            return remote.broker(1).logTail().contains("read tiered records");
          });
      assertThat(offset(own, fresh, OffsetSpec.earliestLocal())).isZero();

      proxy.sometimes(1, 0.1, List.of(Fault.UNAVAILABLE, Fault.DISCONNECT, Fault.CUT_RESPONSE));
      assertThat(poll(consumer, RECORDS)).isEqualTo(rows(0, RECORDS));
      assertThat(lookup.partitionResult(stalled).get().offset()).isEqualTo(55);
      proxy.always(Fault.NONE);
      awaitLocalStart(own, fresh, REMOTE);
      assertThat(read(own, fresh)).isEqualTo(rows(0, RECORDS));
    }
  }

  @Test
  void damagedRemoteRecordIsReportedAndNeitherDeliveredNorSkipped() throws Exception {
    try (ClusterFork damaged = directory.start(1, "damaged", FREQUENT_POINTS, FREQUENT_RETENTION);
        var own = new BackupClient(damaged);
        var consumer = consumer(own)) {
      own.takePoint();
      TopicPartition rotten = offloaded(own, "rotten");
      Path store = BackupDirectory.of(own.takePoint().url()).resolve("log");
      Path chunk = ReplicaFiles.filesContaining(store, "v999").getFirst();
      String intact = Files.readString(chunk, StandardCharsets.ISO_8859_1);
      Files.writeString(chunk, intact.replace("v999", "w999"), StandardCharsets.ISO_8859_1);

      List<Row> rows = new ArrayList<>();
      consumer.assign(List.of(rotten));
      consumer.seek(rotten, 0);
      eventually()
          .until(() -> {
            consumer.poll(POLL).forEach(it -> rows.add(rowOf(it)));
            return damaged.broker(1).logTail().contains("read tiered records");
          });
      assertThat(rows).hasSizeLessThan(1_000);
      assertThat(DureProcess.runWithDefaultTimeout(damaged.bootstrap(), "", "doctor").out())
          .contains("Tiered storage fails for topic rotten", chunk.getFileName().toString());
      assertVerifyNames(damaged, chunk);
      write(own, rotten, rows(RECORDS, 2 * RECORDS));
      awaitLocalStart(own, rotten, RECORDS + REMOTE);
      own.takePoint();
      assertVerifyNames(damaged, chunk);

      Files.writeString(chunk, intact, StandardCharsets.ISO_8859_1);
      rows.addAll(poll(consumer, 2 * RECORDS - rows.size()));
      assertThat(rows).isEqualTo(rows(0, 2 * RECORDS));
      assertThat(run(damaged, "backup verify")).contains("is intact");
    }
  }

  private static void assertVerifyNames(ClusterFork on, Path chunk) throws Exception {
    var result = DureProcess.runWithDefaultTimeout(on.bootstrap(), "", "backup", "verify");
    assertThat(result.out() + result.errors()).contains(chunk.getFileName().toString());
    assertThat(result.status()).isEqualTo(1);
  }

  private static int leaderOf(BackupClient client, TopicPartition partition) throws Exception {
    var topics = client.admin().describeTopics(List.of(partition.topic())).allTopicNames().get();
    var leader = topics.get(partition.topic()).partitions().getFirst().leader();
    return leader == null ? -1 : leader.id();
  }
}
