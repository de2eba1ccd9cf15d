package io.dure.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.Launcher;
import io.dure.it.fixture.ReplicaFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code dure recover-metadata} after the permanent loss of two of three voters. */
@Timeout(420)
@Tag("soak")
class RecoverMetadataIT {
  @TempDir Path directory;

  @Test
  void survivorBecomesOnlyVoterAndReturningBrokerIsRejectedUntilItFollows() throws Exception {
    var brokers = new ArrayList<BrokerFork>();
    try (ClusterFork cluster = ClusterFork.start(3, directory)) {
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
        admin
            .createTopics(List.of(new NewTopic("orders", 2, (short) 3)))
            .all()
            .get(60, TimeUnit.SECONDS);
      }
      produce(cluster.bootstrap(), "before");
      assertThat(recover("node3").errors()).contains("in use by another broker");
      cluster.close();
      delete(directory.resolve("node1").resolve(ReplicaFiles.METADATA));
      assertThat(recover("node1").out())
          .contains("metadata log: no records, 0 bytes; incomplete: ");
      delete(directory.resolve("node1"));
      byte[] untouched = Files.readAllBytes(directory.resolve("node3/meta.properties"));

      assertThat(recover("node3").out())
          .contains("broker 3 of cluster", "voters 1, 2, 3", "No changes were made")
          .containsPattern(
              "metadata log: offsets \\d+ to \\d+, last epoch \\d+, \\d+ bytes; complete");
      assertThat(recover("node3", "-o", "json").out())
          .startsWith("{\"node\":3,")
          .contains("\"topics\":1", "\"voters\":[1,2,3]")
          .endsWith("\"done\":false}" + System.lineSeparator());
      assertThat(directory.resolve("node3/meta.properties")).hasBinaryContent(untouched);

      DureProcess.Result result = recover("node3", "--yes-lose-data");
      assertThat(result.status()).as(result.errors()).isZero();
      String follow = result.out().replaceFirst("(?s).*--follow (\\S+) .*", "$1");
      assertThat(follow).endsWith(",3@" + cluster.address(3));
      brokers.add(restart(cluster, 3));
      String left = cluster.address(3);
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() ->
              assertThat(DureProcess.run(left, "", "broker", "recover", "--yes-lose-data").status())
                  .isZero());
      produce(left, "alone");

      BrokerFork old = restart(cluster, 2);
      brokers.add(old);
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> old.logTail().contains("belongs to cluster"));
      assertThat(old.stop()).isZero();
      // Both brokers detect the mismatch, so either may be listed first in the message.
      assertThat(old.logTail())
          .contains(
              "broker 2 (" + cluster.address(2) + ")",
              "broker 3 (" + cluster.address(3) + ")",
              "belongs to cluster",
              "recover-metadata");

      assertThat(recover("node2", "--follow", follow, "--yes-lose-data").status()).isZero();
      brokers.add(restart(cluster, 2));
      brokers.getLast().awaitReady();
      DureProcess.Result read = DureProcess.run(cluster.address(2), "", "consume", "orders", "-e");
      assertThat(read.out().lines()).containsExactlyInAnyOrder("before", "alone");
      assertThat(Files.readString(directory.resolve("node3/audit.log")))
          .contains("as the only voter of new cluster");
      assertThat(Files.readString(directory.resolve("node2/audit.log")))
          .contains("to follow broker 3");
    } finally {
      for (BrokerFork broker : brokers) {
        broker.kill();
      }
    }
  }

  private BrokerFork restart(ClusterFork cluster, int node) {
    return BrokerFork.start(node, cluster.port(node), directory, List.of());
  }

  private DureProcess.Result recover(String node, String... more) throws Exception {
    List<String> command = new ArrayList<>(Launcher.fromClasses("io.dure.server.RecoverMain"));
    command.addAll(List.of("--data", directory.resolve(node).toString()));
    command.addAll(List.of(more));
    return DureProcess.awaitResult(new ProcessBuilder(command).start(), "recover-metadata", 60);
  }

  private static void produce(String bootstrap, String value) throws Exception {
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", bootstrap, "enable.metrics.push", false),
            new StringSerializer(),
            new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", value)).get(100, TimeUnit.SECONDS);
    }
  }

  private static void delete(Path tree) throws IOException {
    try (Stream<Path> all = Files.walk(tree)) {
      for (Path each : all.sorted((a, b) -> b.compareTo(a)).toList()) {
        Files.delete(each);
      }
    }
  }
}
