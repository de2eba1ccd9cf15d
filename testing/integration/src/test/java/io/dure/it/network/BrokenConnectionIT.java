package io.dure.it.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import io.dure.test.BrokerLinks;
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
 * Tests that a consumer keeps its partitions if its connections are briefly interrupted, for
 * example by a proxy restart.
 */
class BrokenConnectionIT {
  /** Records the partitions that a consumer lost. */
  private static final class LostPartitions implements ConsumerRebalanceListener {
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

  private static KafkaConsumer<String, String> consumer(
      int port, String name, LostPartitions losses) {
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
  void consumerKeepsPartitionsAfterBriefDisconnect(@TempDir Path directory) throws Exception {
    int behindProxy = FreePorts.next();
    int proxyPort = FreePorts.next();
    // Only the clients of the second listener use the proxy.
    try (var proxy = new BrokerLinks(List.of(behindProxy), List.of(proxyPort));
        var cluster =
            ClusterFork.start(
                1,
                directory,
                "listeners=DIRECT://127.0.0.1:{port},PROXIED://127.0.0.1:" + behindProxy,
                "advertised.listeners=DIRECT://127.0.0.1:{port},PROXIED://" + proxy.address(1),
                "listener.security.protocol.map=DIRECT:PLAINTEXT,PROXIED:PLAINTEXT",
                "inter.broker.listener.name=DIRECT")) {
      try (var admin = cluster.admin()) {
        admin
            .createTopics(List.of(new NewTopic("t", 4, (short) 1)))
            .all()
            .get(20, TimeUnit.SECONDS);
      }
      var losses = new LostPartitions();
      try (var victim = consumer(proxyPort, "victim", losses);
          var other = consumer(cluster.port(1), "other", new LostPartitions())) {
        var both = List.of(victim, other);
        poll(30_000, both, () -> victim.assignment().size() == 2 && other.assignment().size() == 2);
        assertThat(victim.assignment()).hasSize(2);
        losses.all.clear();

        proxy.block(BrokerLinks.CLIENT, 1);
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
