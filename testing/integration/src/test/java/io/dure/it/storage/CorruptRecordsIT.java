package io.dure.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.AcknowledgedRecords;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.DureProcess.Result;
import io.dure.it.fixture.ReplicaFiles;
import io.dure.it.fixture.ShareQueue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what clients and operators see after a bit has changed in the only copy of a record. */
@Timeout(180)
@Tag("soak")
class CorruptRecordsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path directory;

  @Test
  @Tag("check")
  void readersReportTheRangeUntilItIsGivenUp() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(1, directory);
        var queue = new ShareQueue(cluster.bootstrap(), "jobs")) {
      queue.create();
      for (String value : List.of("first", "second", "third")) {
        queue.send(value);
      }
      cluster.broker(1).stop();
      ReplicaFiles.flipBitIn(cluster.data(1).resolve("jobs-0"), "second");
      start(cluster, 1);

      Result consumed = dure(cluster, "consume jobs --to-end");
      assertThat(consumed.out()).isEqualTo("first\n");
      assertThat(consumed.errors()).contains("corrupt", "offset 1", "jobs-0");
      assertThat(consumed.status()).isNotZero();
      try (var worker = queue.consumer()) {
        assertThat(ShareQueue.accept(worker, 1).getFirst().value()).isEqualTo("first");
        assertThatThrownBy(() -> ShareQueue.accept(worker, 1)).hasMessageContaining("corrupt");
        assertThat(dure(cluster, "doctor").out())
            .contains("offsets 1 to 1 of jobs-0")
            .doesNotContain("REPLICA_FAILED");

        giveUp(cluster, "jobs");

        await()
            .atMost(TIMEOUT)
            .pollInSameThread()
            .ignoreExceptions() // the worker may have fetched the error once more
            .until(() -> ShareQueue.accept(worker, 1).getFirst().value().equals("third"));
      }
      assertThat(dure(cluster, "consume jobs --to-end").out()).isEqualTo("first\nthird\n");
    }
  }

  @Test
  void secondReplicaCatchesUpOnceTheRangeIsGivenUp() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(3, directory);
        var records = new AcknowledgedRecords(cluster.bootstrap())) {
      cluster.create("orders", List.of(1, 2), Map.of("min.insync.replicas", "1"));
      records.write("orders", 1);
      cluster.broker(2).kill();
      for (int i = 0; i < 3; i++) {
        records.write("orders", 1);
      }
      cluster.broker(1).stop();
      ReplicaFiles.flipBitIn(
          cluster.data(1).resolve("orders-0"), records.values("orders").remove(2));
      cluster.broker(2).restart();
      start(cluster, 1);
      records.write("orders", 10);
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(dure(cluster, "doctor").out())
                  .contains("offsets 2 to 2 of orders-0", "broker accept-damage --topic=orders")
                  .doesNotContain("REPLICA_FAILED", "SLOW_FOLLOWER"));

      giveUp(cluster, "orders");

      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> assertThat(dure(cluster, "doctor").out()).doesNotContain("orders-0"));
      cluster.broker(1).kill();
      records.assertEachIsReadOnce();
    }
  }

  @Test
  void singleBrokerKeepsItsTopicsAfterAMetadataRecordHasChanged() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(1, directory);
        var records = new AcknowledgedRecords(cluster.bootstrap())) {
      for (String topic : IntStream.range(0, 10).mapToObj(it -> "topic" + it).toList()) {
        cluster.create(topic, List.of(1), Map.of());
        records.write(topic, 1);
      }
      cluster.broker(1).stop();
      ReplicaFiles.flipBitIn(cluster.data(1).resolve(ReplicaFiles.METADATA), "topic2");

      start(cluster, 1);

      records.assertEachIsReadOnce();
    }
  }

  private static void start(ClusterFork cluster, int broker) {
    cluster.broker(broker).restart();
    cluster.broker(broker).awaitReady();
  }

  private static void giveUp(ClusterFork cluster, String topic) throws Exception {
    Result result =
        dure(cluster, "broker accept-damage --topic=" + topic + " --partition 0 --yes-lose-data");
    assertThat(result.status()).as(result.errors()).isZero();
  }

  private static Result dure(ClusterFork cluster, String command) throws Exception {
    return DureProcess.run(cluster.bootstrap(), "", command.split(" ", -1));
  }
}
