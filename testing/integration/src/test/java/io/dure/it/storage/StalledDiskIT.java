package io.dure.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.SteadyLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartitionInfo;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests brokers, one of whose block devices stops completing requests. The device of each broker is
 * a file on a second file system, which is frozen.
 */
class StalledDiskIT {
  private static final int PARTITIONS = 6;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration STALL = Duration.ofSeconds(3);

  @TempDir Path directory;

  /** In reverse order of mounting. */
  private final ArrayDeque<LoopVolume> mounted = new ArrayDeque<>();

  @AfterEach
  void unmount() {
    mounted.forEach(LoopVolume::close);
  }

  @Test
  void writesContinueAndTheBrokerReturnsWithItsDisk() throws Exception {
    longestLatencyMs(4, true, 100);
  }

  @Tag("soak")
  @ParameterizedTest
  @CsvSource({"1, true", "1, false", "4, true", "4, false", "8, true", "8, false"})
  void writesResumeWithinFiveSeconds(int loops, boolean controller) throws Exception {
    long ms = longestLatencyMs(loops, controller, 1_000);

    System.out.printf("%d loops, controller %b: longest latency %d ms%n", loops, controller, ms);
    assertThat(ms).isLessThan(5_000);
  }

  @Tag("soak")
  @ParameterizedTest
  @ValueSource(ints = {1, 8})
  void repeatedStallsOfANeededReplicaCostLittleMoreThanTheyLast(int loops) throws Exception {
    LoopVolume device = mountData(1);
    String[] settings = {"num.network.threads=" + loops, "console=127.0.0.1:0"};
    try (var cluster = ClusterFork.start(3, directory, settings)) {
      cluster.join(directory, settings);
      cluster.create("t", List.of(1, 2, 4), Map.of());
      cluster.broker(4).stop();
      var load = new SteadyLoad(cluster.bootstrap(), Map.of(), "t", 1, 15, 10 << 10);
      try (load) {
        for (int i = 0; i < 3; i++) {
          load.awaitMore(150);
          load.startWindow();
          try (var _ = device.freeze()) {
            Thread.sleep(STALL); // the duration of the fault
          }
          load.awaitMore(50);
          System.out.printf("%d loops: writes stopped for %d ms%n", loops, load.longestGapMs());
          assertThat(load.longestGapMs()).isLessThan(STALL.toMillis() + 2_500);
        }
      }
      assertThat(cluster.broker(1).metrics()).containsPattern("dure_withdrawals_total [1-9]");
      assertThat(load.errors()).isEmpty();
      PowerLossIT.assertAllRead(cluster, "t", 1, load.acknowledged().size());
    }
  }

  /** Stalls a disk until {@code records} have been acknowledged without its broker. */
  private long longestLatencyMs(int loops, boolean controller, int records) throws Exception {
    List<LoopVolume> devices = List.of(mountData(1), mountData(2), mountData(3));
    try (var cluster =
            ClusterFork.start(3, directory, "num.network.threads=" + loops, "console=127.0.0.1:0");
        var writes = new TimedWrites(cluster, 3);
        Admin admin = cluster.admin()) {
      admin.createTopics(List.of(new NewTopic("t", PARTITIONS, (short) 3))).all().get();
      var load = new SteadyLoad(cluster.bootstrap(), Map.of(), "t", PARTITIONS, 15, 100 << 10);
      long longestMs;
      try (load) {
        load.awaitMore(records / 2);
        int leader = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
        int stalled = controller ? leader : 1 + leader % 3;
        load.startWindow();
        try (var _ = devices.get(stalled - 1).freeze();
            Admin healthy =
                Admin.create(Map.of("bootstrap.servers", cluster.address(1 + stalled % 3)))) {
          writes.assertSucceedInTime();
          // On a busy machine, the broker may have withdrawn and returned before.
          Awaitility.await()
              .atMost(TIMEOUT)
              .untilAsserted(() -> assertWithdrawn(cluster.broker(stalled)));
          Awaitility.await()
              .atMost(TIMEOUT)
              .until(() -> partitions(healthy).stream().allMatch(each -> isLed(each, stalled)));
          load.awaitMore(records);
        }
        Awaitility.await()
            .atMost(TIMEOUT)
            .until(() -> partitions(admin).stream().allMatch(each -> each.isr().size() == 3));
        assertThat(admin.describeCluster().nodes().get()).hasSize(3);
        longestMs = load.percentileMs(100);
      }
      assertThat(load.errors()).isEmpty();
      PowerLossIT.assertAllRead(cluster, "t", PARTITIONS, load.acknowledged().size());
      return longestMs;
    }
  }

  /** Mounts the data directory of a broker, and returns the file system that holds its device. */
  private LoopVolume mountData(int node) throws Exception {
    LoopVolume outer = LoopVolume.mount(directory.resolve("device" + node));
    mounted.push(outer);
    LoopVolume inner = LoopVolume.mount(outer.path());
    mounted.push(inner);
    Files.createSymbolicLink(
        directory.resolve("node" + node), Files.createDirectory(inner.path().resolve("data")));
    return outer;
  }

  private static void assertWithdrawn(BrokerFork broker) throws IOException {
    assertThat(broker.logTail()).contains("this broker has withdrawn");
    assertThat(broker.metrics())
        .containsPattern("dure_withdrawals_total [1-9]")
        .contains("dure_ready 0")
        .doesNotContain("dure_partitions_offline");
  }

  private static boolean isLed(TopicPartitionInfo partition, int notBy) {
    return partition.leader() != null && partition.leader().id() != notBy;
  }

  private static List<TopicPartitionInfo> partitions(Admin admin) throws Exception {
    return admin.describeTopics(List.of("t")).allTopicNames().get().get("t").partitions();
  }
}
