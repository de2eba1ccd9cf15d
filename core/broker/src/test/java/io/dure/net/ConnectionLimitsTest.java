package io.dure.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.broker.BrokerParts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class ConnectionLimitsTest {
  private static final InetAddress FIRST = InetAddress.ofLiteral("127.0.0.1");
  private static final InetAddress SECOND = InetAddress.ofLiteral("127.0.0.2");

  private static ToyServer server(int node) throws IOException {
    var server = new ToyServer(node, 0, 1, BrokerParts.netSettings());
    server.open(new ToyHandlers(server.port()));
    return server;
  }

  private static RawClient connect(ToyServer server, InetAddress from) throws IOException {
    return new RawClient(new Socket(FIRST, server.port(), from, 0));
  }

  private static boolean isServed(RawClient client) throws IOException {
    client.send(ApiKeys.METADATA, 9, 1, new MetadataRequestData());
    return !client.isDisconnected();
  }

  private static void assertConnects(ToyServer from, ToyServer to) {
    from.peers.dial(to.endpoint());
    await().atMost(Duration.ofSeconds(10)).until(() -> from.events.contains("connected 1"));
  }

  @Test
  void silentConnectionsCountAgainstTheirAddressUntilTheyAreClosed() throws IOException {
    try (var server = server(1)) {
      server.listener.setMaxPerAddress(1, Map.of());
      try (var _ = connect(server, FIRST);
          var excess = connect(server, FIRST);
          var other = connect(server, SECOND)) {
        assertThat(isServed(excess)).isFalse();
        assertThat(isServed(other)).isTrue();
      }
      await().until(() -> server.peers.inbound().slots().addresses() == 0);
      try (var later = connect(server, FIRST)) {
        assertThat(isServed(later)).isTrue();
      }
    }
  }

  @Test
  void brokerDoesNotCountAgainstItsAddress() throws IOException {
    try (var server = server(1);
        var broker = server(2)) {
      server.listener.setMaxPerAddress(1, Map.of());
      assertConnects(broker, server);
      await().until(() -> server.peers.inbound().slots().addresses() == 0);

      try (var client = connect(server, FIRST)) {
        assertThat(isServed(client)).isTrue();
      }
    }
  }

  @Test
  void brokerConnectsWhileItsAddressIsBlockedAndTheRateIsExhausted() throws IOException {
    var rate = new ConnectionRate(1, 3_600);
    rate.set(0);
    try (var server = server(1);
        var broker = server(2)) {
      server.listener.setMaxPerAddress(0, Map.of(SECOND, 5));
      server.listener.setRates(List.of(rate));
      try (var blocked = connect(server, FIRST);
          var allowed = connect(server, SECOND);
          var tooSoon = connect(server, SECOND)) {
        assertThat(isServed(blocked)).isFalse();
        assertThat(isServed(allowed)).isTrue();
        assertThat(isServed(tooSoon)).isFalse();
      }

      assertConnects(broker, server);
    }
  }

  @Test
  void oneAddressCannotExhaustTheReserve() {
    var slots = new ConnectionSlots(2);
    slots.setMaxPerAddress(1, Map.of());
    List<ConnectionSlots.Slot> flood = new ArrayList<>();
    List<Integer> evicted = new ArrayList<>();

    for (int i = 0; i < 1_000; i++) {
      int index = i;
      flood.add(slots.acquire(FIRST, () -> evicted.add(index)));
      assertThat(slots.isOverCapacity()).isFalse();
      evicted.forEach(oldest -> flood.get(oldest).release());
      assertThat(evicted).allMatch(oldest -> oldest == index - ConnectionSlots.RESERVE_PER_ADDRESS);
      evicted.clear();
    }

    assertThat(slots.acquire(SECOND, () -> {}).excess()).isEmpty();
  }

  @Test
  void rateAllowsABurstAndThenSpacesOutConnections() {
    var rate = new ConnectionRate(2, 1);
    rate.set(2);

    assertThat(LongStream.range(0, 7).map(_ -> rate.acquire(0)))
        .containsExactly(0L, 0L, 0L, 0L, 500L, 1_000L, 1_500L);
    LongStream.range(0, 1_000).forEach(_ -> rate.acquire(0));
    assertThat(rate.acquire(ConnectionRate.MAX_WAIT_MS)).isEqualTo(500);
    rate.set(3);
    assertThat(rate.acquire(ConnectionRate.MAX_WAIT_MS)).isZero();
  }
}
