package io.dure.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests connections of clients that are throttled by their quotas. */
@Timeout(30)
@Tag("slow")
class PausedConnectionTest {
  private static final NetSettings SETTINGS =
      new NetSettings(1 << 20, 4 << 20, 600_000, 100, 1 << 20);

  private static long ms(long ns) {
    return TimeUnit.NANOSECONDS.toMillis(ns);
  }

  @Test
  void responseIsImmediateAndNextRequestIsThrottled() throws Exception {
    var handlers = new PausingHandlers(600);
    try (var server = new ToyServer(1, 0, 1, SETTINGS);
        var client = new RawClient(server.port());
        var other = new RawClient(server.port())) {
      server.open(handlers);
      client.send(ApiKeys.PRODUCE, 9, 1, new ProduceRequestData());
      assertThat(client.receive().getInt()).isEqualTo(1);
      client.send(ApiKeys.PRODUCE, 9, 2, new ProduceRequestData());
      other.send(ApiKeys.PRODUCE, 9, 3, new ProduceRequestData());
      assertThat(other.receive().getInt()).isEqualTo(3);
      assertThat(client.receive().getInt()).isEqualTo(2);

      List<Long> takenNs = List.copyOf(handlers.receivedNs());
      assertThat(ms(takenNs.get(2) - takenNs.get(0))).isGreaterThanOrEqualTo(599);
      assertThat(takenNs.get(1)).isLessThan(takenNs.get(2));
    }
  }

  /**
   * Sends requests of 30 kB without reading the responses, and checks that the server reads only a
   * few of them before the pause and retains none.
   */
  static void flood(RawClient client, ToyServer server, PausingHandlers handlers) {
    Thread.ofVirtual()
        .start(() -> {
          var request = new ProduceRequestData().setTransactionalId("x".repeat(30_000));
          try {
            for (int i = 0; i < 1_000; i++) {
              client.send(ApiKeys.PRODUCE, 9, i, request);
            }
          } catch (IOException _) {
            // The test has closed the connection.
          }
        });
    var before = new AtomicInteger();
    await()
        .during(Duration.ofMillis(500))
        .atMost(Duration.ofSeconds(10))
        .until(() -> {
          int taken = handlers.receivedNs().size();
          return taken > 0
              && taken == before.getAndSet(taken)
              && server.peers.inbound().memory().acquiredBytes() == 0;
        });
    assertThat(before.get()).isLessThan(30);
  }

  @Test
  void throttledClientIsNotReadAndUsesNoMemory() throws Exception {
    var handlers = new PausingHandlers(20_000);
    try (var server = new ToyServer(1, 0, 1, SETTINGS);
        var client = new RawClient(server.port())) {
      server.open(handlers);
      flood(client, server, handlers);
    }
  }

  @Test
  void connectionThrottleDelaysClientsButNotBrokers() throws Exception {
    try (var server = new ToyServer(1, 0, 1, SETTINGS);
        var other = new ToyServer(2, 0, 1, SETTINGS);
        var client = new RawClient(server.port())) {
      var handlers = new ToyHandlers(server.port());
      handlers.connectionWaitMs = 500;
      server.open(handlers);
      long sinceNs = System.nanoTime();
      client.send(ApiKeys.METADATA, 9, 1, new MetadataRequestData());
      client.send(ApiKeys.METADATA, 9, 2, new MetadataRequestData());
      assertThat(client.receive().getInt()).isEqualTo(1);
      assertThat(ms(System.nanoTime() - sinceNs)).isGreaterThanOrEqualTo(499);
      assertThat(client.receive().getInt()).isEqualTo(2);

      handlers.connectionWaitMs = 60_000;
      other.peers.dial(server.endpoint());
      await().atMost(Duration.ofSeconds(5)).until(() -> other.events.contains("connected 1"));
    }
  }
}
