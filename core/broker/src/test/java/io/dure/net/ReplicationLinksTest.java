package io.dure.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.dure.base.DataDirectoryHistory;
import io.dure.base.Endpoint;
import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.net.tls.CertificateAuthority;
import io.dure.net.tls.Tls;
import io.dure.net.tls.TlsSettings;
import io.dure.runtime.peer.PeerCodec;
import io.dure.runtime.peer.PeerMessage;
import io.dure.wire.PeerHello;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The connections that each event loop opens for its replicas. */
@Tag("slow")
class ReplicationLinksTest {
  private static final NetSettings SETTINGS =
      new NetSettings(1 << 20, 4 << 20, 600_000, 100, 1 << 20);
  private static final NodeId TWO = new NodeId(2);

  private static final PeerHello FAKE =
      new PeerHello(
          TWO, UUID.randomUUID(), Optional.empty(), new Endpoint("x", 1), List.of(), List.of());

  private int sent;

  @Test
  void loopReplicatesWhileTheFirstLoopIsBlocked() throws Exception {
    var unblocked = new CompletableFuture<Void>();
    try (var one = new ToyServer(1, 0, 3, SETTINGS);
        var two = new ToyServer(2, 0, 3, SETTINGS)) {
      connect(one, two.endpoint());
      one.loop(0).execute(unblocked::join);
      try {
        soon()
            .until(() -> {
              replicate(one, 1);
              replicate(one, 2);
              return two.readers.size() == 2;
            });
      } finally {
        unblocked.complete(null);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void connectionIsReadByTheLoopWithTheIndexOfItsSender(boolean isSecure, @TempDir Path directory)
      throws Exception {
    var authority = CertificateAuthority.create(directory, "ca");
    authority.issue("broker", 30);
    Optional<Tls> tls =
        Optional.of(Tls.of(new TlsSettings(authority.settings("broker"), false), true))
            .filter(_ -> isSecure);
    try (var one = new ToyServer(1, 0, 4, SETTINGS, Optional.empty(), tls);
        var two = new ToyServer(2, 0, 4, SETTINGS, Optional.empty(), tls)) {
      connect(one, two.endpoint());

      // The listener assigns the connections in turn, and would choose other loops.
      for (int loop : List.of(3, 1, 2)) {
        Thread reader = CompletableFuture.supplyAsync(Thread::currentThread, two.loop(loop)).get();
        soon()
            .until(() -> {
              replicate(one, loop);
              return two.readers.contains(reader);
            });
      }
      soon().until(() -> two.messages.size() == sent);
    }
  }

  @Test
  void reservedConnectionsAreLeftToControlConnections() throws Exception {
    try (var one = new ToyServer(1, 0, 2, SETTINGS);
        var two = new ToyServer(2, 0, 3, SETTINGS)) {
      two.listener.setMaxConnections(0);
      connect(one, two.endpoint());

      assertOneReaderReceivesAll(one, two);
    }
  }

  @Test
  void connectionsAreExemptFromTheLimitPerAddressAndLeaveAllSlotsToClients() throws Exception {
    try (var one = new ToyServer(1, 0, 3, SETTINGS);
        var two = new ToyServer(2, 0, 3, SETTINGS)) {
      two.listener.setMaxConnections(16);
      two.listener.setMaxPerAddress(0, Map.of(InetAddress.getByName("127.0.0.2"), 100));
      connect(one, two.endpoint());

      soon()
          .until(() -> {
            replicate(one, 1);
            replicate(one, 2);
            return two.readers.size() == 3;
          });

      ConnectionSlots slots = two.peers.inbound().slots();
      // The control connection has one slot.
      for (int client = 0; client < 15; client++) {
        assertThat(slots.acquire(InetAddress.getByName("127.0.0.2"), () -> {}).excess()).isEmpty();
      }
      assertThat(slots.hasRoomForReplication()).isFalse();
    }
  }

  private void assertOneReaderReceivesAll(ToyServer one, ToyServer two) {
    for (int i = 0; i < 20; i++) {
      replicate(one, 1);
      soon().until(() -> two.messages.size() == sent);
    }
    assertThat(two.readers).hasSize(1);
  }

  @Test
  void silentConnectionIsReplacedByTheControlConnectionIfNoNewOneOpens() throws Exception {
    try (var server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        var one = new ToyServer(1, 0, 2, SETTINGS)) {
      server.setSoTimeout(10_000);
      dialFake(one, server);
      try (Socket control = welcome(server, FAKE)) {
        List<PeerMessage> received = receiveAndConfirm(control);
        soon().until(() -> one.events.remove("connected 2"));
        replicate(one, 1);
        soon().until(() -> received.contains(message(1)));
        try (Socket _ = welcome(server, FAKE)) {
          soon().until(() -> one.events.remove("connected 2"));
          replicate(one, 1); // lost, because records may have caused the silence
          server.accept().close();
          soon().until(() -> one.events.remove("connected 2"));
          replicate(one, 1);

          soon().untilAsserted(() -> assertThat(received).containsExactly(message(1), message(3)));
        }
      }
    }
  }

  @Test
  void anotherProcessAtTheAddressReceivesNoMessages() throws Exception {
    try (var server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        var one = new ToyServer(1, 0, 2, SETTINGS)) {
      server.setSoTimeout(10_000);
      dialFake(one, server);
      try (Socket _ = welcome(server, FAKE)) {
        soon().until(() -> one.events.contains("connected 2"));
        replicate(one, 1);
        PeerHello restarted = Modified.of(FAKE).with(PeerHello::process, UUID.randomUUID()).get();
        try (Socket other = welcome(server, restarted)) {
          other.setSoTimeout(3_000); // before the timeout of a silent connection

          assertThatCode(() -> assertThat(other.getInputStream().read()).isNegative())
              .doesNotThrowAnyException();
        }
      }
    }
  }

  @Test
  void connectionIsAcceptedOnlyWhileItsProcessHasAControlConnection() throws Exception {
    try (var one = new ToyServer(1, 0, 1, SETTINGS);
        var early = new Socket("127.0.0.1", one.port());
        var control = new Socket("127.0.0.1", one.port());
        var replication = new Socket("127.0.0.1", one.port());
        var successor = new Socket("127.0.0.1", one.port())) {
      assertThat(greet(early, FAKE.toReplicate(0)))
          .isInstanceOf(PeerHello.Response.Rejection.class);
      greet(control, FAKE);
      assertThat(greet(replication, FAKE.toReplicate(0)))
          .isInstanceOf(PeerHello.Response.Welcome.class);
      replication.getOutputStream().write(new byte[Integer.BYTES]);
      assertThat(replication.getInputStream().read()).as("the confirmation").isZero();

      PeerHello next = Modified.of(FAKE).with(PeerHello::process, UUID.randomUUID()).get();
      assertThat(greet(successor, next.withHistory(DataDirectoryHistory.NONE.with(next.process()))))
          .isInstanceOf(PeerHello.Response.Welcome.class);
      ByteBuffer body = PeerCodec.encode(List.of(message(1))).getFirst();
      var frame = ByteBuffer.allocate(4 + body.remaining()).putInt(body.remaining()).put(body);
      replication.getOutputStream().write(frame.array());

      assertThat(replication.getInputStream().readNBytes(3)).hasSizeLessThan(3);
      assertThat(one.messages).isEmpty();
    }
  }

  /** Connects as to a member, so that the address is not tried again while its link is open. */
  private static void dialFake(ToyServer from, ServerSocket server) {
    from.peers.onMembers(Map.of(TWO, new Endpoint("127.0.0.1", server.getLocalPort())), true);
  }

  private static void connect(ToyServer from, Endpoint to) {
    from.peers.dial(to);
    soon().until(() -> from.events.contains("connected 2"));
  }

  private void replicate(ToyServer from, int loop) {
    PeerMessage message = message(++sent);
    from.loop(loop).execute(() -> from.peers.sendToReplicas(loop, TWO, List.of(message)));
  }

  private static PeerMessage message(int n) {
    return new PeerMessage.LogStart(new PartitionId(TopicId.ZERO, 1), n, 0, 0);
  }

  private static Socket welcome(ServerSocket server, PeerHello as) throws IOException {
    Socket socket = server.accept();
    frame(socket);
    socket
        .getOutputStream()
        .write(PeerHello.responseFrame(0, new PeerHello.Response.Welcome(as)).array());
    return socket;
  }

  private static PeerHello.Response greet(Socket socket, PeerHello as) throws IOException {
    socket.getOutputStream().write(as.requestFrame().array());
    return PeerHello.readResponse(frame(socket));
  }

  /** Returns a list that receives the socket's messages until it closes. */
  private static List<PeerMessage> receiveAndConfirm(Socket socket) {
    List<PeerMessage> received = new CopyOnWriteArrayList<>();
    Thread.ofVirtual()
        .start(() -> {
          try {
            while (true) {
              received.addAll(PeerCodec.decode(frame(socket)));
              socket.getOutputStream().write(0);
            }
          } catch (IOException e) {
            // the test has finished
          }
        });
    return received;
  }

  private static ByteBuffer frame(Socket socket) throws IOException {
    socket.setSoTimeout(10_000);
    var in = new DataInputStream(socket.getInputStream());
    return ByteBuffer.wrap(in.readNBytes(in.readInt()));
  }

  private static ConditionFactory soon() {
    return await().atMost(Duration.ofSeconds(10)).pollInterval(Duration.ofMillis(5));
  }
}
