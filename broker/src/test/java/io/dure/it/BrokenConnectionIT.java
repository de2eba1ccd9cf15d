package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.test.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a consumer keeps its partitions if its connections break for a moment, for example
 * because a proxy restarts.
 */
class BrokenConnectionIT {
  private static final String VICTIM = "victim";

  /** Records the partitions that a consumer lost. */
  private static final class Losses implements ConsumerRebalanceListener {
    final List<String> all = new ArrayList<>();

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      if (!partitions.isEmpty()) {
        all.add("revoked " + partitions);
      }
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
      all.add("lost " + partitions);
    }
  }

  private static KafkaConsumer<String, String> consumer(int port, String name, Losses losses) {
    var consumer =
        new KafkaConsumer<>(
            Map.<String, Object>of(
                "bootstrap.servers",
                "127.0.0.1:" + port,
                "group.id",
                "g",
                "group.protocol",
                "consumer",
                "client.id",
                name,
                "enable.metrics.push",
                false),
            new StringDeserializer(),
            new StringDeserializer());
    consumer.subscribe(List.of("t"), losses);
    return consumer;
  }

  private static void poll(
      long atMostMs, List<KafkaConsumer<String, String>> consumers, BooleanSupplier done) {
    long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(atMostMs);
    while (!done.getAsBoolean() && System.nanoTime() < endNs) {
      consumers.forEach(consumer -> consumer.poll(Duration.ofMillis(50)));
    }
  }

  @Test
  void itKeepsItsPartitions(@TempDir Path folder) throws Exception {
    int door = FreePorts.next();
    try (var cluster = ClusterFork.start(1, folder, "advertised.listeners=127.0.0.1:" + door);
        var proxy = new CuttingProxy(door, cluster.port(1), VICTIM)) {
      try (var admin = cluster.admin()) {
        admin
            .createTopics(List.of(new NewTopic("t", 4, (short) 1)))
            .all()
            .get(20, TimeUnit.SECONDS);
      }
      var losses = new Losses();
      try (var victim = consumer(door, VICTIM, losses);
          var other = consumer(door, "other", new Losses())) {
        var both = List.of(victim, other);
        poll(30_000, both, () -> victim.assignment().size() == 2 && other.assignment().size() == 2);
        assertThat(victim.assignment()).hasSize(2);
        losses.all.clear();

        proxy.cut();
        poll(1_500, both, () -> false);
        proxy.mend();
        poll(8_000, both, () -> false);

        assertThat(losses.all).isEmpty();
        assertThat(victim.assignment()).hasSize(2);
        assertThat(other.assignment()).hasSize(2);
        victim.commitSync(Duration.ofSeconds(5));
      }
    }
  }
}
