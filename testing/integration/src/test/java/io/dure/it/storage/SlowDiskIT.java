package io.dure.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.SteadyLoad;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a broker that catches up on a device that writes 30 MB/s, under a load of 10 MB/s. */
@Tag("soak")
@Timeout(420)
class SlowDiskIT {
  private static final int PARTITIONS = 48;
  private static final int BACKLOG_RECORDS = 16 * PARTITIONS;
  private static final int BACKLOG_RECORD_BYTES = 500_000;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {1, 8})
  void brokerCatchesUpWithoutWithdrawing(int loops) throws Exception {
    try (var volume = LoopVolume.mount(directory.resolve("device"));
        var throttle = DiskThrottle.of(volume, 30_000_000)) {
      Files.createSymbolicLink(
          directory.resolve("node3"), Files.createDirectory(volume.path().resolve("data")));
      try (var cluster =
              ClusterFork.start(
                  3, directory, "num.network.threads=" + loops, "console=127.0.0.1:0");
          var writes = new TimedWrites(cluster, 3);
          Admin admin = cluster.admin()) {
        admin.createTopics(List.of(new NewTopic("t", PARTITIONS, (short) 3))).all().get();
        BrokerFork slow = cluster.broker(3);
        slow.stop();
        writeBacklog(cluster);
        var load = new SteadyLoad(cluster.bootstrap(), Map.of(), "t", PARTITIONS, 20, 210_000);
        try (load) {
          load.awaitMore(50);
          slow.restartWithWrapper(throttle.wrapper());
          slow.awaitReady();
          long startNs = System.nanoTime();
          int before = load.acknowledged().size();
          Awaitility.await()
              .atMost(Duration.ofSeconds(120))
              .pollInterval(Duration.ofSeconds(1))
              .pollInSameThread()
              .until(() -> {
                assertThat(slow.metrics()).as(slow::logTail).contains("dure_withdrawals_total 0");
                writes.assertSucceedInTime();
                return isLedByPreferredReplicas(admin);
              });
          double seconds = (System.nanoTime() - startNs) / 1e9;
          System.out.printf(
              "%d loops: caught up in %.1f s under %.1f MB/s; longest latency %d ms%n",
              loops,
              seconds,
              (load.acknowledged().size() - before) * 0.21 / seconds,
              load.percentileMs(100));
          assertThat(seconds).as("the device is throttled").isGreaterThan(12);
        }
        assertThat(load.errors()).isEmpty();
        assertThat(slow.metrics()).contains("dure_withdrawals_total 0");
        writes.awaitRecovery();
      }
    }
  }

  private static void writeBacklog(ClusterFork cluster) throws Exception {
    String value = "v".repeat(BACKLOG_RECORD_BYTES);
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", cluster.bootstrap()),
            new StringSerializer(),
            new StringSerializer())) {
      for (var sent :
          IntStream.range(0, BACKLOG_RECORDS)
              .mapToObj(i -> producer.send(new ProducerRecord<>("t", i % PARTITIONS, "", value)))
              .toList()) {
        sent.get();
      }
    }
  }

  private static boolean isLedByPreferredReplicas(Admin admin) throws Exception {
    return admin.describeTopics(List.of("t")).allTopicNames().get().get("t").partitions().stream()
        .allMatch(
            each -> each.isr().size() == 3 && each.replicas().getFirst().equals(each.leader()));
  }
}
