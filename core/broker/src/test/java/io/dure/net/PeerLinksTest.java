package io.dure.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.base.ClusterIds;
import io.dure.base.Endpoint;
import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.link.Silence;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.peer.PeerMessage;
import io.dure.wire.PeerHello;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests connections between two brokers over real sockets. */
@Timeout(30)
@Tag("slow")
class PeerLinksTest {
  private static final NetSettings SETTINGS =
      new NetSettings(1 << 20, 4 << 20, 600_000, 100, 1 << 20);
  private static final NodeId TWO = new NodeId(2);
  private static final Optional<UUID> CLUSTER = Optional.of(UUID.randomUUID());

  @Test
  void messagesArriveInOrder() throws Exception {
    try (var one = new ToyServer(1, 0, 1, SETTINGS);
        var two = new ToyServer(2, 0, 2, SETTINGS)) {
      one.peers.dial(two.endpoint());
      soon().until(() -> one.events.contains("connected 2") && two.events.contains("met 1"));

      for (int i = 0; i < 1000; i++) {
        one.peers.send(TWO, List.of(message(i), message(i + 1_000_000)));
      }

      soon().until(() -> two.messages.size() == 2000);
      assertThat(two.messages).startsWith(message(0), message(1_000_000), message(1));
    }
  }

  @Test
  void largeMessagesArriveIntact() throws Exception {
    try (var one = new ToyServer(1, 0, 1, SETTINGS);
        var two = new ToyServer(2, 0, 1, SETTINGS)) {
      one.peers.dial(two.endpoint());
      soon().until(() -> one.events.contains("connected 2"));
      ByteBuffer bytes = ByteBuffer.allocate(5_000_000);
      for (int i = 0; i < bytes.capacity(); i++) {
        bytes.put(i, (byte) i);
      }
      var controllerRequest = new PeerMessage.ControllerRequest(1, bytes);

      one.peers.send(TWO, List.of(message(1), controllerRequest, message(2)));

      soon().until(() -> two.messages.size() == 3);
      assertThat(two.messages).containsExactly(message(1), controllerRequest, message(2));
    }
  }

  @Test
  void peerExitIsDetectedImmediatelyAndRestartedPeerReconnects() throws Exception {
    try (var one = new ToyServer(1, 0, 1, SETTINGS)) {
      int port;
      try (var two = new ToyServer(2, 0, 1, SETTINGS)) {
        port = two.port();
        one.peers.dial(two.endpoint());
        soon().until(() -> one.events.contains("connected 2"));
      }
      soon().until(() -> one.events.contains("gone 2"));
      one.events.clear();

      try (var two = new ToyServer(2, port, 1, SETTINGS)) {
        soon().until(() -> one.events.contains("connected 2"));
        one.peers.send(TWO, List.of(message(1)));
        soon().until(() -> two.messages.contains(message(1)));
      }
    }
  }

  @Test
  void repeatedHandshakeReconnectsWithoutReportingPeerDown() throws Exception {
    try (var one = new ToyServer(1, 0, 1, SETTINGS);
        var two = new ToyServer(2, 0, 1, SETTINGS)) {
      one.peers.dial(two.endpoint());
      soon().until(() -> one.events.contains("connected 2") && two.events.contains("met 1"));
      one.events.clear();
      two.events.clear();

      one.peers.repeatHandshake();

      soon().until(() -> one.events.contains("connected 2") && two.events.contains("met 1"));
      assertThat(one.events).contains("met 2").doesNotContain("gone 2");
    }
  }

  @Test
  void sendQueueOfStalledPeerIsLimited() throws Exception {
    try (var frozen = new ServerSocket();
        var one = new ToyServer(1, 0, 1, SETTINGS)) {
      frozen.bind(new InetSocketAddress("127.0.0.1", 0));
      one.peers.dial(new Endpoint("127.0.0.1", frozen.getLocalPort()));
      try (var socket = frozen.accept()) {
        socket.getOutputStream().write(welcome());
        soon().until(() -> one.events.contains("connected 2"));
        var large = new PeerMessage.ControllerRequest(1, ByteBuffer.allocate(100_000));
        for (int i = 0; i < 1000; i++) {
          one.peers.send(TWO, List.of(large));
        }
        assertThat(one.peers.waitingBytes(TWO))
            .isLessThanOrEqualTo(SETTINGS.peerQueueBytes() + 200_000);
      }
    }
  }

  @Test
  void droppedFramesAreReportedAsReconnect() throws Exception {
    try (var slow = new ServerSocket();
        var one = new ToyServer(1, 0, 1, SETTINGS)) {
      slow.bind(new InetSocketAddress("127.0.0.1", 0));
      one.peers.dial(new Endpoint("127.0.0.1", slow.getLocalPort()));
      try (var socket = slow.accept()) {
        socket.getOutputStream().write(welcome());
        soon().until(() -> one.events.contains("connected 2"));
        var large = new PeerMessage.ControllerRequest(1, ByteBuffer.allocate(100_000));
        // Clear the events first, because the socket buffer may absorb the whole queue during the
        // sends.
        one.events.clear();
        for (int i = 0; i < 1000; i++) {
          one.peers.send(TWO, List.of(large));
        }

        Thread.ofVirtual()
            .start(() -> {
              try {
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
              } catch (IOException e) {
                // the test has finished
              }
            });

        soon().until(() -> one.events.contains("connected 2") && one.peers.waitingBytes(TWO) == 0);
      }
    }
  }

  @Test
  void stalledConnectionIsReplaced() throws Exception {
    try (var frozen = new ServerSocket();
        var one = new ToyServer(1, 0, 1, SETTINGS)) {
      frozen.bind(new InetSocketAddress("127.0.0.1", 0));
      one.peers.dial(new Endpoint("127.0.0.1", frozen.getLocalPort()));
      try (var socket = frozen.accept()) {
        PeerHello hello = helloOfTwo(new Endpoint("127.0.0.1", frozen.getLocalPort()));
        socket.getOutputStream().write(welcome(hello));
        soon().until(() -> one.events.contains("connected 2"));
        var large = new PeerMessage.ControllerRequest(1, ByteBuffer.allocate(100_000));
        soon()
            .until(() -> {
              one.peers.send(TWO, List.of(large));
              return one.peers.waitingBytes(TWO) > SETTINGS.peerQueueBytes() / 2;
            });
        frozen.setSoTimeout(10_000);
        try (var again = frozen.accept()) {
          assertThat(again.isConnected()).isTrue();
          assertThat(one.events).doesNotContain("gone 2");
        }
      }
    }
  }

  @Test
  void idleConnectionWithoutConfirmationsIsReplaced() throws Exception {
    try (var silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        var one = new ToyServer(1, 0, 1, SETTINGS)) {
      silent.setSoTimeout(10_000);
      var address = new Endpoint("127.0.0.1", silent.getLocalPort());
      one.peers.dial(address);
      try (var socket = silent.accept()) {
        socket.getOutputStream().write(welcome(helloOfTwo(address)));

        silent.accept().close();
        assertThat(one.peers.timeouts()).isOne();
        assertThat(one.events).contains("connected 2").doesNotContain("gone 2");
      }
    }
  }

  @Test
  void idleConnectionStaysOpen() throws Exception {
    try (var one = new ToyServer(1, 0, 1, SETTINGS);
        var two = new ToyServer(2, 0, 1, SETTINGS)) {
      one.peers.dial(two.endpoint());
      soon().until(() -> one.peers.isConnected(TWO));

      soon().during(Duration.ofMillis(Silence.MAX_MS + 500)).until(() -> one.peers.timeouts() == 0);
      assertThat(one.events).containsOnlyOnce("connected 2");
    }
  }

  @Test
  void helloOfAnotherProcessEndsTheConnectionToItsPredecessor() throws Exception {
    try (var server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        var one = new ToyServer(1, 0, 1, SETTINGS);
        var fromSuccessor = new Socket("127.0.0.1", one.port())) {
      var address = new Endpoint("127.0.0.1", server.getLocalPort());
      server.setSoTimeout(10_000);
      one.peers.dial(address);
      try (var toPredecessor = server.accept()) {
        toPredecessor.getOutputStream().write(welcome(helloOfTwo(address)));
        soon().until(() -> one.events.contains("connected 2"));

        fromSuccessor.getOutputStream().write(helloOfTwo(address).requestFrame().array());

        server.accept().close();
        assertThat(one.peers.timeouts()).isZero();
      }
    }
  }

  /** Either name may be stale, so neither response says anything about the expected member. */
  @Test
  void responderAtAMembersAddressIsNeitherLinkedNorReported() throws Exception {
    try (var one = new ToyServer(1, 0, 1, SETTINGS, CLUSTER);
        var foreign = new ToyServer(2, 0, 1, SETTINGS, Optional.of(UUID.randomUUID()));
        var three = new ToyServer(3, 0, 1, SETTINGS)) {
      one.peers.onMembers(
          Map.of(
              TWO,
              new Endpoint("localhost", foreign.port()),
              new NodeId(4),
              new Endpoint("localhost", three.port())),
          true);

      soon().until(() -> Collections.frequency(three.events, "met 1") >= 2);
      assertThat(one.events).containsOnly("met 3");
    }
  }

  @Test
  void nodesOfDifferentClustersRejectEachOther() throws Exception {
    UUID first = UUID.randomUUID();
    UUID second = UUID.randomUUID();
    try (var one = new ToyServer(1, 0, 1, SETTINGS, Optional.of(first));
        var two = new ToyServer(2, 0, 1, SETTINGS, Optional.of(second))) {
      one.peers.dial(two.endpoint());
      soon()
          .until(() ->
              one.events.stream()
                  .anyMatch(event ->
                      event.startsWith("refused")
                          && event.contains(ClusterIds.text(first))
                          && event.contains(ClusterIds.text(second))));
      assertThat(one.events).doesNotContain("connected 2");
    }
  }

  @Test
  void handshakeVersionMismatchReportsBothVersions() throws Exception {
    try (var one = new ToyServer(1, 0, 1, SETTINGS);
        var socket = new java.net.Socket("localhost", one.port())) {
      ByteBuffer hello = one.hello.requestFrame();
      hello.putShort(6, (short) 77);
      socket.getOutputStream().write(hello.array());
      var in = new java.io.DataInputStream(socket.getInputStream());
      byte[] response = new byte[in.readInt()];
      in.readFully(response);

      assertThat(in.read()).as("closed").isNegative();
      ByteBuffer frame = ByteBuffer.wrap(response);
      assertThat(PeerHello.readResponse(frame.duplicate()))
          .isInstanceOfSatisfying(
              PeerHello.Response.Rejection.class,
              rejection ->
                  assertThat(rejection.reason())
                      .contains("version 77", "version " + PeerHello.HANDSHAKE_VERSION));
      // A broker of another release must be able to parse the rejection.
      int versionAt = frame.getInt(0) + 4 + 1 + 2 + Short.toUnsignedInt(frame.getShort(5));
      assertThat(frame.getShort(versionAt)).isEqualTo(PeerHello.HANDSHAKE_VERSION);
      frame.putShort(versionAt, (short) 78);
      org.assertj.core.api.Assertions.assertThatThrownBy(() -> PeerHello.readResponse(frame))
          .isInstanceOf(PeerHello.VersionMismatchException.class)
          .hasMessageContaining("version 77");
      assertThat(one.events).noneMatch(event -> event.startsWith("met"));
    }
  }

  @Test
  void duplicateNodeIdIsRejected() throws Exception {
    try (var one = new ToyServer(1, 0, 1, SETTINGS);
        var other = new ToyServer(1, 0, 1, SETTINGS)) {
      one.peers.dial(other.endpoint());
      soon()
          .until(() ->
              one.events.stream().anyMatch(event -> event.contains("broker ID 1 is used by two")));
    }
  }

  /** The member was restarted at that address, and only its hello can announce the new address. */
  @Test
  void memberWithNewAddressIsDialedAtThatAddress() throws Exception {
    Optional<UUID> cluster = Optional.of(UUID.randomUUID());
    try (var one = new ToyServer(1, 0, 1, SETTINGS, cluster);
        var two = new ToyServer(2, 0, 1, SETTINGS, cluster)) {
      two.peers.dial(one.endpoint());

      soon().until(() -> one.events.contains("connected 2"));
    }
  }

  /** The machine lost power, so the connection was never closed. */
  @Test
  void nodeIdIsReleasedAfterOwnerTimesOut() throws Exception {
    var end = new CompletableFuture<Void>();
    try (var one = new ToyServer(1, 0, 1, SETTINGS);
        var before = new ToyServer(2, 0, 1, SETTINGS);
        var after = new ToyServer(2, 0, 1, SETTINGS)) {
      before.peers.dial(one.endpoint());
      soon().until(() -> before.events.contains("connected 1"));
      after.peers.dial(one.endpoint());
      soon().until(() -> after.events.stream().anyMatch(event -> event.contains("is used by two")));

      before.pause(end);
      try {
        soon().until(() -> after.events.contains("connected 1"));
      } finally {
        end.complete(null);
      }
    }
  }

  @Test
  void brokerDropsConnectionToItself() throws Exception {
    try (var one = new ToyServer(1, 0, 1, SETTINGS)) {
      one.peers.dial(new Endpoint("localhost", one.port()));
      await().during(Duration.ofMillis(200)).until(() -> one.events.isEmpty());
    }
  }

  @Test
  void brokerWithTwoAddressesKeepsFirstConnection() throws Exception {
    try (var one = new ToyServer(1, 0, 1, SETTINGS);
        var two = new ToyServer(2, 0, 1, SETTINGS)) {
      var spare = new Endpoint("localhost", two.port());
      one.peers.dial(two.endpoint());
      soon().until(() -> one.events.contains("connected 2"));

      for (int i = 0; i < 2; i++) {
        int hellos = Collections.frequency(two.events, "met 1");
        soon()
            .until(() -> {
              one.peers.dial(spare);
              return Collections.frequency(two.events, "met 1") > hellos;
            });
        one.peers.send(TWO, List.of(message(i)));
        int sent = i;
        soon().until(() -> two.messages.contains(message(sent)));
      }

      assertThat(Collections.frequency(one.events, "connected 2")).isEqualTo(1);
    }
  }

  @Test
  void brokerWithoutACommonVersionIsRejectedWithBothRanges() throws Exception {
    try (var one = new ToyServer(1, 0, 1, SETTINGS);
        var two = new ToyServer(2, 0, 1, SETTINGS);
        var socket = new java.net.Socket("localhost", one.port())) {
      PeerHello later =
          Modified.of(two.hello).with(PeerHello::versions, new PeerHello.Versions(40, 41)).get();
      socket.getOutputStream().write(later.requestFrame().array());
      var in = new java.io.DataInputStream(socket.getInputStream());

      assertThat(PeerHello.readResponse(ByteBuffer.wrap(in.readNBytes(in.readInt()))))
          .isInstanceOfSatisfying(
              PeerHello.Response.Rejection.class,
              rejection ->
                  assertThat(rejection.reason())
                      .contains("version 13", "40 to 41", "one release at a time"));
      assertThat(one.events).noneMatch(event -> event.startsWith("met"));
    }
  }

  @Test
  void brokerOfProtocol12IsToldToUpgradeOrRestart() throws Exception {
    try (var one = new ToyServer(1, 0, 1, SETTINGS);
        var two = new ToyServer(2, 0, 1, SETTINGS);
        var socket = new java.net.Socket("localhost", one.port())) {
      PeerHello earlier =
          Modified.of(two.hello).with(PeerHello::versions, new PeerHello.Versions(11, 12)).get();
      socket.getOutputStream().write(earlier.requestFrame().array());
      var in = new java.io.DataInputStream(socket.getInputStream());

      assertThat(PeerHello.readResponse(ByteBuffer.wrap(in.readNBytes(in.readInt()))))
          .isInstanceOfSatisfying(
              PeerHello.Response.Rejection.class,
              rejection ->
                  assertThat(rejection.reason())
                      .contains(
                          "broker 2",
                          "versions 11 to 12",
                          "one release at a time",
                          "stop all brokers"));
    }
  }

  @Test
  void overlappingVersionRangesAreCompatible() {
    assertThat(PeerHello.Versions.CURRENT.mismatch(new PeerHello.Versions(13, 14))).isEmpty();
    assertThat(PeerHello.Versions.CURRENT.mismatch(new PeerHello.Versions(12, 13))).isEmpty();
  }

  private static PeerHello helloOfTwo(Endpoint address) {
    return new PeerHello(TWO, UUID.randomUUID(), CLUSTER, address, List.of(), List.of());
  }

  private static byte[] welcome() {
    return welcome(helloOfTwo(new Endpoint("x", 1)));
  }

  private static byte[] welcome(PeerHello hello) {
    return PeerHello.responseFrame(0, new PeerHello.Response.Welcome(hello)).array();
  }

  private static PeerMessage message(int n) {
    return new PeerMessage.Replication(PartitionId.METADATA, new ReplicaMessage.Follow(n));
  }

  private static ConditionFactory soon() throws IOException {
    return await().atMost(Duration.ofSeconds(10)).pollInterval(Duration.ofMillis(5));
  }
}
