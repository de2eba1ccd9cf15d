package io.dure.it.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a quota throttles only the clients that it applies to. */
class QuotasIT {
  private static final long RUN_NS = 4_000_000_000L;
  private static final TopicPartition PARTITION = new TopicPartition("measured", 0);

  /** A client's results over {@link #RUN_NS}. */
  private record Run(long bytes, double longestWaitMs) {}

  @Test
  void quotaThrottlesOnlyTheLimitedClient(@TempDir Path directory) throws Exception {
    try (ClusterFork cluster =
        ClusterFork.start(1, directory, "console=127.0.0.1:0", "quota.window.num=1")) {
      String limits = "quota set --client-id slow --produce 20KB --consume 20KB";
      assertThat(DureProcess.run(cluster.bootstrap(), "", limits.split(" ")).status()).isZero();
      String topic = "topic create " + PARTITION.topic();
      assertThat(DureProcess.run(cluster.bootstrap(), "", topic.split(" ")).status()).isZero();

      CompletableFuture<Run> slowWriter = async(() -> write(cluster, "slow"));
      Run freeWriter = write(cluster, "free");
      compare(slowWriter.get(), freeWriter);
      CompletableFuture<Run> slowReader = async(() -> read(cluster, "slow"));
      Run freeReader = read(cluster, "free");
      compare(slowReader.get(), freeReader);

      assertThat(DureProcess.run(cluster.bootstrap(), "", "doctor").out())
          .contains("client-id slow exceeded its quota")
          .contains("./dure quota set --client-id slow --produce 40KB")
          .contains("./dure quota set --client-id slow --consume 40KB")
          .doesNotContain("client-id free");
      assertThat(metrics(cluster))
          .contains("dure_throttled_seconds_total{client=\"client-id slow\"")
          .doesNotContain("client-id free");
    }
  }

  private static CompletableFuture<Run> async(Supplier<Run> client) {
    return CompletableFuture.supplyAsync(client);
  }

  private static void compare(Run slow, Run free) {
    assertThat(slow.bytes()).isPositive();
    assertThat(free.bytes()).isGreaterThan(10 * slow.bytes());
    assertThat(slow.longestWaitMs()).isPositive();
    assertThat(free.longestWaitMs()).isZero();
  }

  private static Run write(ClusterFork cluster, String clientId) {
    var bytes = new AtomicLong();
    var unacknowledged = new Semaphore(100);
    try (var producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrap(), "client.id", clientId),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      producer.partitionsFor(PARTITION.topic());
      long endNs = System.nanoTime() + RUN_NS;
      while (unacknowledged.tryAcquire(endNs - System.nanoTime(), TimeUnit.NANOSECONDS)
          && System.nanoTime() < endNs) {
        producer.send(
            new ProducerRecord<>(PARTITION.topic(), PARTITION.partition(), null, new byte[5_000]),
            (_, failure) -> {
              bytes.addAndGet(failure == null ? 5_000 : 0);
              unacknowledged.release();
            });
      }
      var run =
          new Run(bytes.get(), longestWaitMs(producer.metrics(), "produce-throttle-time-max"));
      producer.close(Duration.ZERO);
      return run;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static Run read(ClusterFork cluster, String clientId) {
    long bytes = 0;
    try (var consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", cluster.bootstrap(), "client.id", clientId),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer())) {
      consumer.assign(List.of(PARTITION));
      consumer.seekToBeginning(List.of(PARTITION));
      long endNs = Long.MAX_VALUE;
      while (System.nanoTime() < endNs) {
        for (ConsumerRecord<byte[], byte[]> each : consumer.poll(Duration.ofMillis(100))) {
          endNs = bytes == 0 ? System.nanoTime() + RUN_NS : endNs;
          bytes += each.value().length;
        }
      }
      return new Run(bytes, longestWaitMs(consumer.metrics(), "fetch-throttle-time-max"));
    }
  }

  private static double longestWaitMs(Map<MetricName, ? extends Metric> metrics, String name) {
    return metrics.entrySet().stream()
        .filter(each -> each.getKey().name().equals(name))
        .mapToDouble(each -> (double) each.getValue().metricValue())
        .filter(value -> !Double.isNaN(value))
        .max()
        .orElse(0);
  }

  private static String metrics(ClusterFork cluster) throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      URI uri = URI.create(cluster.broker(1).console() + "/metrics");
      return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
          .body();
    }
  }
}
