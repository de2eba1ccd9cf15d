package io.dure.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.base.DataDirectoryHistory;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.wire.PeerHello;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a member reserves a node ID for only one joining broker. */
@Timeout(30)
@Tag("slow")
class NodeIdReservationTest {
  private final ToyServer member;
  private final List<Socket> sockets = new ArrayList<>();

  NodeIdReservationTest() throws IOException {
    var settings = new NetSettings(1 << 20, 4 << 20, 600_000, 100, 1 << 20);
    member = new ToyServer(1, 0, 2, settings, Optional.of(UUID.randomUUID()));
  }

  @AfterEach
  void close() throws IOException {
    member.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  @Test
  void onlyOneOfTwoClaimsOnDifferentEventLoopsSucceeds() throws IOException {
    var arrivals = new AtomicInteger();
    var both = new CompletableFuture<Boolean>();
    // Holds the first hello after its check for a conflict, so that the second can overtake it.
    member.duringAdmission =
        () -> {
          if (arrivals.incrementAndGet() == 2) {
            both.complete(true);
          }
          both.completeOnTimeout(false, 1, TimeUnit.SECONDS).join();
        };
    Socket first = connect();
    Socket second = connect();

    send(second, claim("b"));
    await().until(() -> arrivals.get() == 1);
    send(first, claim("a"));

    assertThat(List.of(readWelcome(first), readWelcome(second))).containsExactly(false, true);
  }

  @Test
  void brokersThatListenOnTheWildcardAddressAreDistinguished() throws IOException {
    assertThat(isAccepted(claim("0.0.0.0"))).isTrue();
    assertThat(isAccepted(claim("0.0.0.0"))).isFalse();
  }

  @Test
  void reservationOutlastsASlowStart() throws IOException {
    PeerHello slow = claim("a");
    assertThat(isAccepted(slow)).isTrue();

    await()
        .during(Duration.ofSeconds(3))
        .pollInterval(Duration.ofMillis(250))
        .failFast(() -> isAccepted(claim("b")))
        .until(() -> member.events.size() == 1);

    assertThat(isAccepted(started(slow))).isTrue();
  }

  @Test
  void reservationEndsWithItsConnection() throws IOException {
    assertThat(isAccepted(claim("a"))).isTrue();

    sockets.getFirst().close();

    await().until(() -> isAccepted(claim("b")));
  }

  @Test
  void brokerWithAConfiguredIdReplacesItsPredecessorAtTheSameAddress() throws IOException {
    assertThat(isAccepted(started(claim("a")))).isTrue();
    assertThat(isAccepted(started(claim("a")))).isTrue();
  }

  private static PeerHello claim(String host) {
    var address = new Endpoint(host, 9092);
    return new PeerHello(
        new NodeId(2), UUID.randomUUID(), Optional.empty(), address, List.of(), List.of());
  }

  private static PeerHello started(PeerHello claim) {
    return claim.withHistory(DataDirectoryHistory.NONE.with(claim.process()));
  }

  private boolean isAccepted(PeerHello hello) throws IOException {
    Socket socket = connect();
    send(socket, hello);
    return readWelcome(socket);
  }

  private Socket connect() throws IOException {
    sockets.add(new Socket(InetAddress.getLoopbackAddress(), member.port()));
    return sockets.getLast();
  }

  private static void send(Socket socket, PeerHello hello) throws IOException {
    Channels.newChannel(socket.getOutputStream()).write(hello.requestFrame());
  }

  private static boolean readWelcome(Socket socket) throws IOException {
    var in = new DataInputStream(socket.getInputStream());
    return PeerHello.readResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())))
        instanceof PeerHello.Response.Welcome;
  }
}
