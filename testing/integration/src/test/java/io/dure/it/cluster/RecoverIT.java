package io.dure.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code dure broker recover} after the permanent loss of two of a partition's three brokers.
 */
@Timeout(420)
@Tag("soak")
class RecoverIT {
  @TempDir Path directory;

  @Test
  @Tag("check")
  void recoverReportsPossibleLossAndActsOnlyWhenConfirmed() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(3, directory)) {
      cluster.join(directory);
      String bootstrap = cluster.address(1) + "," + cluster.address(2);
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
        admin
            .createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(4, 3, 1)))))
            .all()
            .get(60, TimeUnit.SECONDS);
      }
      produce(bootstrap, "before");
      assertThat(DureProcess.run(bootstrap, "", "broker", "recover").out())
          .contains("nothing to recover");

      cluster.broker(3).kill();
      cluster.broker(4).kill();
      await()
          .atMost(Duration.ofSeconds(120))
          .untilAsserted(() -> {
            DureProcess.Result output = DureProcess.run(bootstrap, "", "broker", "recover");
            assertThat(output.out())
                .contains("orders-0", "3, 4", "No changes were made", "--yes-lose-data")
                .containsPattern("orders-0 +3 +offline +- .*unknown")
                .containsPattern(
                    "orders-0 +1 +live +0 +0 .*undamaged; would become leader \\(longest"
                        + " surviving replica\\)");
          });
      int best = wouldLead(bootstrap);
      assertThat(audit()).doesNotContain("unclean");

      await()
          .atMost(Duration.ofSeconds(120))
          .untilAsserted(() -> {
            DureProcess.Result done =
                DureProcess.run(bootstrap, "", "broker", "recover", "orders", "--yes-lose-data");
            assertThat(done.status()).as(done.out() + done.errors()).isZero();
          });
      assertThat(audit()).contains("dure-cli at 127.0.0.1", "orders[0]", "orders-0 NONE");
      assertThat(leader(bootstrap)).isEqualTo(best);
      produce(bootstrap, "after");
    }
  }

  private static int wouldLead(String bootstrap) throws Exception {
    String output =
        DureProcess.run(bootstrap, "", "broker", "recover", "orders", "-o", "json").out();
    assertThat(output)
        .contains("\"done\":false", "{\"broker\":4,\"live\":false}", "\"lacking\":0")
        .contains(
            "{\"broker\":1,\"live\":true,\"complete\":true,\"flaw\":null,\"start\":0,\"end\":1,");
    Matcher best = Pattern.compile("\"wouldLead\":(\\d)").matcher(output);
    assertThat(best.find()).as(output).isTrue();
    return Integer.parseInt(best.group(1));
  }

  private static int leader(String bootstrap) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      return admin
          .describeTopics(List.of("orders"))
          .allTopicNames()
          .get(60, TimeUnit.SECONDS)
          .get("orders")
          .partitions()
          .getFirst()
          .leader()
          .id();
    }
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

  /** Returns the audit logs of the brokers that may have handled the command. */
  private String audit() throws IOException {
    var text = new StringBuilder();
    for (int node = 1; node <= 2; node++) {
      Path log = directory.resolve("node" + node).resolve("audit.log");
      text.append(Files.exists(log) ? Files.readString(log) : "");
    }
    return text.toString();
  }
}
