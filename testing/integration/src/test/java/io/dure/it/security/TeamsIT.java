package io.dure.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.DureProcess.Result;
import io.dure.it.fixture.SecureFork;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two teams with real clients on three secure brokers. */
@Tag("soak")
class TeamsIT {
  private static final int LIMIT_BYTES = 12 << 20;
  private static final String VALUE = "x".repeat(10_000);

  /** For all replicas, the records have twice the size of the limit. */
  private static final int RECORDS = 2 * LIMIT_BYTES / 3 / VALUE.length();

  private static Result dure(SecureFork cluster, String user, String command) throws Exception {
    return cluster.dure(user, "", command.split(" "));
  }

  private static String run(SecureFork cluster, String user, String command) throws Exception {
    return SecureFork.assertSuccess(dure(cluster, user, command)).out();
  }

  private static String awaitOutput(SecureFork cluster, String user, String command, String text)
      throws Exception {
    long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    String out = "";
    while (!out.contains(text) && System.nanoTime() < deadlineNs) {
      out = dure(cluster, user, command).out();
    }
    assertThat(out).contains(text);
    return out;
  }

  private static KafkaProducer<String, String> producer(
      SecureFork cluster, String user, Map<String, String> more) throws IOException {
    Map<String, Object> settings = new HashMap<>(cluster.settings(user));
    settings.put("bootstrap.servers", cluster.bootstrap(3));
    settings.putAll(more);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  @Test
  void fullTeamWaitsWithoutLossWhileAnotherWrites(@TempDir Path directory) throws Exception {
    try (var cluster = SecureFork.start(3, directory)) {
      run(cluster, "admin", "team create web --storage " + LIMIT_BYTES + " --require replicas>=3");
      run(cluster, "admin", "team create pay");
      cluster.create("ann", "--team", "web", "--role", "owner");
      cluster.create("web-api", "--team", "web", "--role", "writer");
      cluster.create("bob", "--team", "pay", "--role", "owner");
      assertThat(dure(cluster, "ann", "topic create web.thin --replicas 1").errors())
          .contains("Team 'web' requires replicas>=3");
      run(cluster, "ann", "topic create web.clicks --partitions 3");
      run(cluster, "bob", "topic create pay.orders");

      try (var web = producer(cluster, "web-api", Map.of("delivery.timeout.ms", "300000"));
          var open =
              producer(
                  cluster,
                  "web-api",
                  Map.of("transactional.id", "web.txn", "transaction.timeout.ms", "300000"));
          var pay =
              producer(cluster, "bob", Map.of("retries", "0", "enable.idempotence", "false"))) {
        try {
          open.initTransactions();
          open.beginTransaction();
          open.send(new ProducerRecord<>("web.clicks", 0, "open", "")).get();
          List<Future<RecordMetadata>> sent = new ArrayList<>();
          for (int i = 0; i < RECORDS; i++) {
            sent.add(web.send(new ProducerRecord<>("web.clicks", i % 3, "k" + i, VALUE)));
          }

          assertThat(awaitOutput(cluster, "web-api", "team show web", "has reached its limit"))
              .contains("web.clicks");
          assertThat(dure(cluster, "admin", "doctor").out()).contains("Team web stores");
          String[] produce = {
            "produce",
            "web.clicks",
            "--timeout",
            "8s",
            "--command-config",
            cluster.client("ann").toString()
          };
          assertThat(
                  DureProcess.runWithDefaultTimeout(cluster.address(1), "late\n", produce).errors())
              .contains("Team web stores");
          pay.send(new ProducerRecord<>("pay.orders", VALUE)).get();
          open.commitTransaction();
          assertThat(run(cluster, "ann", "client list"))
              .contains("web-api")
              .doesNotContain("bob", "unknown");
          assertThat(sent.getLast().isDone()).isFalse();

          run(cluster, "admin", "team alter web --storage 1GiB");
          for (int i = 0; i < RECORDS; i++) {
            assertThat(sent.get(i).get().offset())
                .isGreaterThan(i < 3 ? -1 : sent.get(i - 3).get().offset());
          }
        } finally {
          web.close(Duration.ZERO); // after a failure, its records would wait for their timeout
        }
      }

      assertThat(run(cluster, "bob", "team list")).contains("pay").doesNotContain("web");
      assertThat(dure(cluster, "bob", "team show web").errors()).contains("no such team");
      run(cluster, "ann", "team share web bob --read web.clicks");
      assertThat(run(cluster, "bob", "consume web.clicks --to-end").lines()).hasSize(RECORDS + 1);
      assertThat(run(cluster, "admin", "user delete ann")).contains("removed ann from team web");
      assertThat(run(cluster, "admin", "audit"))
          .contains(
              "created team web",
              "added User:ann as owner of team web",
              "shared topics of team web");
    }
  }
}
