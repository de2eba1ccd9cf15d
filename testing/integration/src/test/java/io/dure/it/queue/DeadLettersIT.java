package io.dure.it.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.DureProcess.Result;
import io.dure.it.fixture.Launcher;
import io.dure.it.fixture.ShareQueue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Redrives, large dead letters and cycles, with unmodified clients and three brokers. */
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DeadLettersIT {
  private ClusterFork cluster;

  @BeforeAll
  void startCluster(@TempDir Path directory) throws Exception {
    cluster = ClusterFork.start(3, directory);
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  @Test
  @Tag("check")
  void redriveOfOneAndThenTheRestRepeatsNothing() throws Exception {
    try (ShareQueue queue = queue("rest")) {
      queue.send("a", "b", "c");
      finish(queue, 3, AcknowledgeType.REJECT, 3);
      assertThat(ok("queue redrive rest --last 1 --yes")).contains("redrove 1 record ");
      finish(queue, 1, AcknowledgeType.ACCEPT, 3);

      assertThat(ok("queue dead rest").lines().filter(it -> it.startsWith("dead"))).hasSize(2);
      assertThat(ok("queue describe rest -o json")).contains("\"dead\":3,\"deadNow\":2");
      assertThat(fails("queue redrive rest --topic rest --partition 0 --offset 2"))
          .contains("only dead records");
      assertThat(ok("queue redrive rest --all --yes")).contains("redrove 2 records");
      assertThat(queue.awaitStatus(_ -> true).summary().pending()).isEqualTo(2);

      queue.admin.createTopics(List.of(new NewTopic("other", 1, (short) 3))).all().get();
      queue.send(new ProducerRecord<>("other", "x"));
      assertThat(fails("queue redrive rest --topic other --partition 0 --offset 0"))
          .contains("does not read");
      assertThat(ok("queue describe rest")).doesNotContain("other");
    }
  }

  @Test
  void compactedRecordIsReportedAsDeleted() throws Exception {
    try (ShareQueue queue = queue("table");
        var client = new BackupClient(cluster)) {
      ok(
          "config set topic table cleanup.policy=compact segment.ms=100 min.cleanable.dirty.ratio=0 --yes");
      queue.send("a0", "b0");
      finish(queue, 2, AcknowledgeType.REJECT, 2);
      BackupClient.eventually()
          .pollInterval(Duration.ofMillis(500))
          .until(() -> {
            queue.send("a1");
            return !client.values("table").contains("a0");
          });

      assertThat(fails("queue redrive table --topic table --partition 0 --offset 0"))
          .contains("deletion from the log");
      assertThat(ok("queue redrive table --all --dry-run")).contains("would redrive 1 record ");
      Result all = dure("queue redrive table --all --yes -o json");
      assertThat(all.status()).isOne();
      assertThat(all.out()).contains("\"records\":2,\"redriven\":1,\"pending\":0,\"deleted\":1");
      assertThat(ok("queue redrive table --all --yes")).contains("redrove 0 records");
      assertThat(ok("queue dead table")).containsPattern("deleted .* a0");
    }
  }

  @Test
  void deadLetterOfADeletedTopicIsListedButNotRedriven() throws Exception {
    try (ShareQueue queue = queue("again")) {
      queue.send("old");
      finish(queue, 1, AcknowledgeType.REJECT, 1);
      queue.admin.deleteTopics(List.of("again")).all().get();
    }
    try (var queue = new ShareQueue(cluster.bootstrap(), "again")) {
      queue.create();
      queue.send("new");
      finish(queue, 1, AcknowledgeType.ACCEPT, 1);

      assertThat(fails("queue redrive again --all --yes")).contains("deleted and created again");
      assertThat(ok("queue dead again")).containsPattern("replaced .* old");
    }
  }

  @Test
  void redriveWithoutDeadLettersWaitsForTheHeldRecordOfItsKey() throws Exception {
    try (var queue = new ShareQueue(cluster.bootstrap(), "keyed")) {
      queue.configure("share.ordering=key");
      queue.create();
      queue.send("a0", "a1");
      var worker = queue.consumer();
      worker.acknowledge(ShareQueue.hold(worker).getFirst(), AcknowledgeType.REJECT);
      var held = ShareQueue.hold(worker).getFirst();

      assertThat(ok("queue redrive keyed --all --yes")).contains("redrove 1 record ");
      var other = queue.consumer();
      ShareQueue.until(
          "the redriven record is blocked",
          () -> {
            assertThat(other.poll(Duration.ofMillis(100))).isEmpty();
            return queue.awaitStatus(_ -> true).blocked() == 1;
          });
      worker.acknowledge(held, AcknowledgeType.ACCEPT);
      ShareQueue.commit(worker);
      assertThat(ShareQueue.accept(other, 1).getFirst().value()).isEqualTo("a0");
    }
  }

  @Test
  void largeRecordsFitTheirDeadLetters() throws Exception {
    try (ShareQueue queue = queue("large")) {
      String compressed = "z".repeat(2_000_000);
      try (var zstd = queue.producer("compression.type=zstd", "max.request.size=30000000")) {
        zstd.send(new ProducerRecord<>("large", compressed)).get();
        zstd.send(new ProducerRecord<>("large", "huge", "h".repeat(17 << 20))).get();
      }
      ok("config set topic large max.message.bytes=10000000");
      String plain = "p".repeat(9_000_000);
      try (var producer = queue.producer("max.request.size=10000000")) {
        producer.send(new ProducerRecord<>("large", plain)).get();
      }
      finish(queue, 3, AcknowledgeType.REJECT, 3);

      assertThat(ok("queue describe large")).contains("1 dead letter not fully copied");
      assertThat(queue.awaitDeadLetter(compressed).offset()).isZero();
      assertThat(queue.awaitDeadLetter(plain).offset()).isEqualTo(2);
      assertThat(ok("queue dead large")).containsPattern("huge .* too large to copy");
    }
  }

  @Test
  void cyclesAreRejected() throws Exception {
    String cycle = "its own dead letters";
    try (ShareQueue queue = queue("one")) {
      ok("queue create two --topic dlq.one");

      assertThat(fails("consume one dlq.one --queue one --exec false")).contains(cycle);
      assertThat(fails("queue create one --topic dlq.two")).contains(cycle);
      assertThat(fails("config set group two errors.deadletterqueue.topic.name=dlq.one"))
          .contains(cycle);
      var worker = queue.consumer();
      worker.subscribe(List.of("dlq.two"));
      assertThatThrownBy(() -> worker.poll(ShareQueue.TIMEOUT)).hasMessageContaining(cycle);
    }
  }

  private ShareQueue queue(String name) throws Exception {
    var queue = new ShareQueue(cluster.bootstrap(), name);
    queue.create(new NewTopic(name, Optional.of(1), Optional.empty()));
    ok("queue create %s --topic %1$s".formatted(name));
    return queue;
  }

  /** Acknowledges records, and waits until all offsets before {@code end} are completed. */
  private static void finish(ShareQueue queue, int count, AcknowledgeType type, long end) {
    try (var worker = queue.consumer()) {
      ShareQueue.process(worker, count, _ -> type);
      queue.awaitCompleted(end);
    }
  }

  private String ok(String line) throws Exception {
    Result result = dure(line);
    assertThat(result.status()).as("%s: %s", line, result.errors()).isZero();
    return result.out();
  }

  private String fails(String line) throws Exception {
    Result result = dure(line);
    assertThat(result.status()).as("%s: %s", line, result.out()).isEqualTo(1);
    return result.errors();
  }

  private Result dure(String line) throws Exception {
    List<String> command = new ArrayList<>(Launcher.command());
    command.addAll(List.of((line + " --timeout 40s -b " + cluster.bootstrap()).split(" ")));
    return DureProcess.awaitResult(new ProcessBuilder(command).start(), line, 90);
  }
}
