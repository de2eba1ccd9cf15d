package io.dure.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.SmallVolume;
import io.dure.runtime.storage.FileDisk;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a broker whose volume fills up. Skipped if the current user cannot mount a file system. */
@Timeout(420)
@Tag("soak")
class FullDiskIT {
  private static final int RECORD_BYTES = 100_000;
  private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

  @TempDir Path directory;

  private static byte[] record(int number) {
    return ByteBuffer.allocate(RECORD_BYTES).putInt(0, number).array();
  }

  private static KafkaProducer<byte[], byte[]> producer(String bootstrap) {
    return new KafkaProducer<>(
        Map.of(
            "bootstrap.servers",
            bootstrap,
            "delivery.timeout.ms",
            240_000,
            "enable.metrics.push",
            false),
        new ByteArraySerializer(),
        new ByteArraySerializer());
  }

  @Test
  void writesResumeAfterSpaceIsFreedWithoutDataLoss() throws Exception {
    try (var volume = SmallVolume.mount(directory.resolve("volume"), "64m");
        ClusterFork cluster = ClusterFork.start(1, volume.path());
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()));
        KafkaProducer<byte[], byte[]> producer = producer(cluster.bootstrap())) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("orders", Optional.of(1), Optional.empty())
                      .configs(Map.of("segment.bytes", "1048576"))))
          .all()
          .get();

      List<Integer> acknowledged = new ArrayList<>();
      Future<RecordMetadata> waiting = fill(cluster.broker(1), producer, acknowledged);
      assertThat(acknowledged).as("most of the volume is used").hasSizeGreaterThan(400);
      assertThat(read(cluster.bootstrap(), 0)).as("reads continue").isEqualTo(acknowledged);
      DureProcess.Result doctor = DureProcess.run(cluster.bootstrap(), "", "doctor", "-o", "json");
      assertThat(doctor.out())
          .contains("\"code\":\"DISK_LOW\"", "disk.reserve.bytes", "Largest topics: orders (");
      assertThat(doctor.status()).isEqualTo(1);
      assertThat(DureProcess.run(cluster.bootstrap(), "", "status").out())
          .contains("disk nearly full");

      int kept = acknowledged.size() / 2;
      admin
          .deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(kept)))
          .all()
          .get(60, TimeUnit.SECONDS);
      waiting.get(120, TimeUnit.SECONDS);
      acknowledged.add(acknowledged.size());
      assertThat(read(cluster.bootstrap(), kept))
          .isEqualTo(acknowledged.subList(kept, acknowledged.size()));
      assertThat(cluster.broker(1).logTail()).doesNotContain("fatal error");
    }
  }

  @ParameterizedTest
  @CsvSource({"3, 1", "3, 8", "5, 2"})
  void leadershipLeavesTheFullDiskAndReturnsWithSpace(int brokers, int loops) throws Exception {
    long reserve = 100 << 20;
    try (var volume = SmallVolume.mount(directory.resolve("volume"), "400m")) {
      Files.createSymbolicLink(
          directory.resolve("node1"), Files.createDirectory(volume.path().resolve("data")));
      try (var cluster =
              ClusterFork.start(
                  brokers,
                  directory,
                  "disk.reserve.bytes=" + reserve,
                  "num.network.threads=" + loops);
          var writes = new TimedWrites(cluster, 3)) {
        writes.awaitRecovery();
        assertThat(writes.partitions()).anyMatch(each -> each.leader().id() == 1);
        Path ballast = volume.path().resolve("ballast");
        try (var out = Files.newOutputStream(ballast)) {
          while (Files.getFileStore(ballast).getUsableSpace() > reserve * 85 / 100) {
            out.write(new byte[1 << 20]);
          }
        }
        Awaitility.await()
            .until(() -> cluster.broker(1).logTail().contains("the disk is nearly full"));

        long ms = writes.assertSucceedInTime();

        System.out.printf("%d brokers, %d loops: writes took %d ms%n", brokers, loops, ms);
        Files.delete(ballast);
        writes.awaitRecovery();
        writes.assertSucceedInTime();
      }
    }
  }

  /**
   * Sends records one at a time until one is not acknowledged, and returns the future of that
   * record.
   */
  private static Future<RecordMetadata> fill(
      BrokerFork broker, KafkaProducer<byte[], byte[]> producer, List<Integer> acknowledged)
      throws Exception {
    for (int number = 0; ; number++) {
      assertThat(number).as("records written to a 64 MB volume").isLessThan(700);
      Future<RecordMetadata> sent =
          producer.send(new ProducerRecord<>("orders", 0, null, record(number)));
      while (!isAcknowledged(sent)) {
        if (broker.logTail().contains("the disk is nearly full")) {
          return sent;
        }
      }
      acknowledged.add(number);
    }
  }

  private static boolean isAcknowledged(Future<RecordMetadata> sent) throws Exception {
    try {
      sent.get(3, TimeUnit.SECONDS);
      return true;
    } catch (TimeoutException _) {
      return false;
    }
  }

  private static List<Integer> read(String bootstrap, long from) {
    List<Integer> numbers = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(
            Map.<String, Object>of("bootstrap.servers", bootstrap, "enable.metrics.push", false),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.assign(List.of(PARTITION));
      consumer.seek(PARTITION, from);
      long end = consumer.endOffsets(List.of(PARTITION)).get(PARTITION);
      while (consumer.position(PARTITION) < end) {
        consumer
            .poll(Duration.ofSeconds(1))
            .forEach(record -> numbers.add(ByteBuffer.wrap(record.value()).getInt()));
      }
    }
    return numbers;
  }

  @Test
  void inodeExhaustionIsReportedAsFullDisk() throws Exception {
    try (var volume = SmallVolume.mount(directory.resolve("volume"), "64m,nr_inodes=10");
        FileDisk disk = FileDisk.open(volume.path().resolve("data"))) {
      assertThatThrownBy(() -> IntStream.range(0, 10).forEach(i -> disk.open("f" + i).close()))
          .isInstanceOfSatisfying(DiskException.class, full -> assertThat(full.isFull()).isTrue())
          .hasMessageContaining("inodes");
    }
  }
}
