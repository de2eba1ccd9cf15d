package io.dure.it;

import static io.dure.it.ShareQueue.accept;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.rpc.ShareStatus;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a queue with as many waiting records as fit a heap of 512 MB. */
@Tag("soak")
@Timeout(300)
class ShareBacklogIT {
  private static final int MILLION = 1_000_000;

  @Test
  void recordsPassAMillionWaitingOnesUntilTheMemoryIsFull(@TempDir Path directory)
      throws Exception {
    int port = FreePorts.next(1).getFirst();
    BrokerFork broker =
        BrokerFork.start(
            List.of("-Xmx512m"), "broker", port, directory, List.of("--console", "127.0.0.1:0"));
    try (var queue = new ShareQueue("127.0.0.1:" + port, "backlog")) {
      broker.awaitReady();
      queue.create("share.deliver.later.enable=true");
      var consumer = queue.consumer();
      sendForLater(queue, MILLION);
      queue.send("first");
      assertThat(accept(consumer, 1)).hasToString("[first#1]");
      queue.awaitStatus(it -> it.summary().delayed() == MILLION);
      assertThat(usedBytes(broker)).isBetween(10L * MILLION, 25L * MILLION);

      broker.kill();
      broker.restart();
      broker.awaitReady();
      queue.send("second");
      assertThat(accept(consumer, 1)).hasToString("[second#1]");
      queue.awaitStatus(it -> it.summary().delayed() == MILLION);

      sendForLater(queue, MILLION / 2);
      ShareQueue.until(
          "a full window",
          () -> {
            assertThat(consumer.poll(Duration.ofMillis(100))).isEmpty();
            return queue.awaitStatus(_ -> true).problem().isPresent();
          });
      ShareStatus full = queue.awaitStatus(it -> it.problem().isPresent());
      assertThat(full.problem().orElseThrow()).contains("Increase their heap size");
      assertThat(usedBytes(broker)).isLessThan(512L * MILLION * 6 / 100);
    } finally {
      broker.kill();
    }
  }

  private static void sendForLater(ShareQueue queue, int count) throws Exception {
    long dueMs = System.currentTimeMillis() + 3_600_000;
    try (var producer = queue.producer("batch.size=131072", "compression.type=lz4")) {
      for (int i = 0; i < count; i++) {
        var record = new ProducerRecord<String, String>(queue.name, "later");
        record.headers().add("dure-deliver-at", Long.toString(dueMs + i).getBytes(UTF_8));
        Future<RecordMetadata> sent = producer.send(record);
        if (i % 100_000 == 0) {
          sent.get();
        }
      }
    }
  }

  private static long usedBytes(BrokerFork broker) throws IOException {
    String series = "dure_memory_used_bytes{share=\"queues\"} ";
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
