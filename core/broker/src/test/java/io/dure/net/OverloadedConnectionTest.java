package io.dure.net;

import static io.dure.memory.Budget.GROUPS;
import static io.dure.memory.Budget.REQUESTS;
import static io.dure.memory.Budget.RESPONSES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.wire.RequestFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests client connections to a broker with a 256 MiB heap and 4 MiB for requests. */
@Timeout(60)
@Tag("slow")
class OverloadedConnectionTest {
  private static final int LARGE_BYTES = 5 << 20;

  private ToyServer server;
  private ToyHandlers handlers;

  @BeforeEach
  void start() throws IOException {
    server = new ToyServer(1, 0, 2, new NetSettings(100 << 20, 4 << 20, 600_000, 100, 1 << 20));
    handlers = new ToyHandlers(server.port());
    server.open(handlers);
  }

  @AfterEach
  void allMemoryIsReleased() {
    try {
      awaitUse(0);
    } finally {
      server.close();
    }
  }

  private void awaitUse(long bytes) {
    await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofSeconds(10))
        .until(() -> server.memory.of(REQUESTS).usedBytes() == bytes);
  }

  /** Sends the first bytes of a Metadata request that is padded to {@link #LARGE_BYTES}. */
  private static void sendLarge(RawClient client, int sentBytes) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(LARGE_BYTES);
    frame.put(RequestFrame.encode(ApiKeys.METADATA, (short) 9, 7, "", new MetadataRequestData()));
    client.out.writeInt(LARGE_BYTES);
    client.out.write(frame.array(), 0, sentBytes);
  }

  private static FindCoordinatorRequestData keys(int count) {
    return new FindCoordinatorRequestData().setCoordinatorKeys(Collections.nCopies(count, ""));
  }

  @Test
  void stalledRequestIsClosedWhenAnotherWaitsForItsMemory() throws Exception {
    try (var stalled = new RawClient(server.port());
        var small = new RawClient(server.port());
        var large = new RawClient(server.port())) {
      sendLarge(stalled, 100_000);
      awaitUse(LARGE_BYTES);
      small.send(ApiKeys.METADATA, 9, 5, new MetadataRequestData());
      assertThat(small.receive().getInt()).isEqualTo(5);
      assertThat(server.memory.of(REQUESTS).evictions()).isZero();

      sendLarge(large, LARGE_BYTES);

      assertThat(large.receive().getInt()).isEqualTo(7);
      assertThat(stalled.isDisconnected()).isTrue();
      assertThat(server.memory.of(REQUESTS).evictions()).isOne();
    }
  }

  @Test
  void requestThatStallsInItsFirstBytesTakesNoMemory() throws Exception {
    try (var stalled = new RawClient(server.port());
        var large = new RawClient(server.port())) {
      sendLarge(stalled, 1_000);
      sendLarge(large, LARGE_BYTES);
      assertThat(large.receive().getInt()).isEqualTo(7);

      stalled.out.write(new byte[LARGE_BYTES - 1_000]);

      assertThat(stalled.receive().getInt()).isEqualTo(7);
    }
  }

  @Test
  void requestLargerThanRemainingHeapIsRejected() throws Exception {
    server.memory.of(GROUPS).add(100 << 20);
    try (var client = new RawClient(server.port())) {
      client.out.writeInt(100 << 20);

      assertThat(client.isDisconnected()).isTrue();
      assertThat(server.memory.of(REQUESTS).rejections()).isOne();
    }
  }

  @Test
  void requestWithTooManyFieldsIsRejected() throws Exception {
    try (var client = new RawClient(server.port())) {
      client.send(ApiKeys.FIND_COORDINATOR, 4, 1, keys(900_000));

      assertThat(client.isDisconnected()).isTrue();
      assertThat(server.memory.of(REQUESTS).rejections()).isOne();
    }
  }

  @Test
  void requestsWithManyFieldsAreServedSequentially() throws Exception {
    try (var first = new RawClient(server.port());
        var second = new RawClient(server.port())) {
      first.send(ApiKeys.FIND_COORDINATOR, 4, 1, keys(30_000));
      ToyHandlers.PendingRequest running = handlers.waiting.poll(10, TimeUnit.SECONDS);
      second.send(ApiKeys.FIND_COORDINATOR, 4, 2, keys(30_000));
      await().atMost(Duration.ofSeconds(10)).until(server.peers.inbound().memory()::hasWaiters);
      assertThat(handlers.waiting).isEmpty();

      running.responder().respond(new FindCoordinatorResponseData());
      handlers
          .waiting
          .poll(10, TimeUnit.SECONDS)
          .responder()
          .respond(new FindCoordinatorResponseData());

      assertThat(first.receive().getInt()).isEqualTo(1);
      assertThat(second.receive().getInt()).isEqualTo(2);
    }
  }

  @Test
  void responseAboveAnEighthOfTheHeapClosesTheConnection() throws Exception {
    try (var client = new RawClient(server.port())) {
      client.send(ApiKeys.FIND_COORDINATOR, 4, 1, keys(1));
      var entry = new FindCoordinatorResponseData.Coordinator().setKey("k".repeat(30_000));

      handlers
          .waiting
          .poll(10, TimeUnit.SECONDS)
          .responder()
          .respond(
              new FindCoordinatorResponseData().setCoordinators(Collections.nCopies(1_200, entry)));

      assertThat(client.isDisconnected()).isTrue();
      assertThat(server.memory.of(RESPONSES).rejections()).isOne();
    }
  }
}
