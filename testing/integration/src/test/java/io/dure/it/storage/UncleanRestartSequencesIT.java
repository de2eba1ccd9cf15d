package io.dure.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.AcknowledgedRecords;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.ReplicaFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests data loss that cannot be detected from the disk, on real brokers: after an unclean
 * shutdown, the election waits for the broker that has the records. The steps share one cluster,
 * because starting brokers takes most of the time.
 */
@Timeout(300)
@Tag("soak")
class UncleanRestartSequencesIT {
  private static final String ELECTION_WAIT_MESSAGE = "(unclean.restart.wait.ms)";

  private static final String INCOMPLETE = "is incomplete";

  /** Larger than a journal entry, so that the broker stores the record only in the segment. */
  private static final String LARGE = "x".repeat(200_000);

  @TempDir Path home;

  @Test
  void electionWaitsOnlyIfAcknowledgedRecordsAreAtRisk() throws Exception {
    // A step that waits unnecessarily exceeds its timeout.
    try (var cluster = ClusterFork.start(3, home, "unclean.restart.wait.ms=600000");
        var records = new AcknowledgedRecords(cluster.bootstrap())) {
      cluster.create("t", List.of(1, 2, 3), Map.of());
      records.write("t", 100);

      survivorOfTwoKillsDoesNotWait(cluster, records);
      restoredCopyOfRunningBrokerLosesNoRecord(cluster, records);
      damageInLastWritesLosesNoRecord(cluster, records);
    }
  }

  private void survivorOfTwoKillsDoesNotWait(ClusterFork cluster, AcknowledgedRecords records)
      throws Exception {
    awaitAllReplicas(cluster, records);
    cluster.broker(1).kill();
    cluster.broker(2).kill();

    cluster.broker(2).restart();
    cluster.broker(2).awaitReady();

    records.write("t", 1);
    assertThat(logLines(ELECTION_WAIT_MESSAGE)).isZero();
    cluster.broker(1).restart();
  }

  private void restoredCopyOfRunningBrokerLosesNoRecord(
      ClusterFork cluster, AcknowledgedRecords records) throws Exception {
    awaitAllReplicas(cluster, records);
    cluster.broker(3).stop();
    Path copy = home.resolve("copy");
    cluster.broker(2).freeze();
    copy(cluster.data(2), copy);
    cluster.broker(2).resume();
    records.write("t", 100);
    cluster.broker(2).kill();
    cluster.broker(1).kill();
    ReplicaFiles.delete(cluster.data(2));
    Files.move(copy, cluster.data(2));

    startIntactBrokerLast(cluster, records);
  }

  private void damageInLastWritesLosesNoRecord(ClusterFork cluster, AcknowledgedRecords records)
      throws Exception {
    awaitAllReplicas(cluster, records);
    cluster.broker(3).stop();
    records.write("t", 1, LARGE);
    cluster.broker(2).kill();
    cluster.broker(1).kill();
    zeroSectorOfLargeRecord(ReplicaFiles.segments(cluster.data(2).resolve("t-0")).getLast());

    startIntactBrokerLast(cluster, records);
  }

  /**
   * Starts broker 1 after brokers 2 and 3, which are both missing records, have logged that they
   * are waiting. If broker 2 stored its log end offset just before it was killed, it logs an
   * incomplete replica instead.
   */
  private void startIntactBrokerLast(ClusterFork cluster, AcknowledgedRecords records)
      throws Exception {
    long before = logLines(ELECTION_WAIT_MESSAGE) + logLines(INCOMPLETE);
    cluster.broker(2).restart();
    cluster.broker(3).restart();
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> logLines(ELECTION_WAIT_MESSAGE) + logLines(INCOMPLETE) > before);

    cluster.broker(1).restart();

    awaitAllReplicas(cluster, records);
    records.assertEachIsReadOnce();
  }

  private static void awaitAllReplicas(ClusterFork cluster, AcknowledgedRecords records) {
    List<Integer> nodes = List.of(1, 2, 3);
    nodes.forEach(node -> cluster.broker(node).awaitReady());
    List<Path> replicas = nodes.stream().map(node -> cluster.data(node).resolve("t-0")).toList();
    await()
        .atMost(Duration.ofSeconds(30))
        .ignoreExceptions()
        .untilAsserted(() -> records.assertEachIsOnDisk("t", replicas));
  }

  private long logLines(String text) throws IOException {
    long count = 0;
    for (int node = 1; node <= 3; node++) {
      List<String> log = Files.readAllLines(home.resolve("node" + node + ".log"));
      count += log.stream().filter(line -> line.contains(text)).count();
    }
    return count;
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> tree = Files.walk(from)) {
      for (Path each : tree.toList()) {
        Files.copy(each, to.resolve(from.relativize(each)));
      }
    }
  }

  private static void zeroSectorOfLargeRecord(Path segment) throws IOException {
    String contents = Files.readString(segment, StandardCharsets.ISO_8859_1);
    int position = contents.indexOf(LARGE);
    assertThat(position).isPositive();
    try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.allocate(512), (position / 512 + 1) * 512L);
    }
  }
}
