package io.dure.it.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Repository;
import io.dure.client.ShareFetchRounds;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.DureProcess.Result;
import io.dure.it.fixture.Launcher;
import io.dure.it.fixture.ShareQueue;
import io.dure.text.ShellWord;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Runs the shell worker on three brokers, with partitions that are empty or new to the queue. */
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class QueueWorkerIT {
  private static final Pattern SHELL_BLOCK = Pattern.compile("(?ms)^```sh\\n(.*?)^```");

  private ClusterFork cluster;
  private Path directory;

  @BeforeAll
  void startThreeBrokers(@TempDir Path temporary) throws Exception {
    directory = temporary;
    cluster = ClusterFork.start(3, directory, "console=127.0.0.1:0");
    String command = ShellWord.join(Launcher.command());
    Path launcher = directory.resolve("dure");
    Files.writeString(
        launcher,
        "#!/bin/sh\nexec timeout -s KILL 150 %s \"$@\" -b %s --timeout 25s\n"
            .formatted(command, cluster.bootstrap()));
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  @Test
  void quickStartEndsWithAnEmptyPartition() throws Exception {
    String page = Files.readString(Repository.file("docs/develop/queues.md"));
    String quickStart = SHELL_BLOCK.matcher(page).results().findFirst().orElseThrow().group(1);
    assertThat(quickStart).contains("-p 3", "--to-end");

    String output = "";
    for (String line : quickStart.replace("-p 3", "-p 4").lines().toList()) {
      output = ok(line);
    }

    assertThat(output).contains("poison");
  }

  @Test
  void workerEndsIfTheLeaderChoseTheStartOfAnEmptyPartition() throws Exception {
    ok("./dure topic create sparse -p 4 && ./dure produce sparse -m one");
    ok("./dure config set group sparse share.auto.offset.reset=earliest");

    assertThat(ok("./dure consume sparse --queue sparse --to-end")).isEqualTo("one\n");
  }

  @Test
  void lagIncludesAPartitionThatWasAddedWithoutWorkers() throws Exception {
    ok("./dure topic create grown -p 1 && ./dure queue create grown --topic grown --start latest");
    try (var queue = new ShareQueue(cluster.bootstrap(), "grown")) {
      queue.admin.createPartitions(Map.of("grown", NewPartitions.increaseTo(2))).all().get();
    }
    ok("seq 100 | ./dure produce grown --partition 1");

    assertThat(ok("./dure queue describe grown -o json")).contains("\"lag\":100");
    assertThat(ok("./dure queue list")).containsPattern("grown .* 100 ");
    assertThat(ok("./dure topic describe grown")).contains("queue grown  lag 100");
    assertThat(get(1, "/metrics") + get(2, "/metrics") + get(3, "/metrics"))
        .contains("dure_queue_lag_records{group=\"grown\"} 100");
    assertThat(get(1, "/api/group?group=grown")).contains("\"lag\":100");
    assertThat(ok("./dure consume grown --queue grown --to-end").lines()).hasSize(100);
  }

  @Test
  void backlogOfOneBrokerIsFetchedWithoutWaitingAtTheOthers() throws Exception {
    Duration wait = Duration.ofSeconds(10);
    try (var queue = new ShareQueue(cluster.bootstrap(), "skewed")) {
      // Broker 2 leads only the first partition, which has the records.
      var replicas = new HashMap<Integer, List<Integer>>();
      for (int index = 0; index < 8; index++) {
        replicas.put(index, List.of(index == 0 ? 2 : index == 1 ? 3 : 1));
      }
      queue.create(new NewTopic("skewed", replicas));
      for (int i = 0; i < 30; i++) {
        queue.send(new ProducerRecord<>("skewed", 0, null, "job"));
      }
      try (var consumer = consumer("skewed", wait)) {
        accept(consumer, ShareQueue.TIMEOUT);
        double before = fetches(consumer);
        for (int offset = 1; offset < 30; offset++) {
          var record = accept(consumer, wait.minusSeconds(1));
          assertThat(record.offset()).isEqualTo(offset);
          assertThat(record.deliveryCount()).contains((short) 1);
        }
        assertThat(fetches(consumer) - before).isLessThanOrEqualTo(3 * 30);
      }
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void idleConsumerWaitsOncePerRoundAlsoWhileABrokerIsDown() throws Exception {
    Duration wait = Duration.ofMillis(200);
    try (var queue = new ShareQueue(cluster.bootstrap(), "idle");
        var consumer = consumer("idle", wait)) {
      queue.create(new NewTopic("idle", Map.of(0, List.of(1), 1, List.of(2), 2, List.of(3))));
      for (int index = 0; index < 3; index++) {
        queue.send(new ProducerRecord<>("idle", index, null, "job"));
        accept(consumer, ShareQueue.TIMEOUT);
      }
      assertWaitsOncePerRound(consumer, wait);

      cluster.broker(3).kill();
      assertWaitsOncePerRound(consumer, wait);
      for (int index = 0; index < 2; index++) {
        queue.send(new ProducerRecord<>("idle", index, null, "job"));
        assertThat(accept(consumer, ShareQueue.TIMEOUT).partition()).isEqualTo(index);
      }
    }
  }

  /** A slow machine only lowers the number of fetches. The bound allows for failed requests. */
  private static void assertWaitsOncePerRound(
      ShareConsumer<byte[], byte[]> consumer, Duration wait) {
    long startNs = System.nanoTime();
    double before = fetches(consumer);
    assertThat(consumer.poll(wait.multipliedBy(10))).isEmpty();
    double fetches = fetches(consumer) - before;
    long rounds = (System.nanoTime() - startNs) / wait.toNanos();
    assertThat(fetches).isLessThanOrEqualTo(2 * 3 * rounds);
  }

  private ShareConsumer<byte[], byte[]> consumer(String name, Duration wait) {
    var consumer =
        ShareFetchRounds.consumer(
            Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "group.id",
                name,
                "share.acknowledgement.mode",
                "explicit",
                "share.acquire.mode",
                "record_limit",
                "allow.auto.create.topics",
                false,
                "max.poll.records",
                1,
                "fetch.max.wait.ms",
                (int) wait.toMillis()));
    consumer.subscribe(List.of(name));
    return consumer;
  }

  private static ConsumerRecord<byte[], byte[]> accept(
      ShareConsumer<byte[], byte[]> consumer, Duration timeout) {
    ConsumerRecords<byte[], byte[]> records = consumer.poll(timeout);
    assertThat(records).hasSize(1);
    records.forEach(consumer::acknowledge);
    consumer.commitSync();
    return records.iterator().next();
  }

  private static double fetches(ShareConsumer<byte[], byte[]> consumer) {
    return (Double)
        consumer.metrics().values().stream()
            .filter(it -> it.metricName().name().equals("fetch-total"))
            .findFirst()
            .orElseThrow()
            .metricValue();
  }

  private String get(int node, String path) throws Exception {
    try (InputStream page =
        URI.create(cluster.broker(node).console() + path).toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private String ok(String line) throws Exception {
    Process process =
        new ProcessBuilder("/bin/sh", "-c", line).directory(directory.toFile()).start();
    process.getOutputStream().close();
    Result result = DureProcess.awaitResult(process, line, 200);
    assertThat(result.status()).as("%s: %s%s", line, result.out(), result.errors()).isZero();
    return result.out();
  }
}
