package io.dure.it.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ShareQueue;
import io.dure.rpc.ShareStatus;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests queues with far more delayed records than a heap of 256 MB could track. */
@Tag("soak")
@Timeout(1_200)
class ShareBacklogIT {
  private static final int COUNT = Integer.getInteger("backlog.records", 10_000_000);
  private static final long DAY_MS = 86_400_000;

  private BrokerFork broker;
  private ShareQueue queue;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    int port = FreePorts.next(1).getFirst();
    broker =
        BrokerFork.start(
            List.of("-Xmx256m"), "broker", port, directory, List.of("--console", "127.0.0.1:0"));
    broker.awaitReady();
    queue = new ShareQueue("127.0.0.1:" + port, "backlog");
    queue.create("share.deliver.later.enable=true");
  }

  @AfterEach
  void stop() throws Exception {
    try {
      queue.close();
    } finally {
      broker.kill();
    }
  }

  /** The times are random, and with key order all keys differ. */
  @ParameterizedTest
  @ValueSource(strings = {"none", "key"})
  void dueRecordsPassDelayedOnesAlsoAfterARestart(String ordering) throws Exception {
    queue.configure("share.ordering=" + ordering);
    var random = new SplittableRandom(1);
    send(record -> {
      long dueMs = System.currentTimeMillis() + DAY_MS + random.nextLong(DAY_MS);
      record.headers().add("dure-deliver-at", Long.toString(dueMs).getBytes(UTF_8));
    });
    var consumer = queue.consumer();
    assertDelivered(consumer, "first");
    assertBacklogIsSmall(COUNT);

    broker.kill();
    broker.restart();
    broker.awaitReady();

    assertDelivered(consumer, "second");
    assertBacklogIsSmall(COUNT);
  }

  @Test
  void dueRecordsPassRetriesOfEverySecondRecord() throws Exception {
    queue.configure("share.retry.delay.ms=3600000", "share.retry.delay.max.ms=3600000");
    send(_ -> {});
    var consumer = queue.consumer("max.poll.records=2000");
    for (int seen = 0; seen < COUNT; ) {
      for (var record : ShareQueue.take(consumer)) {
        consumer.acknowledge(record, record.offset() % 2 == 0 ? RELEASE : ACCEPT);
        seen++;
      }
    }
    ShareQueue.commit(consumer);
    assertBacklogIsSmall(COUNT / 2);

    broker.kill();
    broker.restart();
    broker.awaitReady();

    assertDelivered(consumer, "due");
    assertBacklogIsSmall(COUNT / 2);
  }

  private void send(Consumer<ProducerRecord<String, String>> prepare) throws Exception {
    try (var producer = queue.producer("batch.size=131072", "linger.ms=50")) {
      for (int i = 0; i < COUNT; i++) {
        var record = new ProducerRecord<>(queue.name, "k" + i, "v");
        prepare.accept(record);
        Future<RecordMetadata> sent = producer.send(record);
        if (i % 100_000 == 0) {
          sent.get();
        }
      }
    }
  }

  private void assertDelivered(KafkaShareConsumer<String, String> consumer, String value)
      throws Exception {
    queue.send(new ProducerRecord<>(queue.name, value, value));
    long startMs = System.currentTimeMillis();
    var records = consumer.poll(Duration.ZERO);
    while (records.isEmpty()) {
      records = consumer.poll(Duration.ofSeconds(1));
    }
    System.out.printf("%s arrived after %d ms%n", value, System.currentTimeMillis() - startMs);
    assertThat(records).extracting(ConsumerRecord::value).containsExactly(value);
    records.forEach(it -> consumer.acknowledge(it, ACCEPT));
    ShareQueue.commit(consumer);
  }

  private void assertBacklogIsSmall(int delayed) throws IOException {
    ShareStatus status = queue.awaitStatus(it -> it.summary().delayed() == delayed);
    assertThat(status.problem()).isEmpty();
    System.out.printf("queues %d, groups %d bytes%n", usedBytes("queues"), usedBytes("groups"));
    assertThat(usedBytes("queues")).isLessThan(256_000_000L * 6 / 100);
    assertThat(usedBytes("groups")).isLessThan(2_000_000);
  }

  private long usedBytes(String budget) throws IOException {
    String series = "dure_memory_used_bytes{share=\"%s\"} ".formatted(budget);
    try (var page = URI.create(broker.console() + "/metrics").toURL().openStream()) {
      return new String(page.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith(series))
          .mapToLong(line -> (long) Double.parseDouble(line.substring(series.length())))
          .findFirst()
          .orElseThrow();
    }
  }
}
