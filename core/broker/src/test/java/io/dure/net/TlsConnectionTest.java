package io.dure.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dure.base.DiskFile;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.net.tls.CertificateAuthority;
import io.dure.net.tls.ClientContext;
import io.dure.net.tls.Tls;
import io.dure.net.tls.TlsSettings;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.storage.FileDisk;
import io.dure.wire.JoinRequest;
import io.dure.wire.PeerHello;
import io.dure.wire.Request;
import io.dure.wire.RequestSink;
import io.dure.wire.Responder;
import io.dure.wire.WireRecords;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests client and broker connections over TLS, and which of them are rejected. */
@Timeout(60)
@Tag("slow")
class TlsConnectionTest {
  private static final NetSettings SETTINGS =
      new NetSettings(1 << 20, 4 << 20, 600_000, 100, 8 << 20);
  private static final NodeId TWO = new NodeId(2);

  @TempDir private static Path directory;
  private static CertificateAuthority trustedCa;
  private static CertificateAuthority untrustedCa;

  @BeforeAll
  static void issue() throws Exception {
    trustedCa = CertificateAuthority.create(directory, "ours");
    trustedCa.issue("broker", 30);
    trustedCa.issue("client", 30);
    untrustedCa = CertificateAuthority.create(directory, "others");
    untrustedCa.issue("stranger", 30);
  }

  private static Tls tls(String clientAuth, boolean allowPlaintext) throws Exception {
    Map<String, String> ssl = new HashMap<>(trustedCa.settings("broker"));
    ssl.put("ssl.client.auth", clientAuth);
    return Tls.of(new TlsSettings(ssl, allowPlaintext), true);
  }

  private static ToyServer server(int node, Optional<Tls> tls) throws IOException {
    return new ToyServer(node, 0, 2, SETTINGS, Optional.empty(), tls);
  }

  private static ToyServer serving(Optional<Tls> tls) throws IOException {
    ToyServer server = server(1, tls);
    server.open(new ToyHandlers(server.port()));
    return server;
  }

  // ---- clients

  private static String describeClusterId(Map<String, String> ssl, ToyServer server)
      throws Exception {
    Map<String, Object> client = new HashMap<>(ssl);
    client.put("bootstrap.servers", "127.0.0.1:" + server.port());
    client.put("default.api.timeout.ms", 5_000);
    client.put("request.timeout.ms", 4_000);
    try (Admin admin = Admin.create(client)) {
      return admin.describeCluster().clusterId().get(10, TimeUnit.SECONDS);
    }
  }

  private static Map<String, String> overTls(Map<String, String> ssl) {
    Map<String, String> all = new HashMap<>(ssl);
    all.put("security.protocol", "SSL");
    return all;
  }

  @Test
  void clientWithCertificateIsServed() throws Exception {
    try (var server = serving(Optional.of(tls("required", false)))) {
      for (String version : List.of("TLSv1.2", "TLSv1.3")) {
        Map<String, String> client = overTls(trustedCa.settings("client"));
        client.put("ssl.enabled.protocols", version);
        assertThat(describeClusterId(client, server)).as(version).isEqualTo("toy");
      }
    }
  }

  @Test
  void stalledHandshakeIsClosed() throws Exception {
    var crowded =
        new NetSettings(1 << 20, 4 << 20, 600_000, 0, 1 << 20); // shortens the handshake timeout
    try (var server =
            new ToyServer(1, 0, 1, crowded, Optional.empty(), Optional.of(tls("required", false)));
        var client = new RawClient(server.port())) {
      client.out.write(new byte[] {0x16, 3, 1, 0});
      assertThat(client.isDisconnected()).isTrue();
    }
  }

  @Test
  void firstReadLargerThanTlsBufferGetsAlert() throws Exception {
    var sent = new CompletableFuture<Boolean>();
    try (var server = server(1, Optional.of(tls("required", false)))) {
      server.pause(sent.completeOnTimeout(false, 5, TimeUnit.SECONDS));
      try (var client = new RawClient(server.port())) {
        // A handshake record with a message of an unknown type, followed by padding.
        byte[] start = {0x16, 3, 3, 0, 4, 99, 0, 0, 0};
        client.out.write(Arrays.copyOf(start, 100_000));
        sent.complete(true);

        assertThat(client.in.read()).as("the type of an alert record").isEqualTo(0x15);
      }
    }
  }

  @Test
  void requiredClientAuthRejectsMissingOrUntrustedCertificate() throws Exception {
    try (var server = serving(Optional.of(tls("required", false)))) {
      assertThatThrownBy(() -> describeClusterId(overTls(trustedCa.trusting()), server))
          .hasRootCauseInstanceOf(SSLException.class);
      Map<String, String> stranger = new HashMap<>(untrustedCa.settings("stranger"));
      stranger.putAll(trustedCa.trusting());
      assertThatThrownBy(() -> describeClusterId(overTls(stranger), server))
          .hasRootCauseInstanceOf(SSLException.class);
    }
  }

  @Test
  void principalIsDerivedFromRequestedCertificate() throws Exception {
    var rules = Map.of("ssl.principal.mapping.rules", "RULE:^CN=(c.*)$/$1/U,RULE:^CN=broker$/b/");
    assertThat(principal("requested", Map.of(), trustedCa, "client")).isEqualTo("User:CN=client");
    assertThat(principal("requested", rules, trustedCa, "client")).isEqualTo("User:CLIENT");
    assertThat(principal("requested", rules, trustedCa, "nobody")).isEqualTo("User:ANONYMOUS");
    assertThat(principal("none", rules, trustedCa, "client")).isEqualTo("User:ANONYMOUS");
    assertThat(principal("none", rules, untrustedCa, "stranger")).isEqualTo("User:ANONYMOUS");
    trustedCa.issue("other", 30);
    assertThatThrownBy(() -> principal("required", rules, trustedCa, "other"))
        .as("no rule matches the certificate")
        .isInstanceOf(IOException.class);
  }

  private static String principal(
      String clientAuth,
      Map<String, String> settings,
      CertificateAuthority issuer,
      String certificateName)
      throws Exception {
    Map<String, String> ssl = new HashMap<>(trustedCa.settings("broker"));
    ssl.put("ssl.client.auth", clientAuth);
    ssl.putAll(settings);
    try (var server = server(1, Optional.of(Tls.of(new TlsSettings(ssl, false), true)));
        var client = secure(server, issuer, certificateName)) {
      var handlers = new ToyHandlers(server.port());
      server.open(handlers);
      client.send(ApiKeys.METADATA, 8, 1, new MetadataRequestData());
      client.receive();
      client.send(ApiKeys.HEARTBEAT, 4, 2, new HeartbeatRequestData());
      return handlers.waiting.take().request().principal();
    }
  }

  @Test
  void certificateIsOptionalWithoutClientAuth() throws Exception {
    Map<String, String> stranger = new HashMap<>(untrustedCa.settings("stranger"));
    stranger.putAll(trustedCa.trusting());
    try (var server = serving(Optional.of(tls("none", false)))) {
      assertThat(describeClusterId(overTls(trustedCa.trusting()), server)).isEqualTo("toy");
      assertThat(describeClusterId(overTls(stranger), server)).isEqualTo("toy");
    }
  }

  @Test
  void clientWithWrongProtocolIsDisconnected() throws Exception {
    try (var secure = serving(Optional.of(tls("none", false)));
        var open = serving(Optional.empty());
        var plain = new RawClient(secure.port())) {
      plain.send(ApiKeys.METADATA, 9, 1, new MetadataRequestData());
      assertThat(plain.isDisconnected()).isTrue();

      assertThatThrownBy(() -> secure(open, trustedCa, "client")).isInstanceOf(IOException.class);
    }
  }

  @Test
  void portServesTlsAndPlaintextWhenPlaintextIsAllowed() throws Exception {
    try (var server = serving(Optional.of(tls("required", true)))) {
      assertThat(describeClusterId(Map.of(), server)).isEqualTo("toy");
      assertThat(describeClusterId(overTls(trustedCa.settings("client")), server)).isEqualTo("toy");
    }
  }

  @Test
  void largeResponsesArriveIntactAtSlowClient() throws Exception {
    byte[] content = new byte[4 << 20];
    new Random(3).nextBytes(content);
    try (FileDisk disk = FileDisk.open(directory.resolve("disk"));
        DiskFile file = disk.open("f");
        var server = server(1, Optional.of(tls("none", false)))) {
      file.write(0, ByteBuffer.wrap(content));
      server.open(new Fetches(file, content.length));
      try (var client = secure(server, trustedCa, "client")) {
        for (int i = 0; i < 5; i++) {
          client.send(ApiKeys.FETCH, 12, i, new FetchRequestData());
        }
        for (int i = 0; i < 5; i++) {
          ByteBuffer frame = client.receive();
          assertThat(frame.getInt()).isEqualTo(i);
          frame.get();
          var body = new FetchResponseData(new ByteBufferAccessor(frame), (short) 12);
          assertThat(WireRecords.bytes(body.responses().getFirst().partitions().getFirst()))
              .isEqualTo(ByteBuffer.wrap(content));
        }
      }
    }
  }

  @Test
  void throttledClientThatKeepsSendingIsNotRead() throws Exception {
    var handlers = new PausingHandlers(20_000);
    try (var server = server(1, Optional.of(tls("none", false)));
        var client = secure(server, trustedCa, "client")) {
      server.open(handlers);
      PausedConnectionTest.flood(client, server, handlers);
      server.close(); // the client can only close its socket when nothing is being sent
    }
  }

  private record Fetches(DiskFile file, int bytes) implements RequestSink {
    @Override
    public Set<ApiKeys> served() {
      return Set.of(ApiKeys.FETCH);
    }

    @Override
    public void dispatch(Request request, Responder responder) {
      var partition = new FetchResponseData.PartitionData().setPartitionIndex(0);
      WireRecords.put(partition, file, 0, bytes);
      responder.respond(
          new FetchResponseData()
              .setResponses(
                  List.of(
                      new FetchResponseData.FetchableTopicResponse()
                          .setTopic("t")
                          .setPartitions(List.of(partition)))));
    }
  }

  // ---- brokers

  @Test
  void brokersCommunicateOverTls() throws Exception {
    try (var one = server(1, Optional.of(tls("none", false)));
        var two = server(2, Optional.of(tls("none", false)))) {
      one.peers.dial(two.endpoint());
      two.peers.dial(one.endpoint());
      soon().until(() -> one.events.contains("connected 2") && two.events.contains("connected 1"));
      var large = new PeerMessage.ControllerRequest(1, ByteBuffer.allocate(5_000_000));
      var small = new PeerMessage.ControllerRequest(2, ByteBuffer.allocate(1));

      one.peers.send(TWO, List.of(large, small));

      soon().until(() -> two.messages.size() == 2);
      assertThat(two.messages).containsExactly(large, small);
    }
  }

  @Test
  void brokerIsAuthenticatedAfterSessionResumption() throws Exception {
    try (var one = server(1, Optional.of(tls("none", false)));
        var two = server(2, Optional.of(tls("none", false)))) {
      one.peers.dial(two.endpoint());
      for (int i = 0; i < 3; i++) {
        soon().until(() -> one.events.contains("connected 2"));
        one.events.clear();
        one.peers
            .repeatHandshake(); // may resume the TLS session without presenting the certificate
      }
      soon().until(() -> one.events.contains("connected 2"));
    }
  }

  @Test
  void helloWithoutTrustedCertificateIsDisconnectedWithoutEffect() throws Exception {
    var hello =
        new PeerHello(
            new NodeId(7),
            UUID.randomUUID(),
            Optional.empty(),
            new Endpoint("127.0.0.1", 1),
            List.of(),
            List.of());
    try (var server = server(1, Optional.of(tls("none", false)))) {
      for (String certificateName : List.of("nobody", "stranger", "client")) {
        try (var client =
            certificateName.equals("stranger")
                ? secure(server, untrustedCa, certificateName)
                : secure(server, trustedCa, certificateName)) {
          client.out.write(hello.requestFrame().array());
          if (certificateName.equals("client")) {
            assertThat(PeerHello.readResponse(client.receive()))
                .isInstanceOf(PeerHello.Response.Welcome.class);
          } else {
            assertThat(client.isDisconnected()).as(certificateName).isTrue();
            assertThat(server.events).isEmpty();
          }
        }
      }
    }
  }

  @Test
  void plaintextNodeReceivesOnlyRejectionReason() throws Exception {
    try (var server = server(1, Optional.of(tls("none", false)));
        var open = server(2, Optional.empty())) {
      open.peers.dial(server.endpoint());

      soon().until(() -> !open.events.isEmpty());
      assertThat(open.events.peek()).startsWith("refused").contains("requires TLS", "--token");
      assertThat(server.events).isEmpty();
    }
  }

  @Test
  void joinRequiresTlsAndRejectionRevealsNoReason() throws Exception {
    try (var server = server(1, Optional.of(tls("none", true)));
        var valid = secure(server, trustedCa, "nobody");
        var invalid = secure(server, trustedCa, "nobody");
        var plain = new RawClient(server.port())) {
      assertThat(sendJoinToken(valid, "valid"))
          .isEqualTo(new JoinRequest.Response.Accepted("the CA"));
      assertThat(sendJoinToken(invalid, "old")).isEqualTo(new JoinRequest.Response.Rejected(""));
      assertThat(sendJoinToken(plain, "valid")).isEqualTo(new JoinRequest.Response.Rejected(""));
    }
  }

  private static JoinRequest.Response sendJoinToken(RawClient client, String token)
      throws IOException {
    client.out.write(JoinRequest.requestFrame(token).array());
    JoinRequest.Response response = JoinRequest.readResponse(client.receive());
    assertThat(client.isDisconnected()).isTrue();
    return response;
  }

  @Test
  void plaintextClusterMigratesToTlsOneBrokerAtATime() throws Exception {
    try (var open = server(1, Optional.empty());
        var both = server(2, Optional.of(tls("none", true)));
        var secure = server(3, Optional.of(tls("none", false)))) {
      open.peers.dial(both.endpoint());
      both.peers.dial(open.endpoint());
      both.peers.dial(secure.endpoint());
      secure.peers.dial(both.endpoint());
      soon()
          .until(() ->
              open.events.contains("connected 2")
                  && both.events.containsAll(List.of("connected 1", "connected 3"))
                  && secure.events.contains("connected 2"));

      open.peers.dial(secure.endpoint());
      secure.peers.dial(open.endpoint());
      await()
          .during(Duration.ofMillis(500))
          .until(
              () -> !open.events.contains("connected 3") && !secure.events.contains("connected 1"));
    }
  }

  // ---- raw connections

  /**
   * Connects with the certificate {@code certificateName} of the given CA, or without a certificate
   * if the name is {@code nobody}.
   */
  private static RawClient secure(
      ToyServer server, CertificateAuthority issuer, String certificateName) throws Exception {
    Map<String, String> ssl =
        new HashMap<>(
            certificateName.equals("nobody") ? Map.of() : issuer.settings(certificateName));
    ssl.putAll(trustedCa.trusting());
    var plain = new Socket("127.0.0.1", server.port());
    plain.setSoTimeout(10_000);
    var socket =
        (SSLSocket)
            ClientContext.of(ssl)
                .getSocketFactory()
                .createSocket(plain, "127.0.0.1", server.port(), true);
    socket.startHandshake();
    return new RawClient(socket);
  }

  private static ConditionFactory soon() {
    return await().atMost(Duration.ofSeconds(20)).pollInterval(Duration.ofMillis(5));
  }
}
