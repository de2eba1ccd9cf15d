package io.dure.it.queue;

import static io.dure.it.fixture.ShareQueue.commit;
import static io.dure.it.fixture.ShareQueue.take;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.dure.cli.client.DureAdmin;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.ShareQueue;
import io.dure.rpc.AdminRequest.DescribeQueue;
import io.dure.rpc.ShareStatus;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which records and bytes the responses of a share group contain. */
@Tag("soak")
@Timeout(240)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShareResponsesIT {
  private static final String POISON = "poison";

  @SuppressWarnings("NullAway.Init")
  private ClusterFork cluster;

  @BeforeAll
  void startThreeBrokers(@TempDir Path directory) {
    cluster = ClusterFork.start(3, directory, "auto.create.topics.enable=false");
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({"3, false", "3, true", "1, false", "1, true"})
  void poisonRecordFailsAlone(int brokers, boolean isKilled) throws Exception {
    try (var queue = new ShareQueue(cluster.bootstrap(), "poison-" + brokers + isKilled)) {
      Map<Integer, List<Integer>> replicas = new HashMap<>();
      for (int partition = 0; partition < 6; partition++) {
        replicas.put(partition, List.of(1 + partition % brokers));
      }
      queue.configure("share.record.lock.duration.ms=60000", "share.delivery.count.limit=5");
      queue.create(new NewTopic(queue.name, replicas));
      try (var producer = queue.producer("linger.ms=1000")) {
        for (int i = 0; i < 240; i++) {
          var _ =
              producer.send(
                  new ProducerRecord<>(queue.name, i % 6, null, i == 2 ? POISON : "v" + i));
        }
      }
      for (int delivery = 1; delivery <= 3; delivery++) {
        failAllRecords(queue); // as if each poll had contained all partitions
      }

      while (completed(queue) < 240) {
        if (isKilled) {
          runUntilKilled(queue);
        } else {
          var worker = queue.consumer("fetch.max.wait.ms=500");
          workUntilPoison(worker, () -> completed(queue) == 240);
          worker.close();
        }
      }

      assertThat(statuses(queue).mapToLong(it -> it.summary().failed()).sum()).isEqualTo(1);
    }
  }

  /** A consumer that holds records fetches no more, so further ones take the rest. */
  private void failAllRecords(ShareQueue queue) {
    var workers = new ArrayList<>(List.of(queue.consumer()));
    ShareQueue.until(
        "locks on all records",
        () -> {
          if (!workers.getLast().poll(Duration.ofMillis(200)).isEmpty()) {
            workers.add(queue.consumer());
          }
          return statuses(queue)
                  .flatMap(it -> it.holders().stream())
                  .mapToInt(ShareStatus.Holder::records)
                  .sum()
              == 240;
        });
    workers.reversed().forEach(KafkaShareConsumer::close);
  }

  private static void workUntilPoison(
      KafkaShareConsumer<String, String> worker, BooleanSupplier isDone) {
    while (!isDone.getAsBoolean()) {
      List<ConsumerRecord<String, String>> records = new ArrayList<>();
      worker.poll(Duration.ofMillis(200)).forEach(records::add);
      if (records.stream().anyMatch(it -> it.value().equals(POISON))) {
        return;
      }
      records.forEach(it -> worker.acknowledge(it, ACCEPT));
    }
  }

  /** A worker process that ends without closing its consumer. */
  static final class KilledWorker {
    private KilledWorker() {}

    static void main(String[] args) {
      workUntilPoison(
          new ShareQueue(args[0], args[1]).consumer("fetch.max.wait.ms=500"), () -> false);
      Runtime.getRuntime().halt(0);
    }
  }

  private void runUntilKilled(ShareQueue queue) throws Exception {
    Process worker =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                KilledWorker.class.getName(),
                cluster.bootstrap(),
                queue.name)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      ShareQueue.until(
          "the worker's end", () -> worker.waitFor(200, MILLISECONDS) || completed(queue) == 240);
      assertThat(worker.isAlive() || worker.exitValue() == 0).isTrue();
    } finally {
      worker.destroyForcibly().waitFor();
    }
  }

  private Stream<ShareStatus> statuses(ShareQueue queue) {
    DureAdmin dure = DureAdmin.of(Map.of("bootstrap.servers", cluster.bootstrap()), 10_000);
    return assertDoesNotThrow(() -> dure.call(new DescribeQueue(queue.name))).partitions().stream()
        .flatMap(it -> it.status().stream());
  }

  private long completed(ShareQueue queue) {
    return statuses(queue).mapToLong(it -> it.summary().start()).sum();
  }

  @Test
  void releasedRecordsRecoverInFullResponses() throws Exception {
    int backlog = 20_000;
    try (var queue = new ShareQueue(cluster.bootstrap(), "outage")) {
      queue.configure("share.retry.delay.ms=3000", "share.retry.delay.max.ms=3000");
      queue.configure("share.delivery.count.limit=10"); // four releases make no record suspect
      queue.create();
      try (var producer = queue.producer()) {
        for (int i = 0; i < backlog; i++) {
          var _ = producer.send(new ProducerRecord<>(queue.name, "v" + i));
        }
      }
      var worker = queue.consumer();
      List<Exception> rejections = new ArrayList<>();
      worker.setAcknowledgementCommitCallback(
          (_, error) -> Optional.ofNullable(error).ifPresent(rejections::add));
      int lastDeliveries = 0;
      int polls = 0;
      boolean hasNewRecord = false;
      while (lastDeliveries < backlog || !hasNewRecord) {
        int before = lastDeliveries;
        for (var record : take(worker)) {
          boolean isLast = record.deliveryCount().orElseThrow() == 5;
          boolean isNew = record.value().equals("new");
          worker.acknowledge(record, isLast || isNew ? ACCEPT : RELEASE);
          lastDeliveries += isLast ? 1 : 0;
          hasNewRecord |= isNew;
        }
        if (before == 0 && lastDeliveries > 0) {
          queue.send("new");
        }
        polls += lastDeliveries > 0 ? 1 : 0;
        assertThat(polls).isLessThan(backlog / 100);
      }
      commit(worker);
      assertThat(rejections).as("the errors of acknowledgements").isEmpty();
      assertThat(queue.awaitCompleted(backlog + 1).failed()).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "zstd"})
  void keyOrderSendsOnlyTheAcquiredRecords(String codec) throws Exception {
    try (var queue = new ShareQueue(cluster.bootstrap(), "key-" + codec)) {
      queue.configure("share.ordering=key", "share.isolation.level=read_committed");
      queue.create("retention.ms=-1"); // the records have timestamps from 1970
      var random = new Random(1);
      List<String> values =
          Stream.generate(() -> new BigInteger(500, random).toString(32)).limit(8_000).toList();
      try (var producer =
          queue.producer(
              "batch.size=1000000",
              "linger.ms=5000",
              "compression.type=" + codec,
              "transactional.id=" + queue.name)) {
        producer.initTransactions();
        producer.beginTransaction();
        for (int i = 0; i < values.size(); i++) {
          var _ =
              producer.send(new ProducerRecord<>(queue.name, 0, 1_000L + i, "key", values.get(i)));
        }
        producer.commitTransaction();
      }

      var worker = queue.consumer();
      for (int i = 0; i < 200; i++) {
        List<ConsumerRecord<String, String>> records = take(worker);
        assertThat(records)
            .extracting(ConsumerRecord::offset, ConsumerRecord::timestamp, ConsumerRecord::value)
            .containsExactly(tuple((long) i, 1_000L + i, values.get(i)));
        worker.acknowledge(records.getFirst(), ACCEPT);
      }

      assertThat(worker.metrics().entrySet())
          .filteredOn(it ->
              it.getKey().name().equals("incoming-byte-total")
                  && !it.getKey().tags().containsKey("node-id"))
          .singleElement()
          .satisfies(it -> assertThat((double) it.getValue().metricValue() / 200).isLessThan(500));
    }
  }
}
