package io.dure.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.net.login.Accounts;
import io.dure.net.login.Logins;
import io.dure.net.login.Mechanism;
import io.dure.net.tls.CertificateAuthority;
import io.dure.net.tls.ClientContext;
import io.dure.net.tls.Tls;
import io.dure.net.tls.TlsSettings;
import io.dure.security.ScramMechanism;
import io.dure.wire.JoinRequest;
import io.dure.wire.PeerHello;
import io.dure.wire.RequestFrame;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests connections from clients, brokers and unknown peers to a listener that requires
 * authentication.
 */
@Timeout(60)
@Tag("slow")
class LoginConnectionTest {
  private static final NetSettings SETTINGS =
      new NetSettings(1 << 20, 4 << 20, 600_000, 100, 8 << 20);

  @TempDir private static Path directory;
  private static CertificateAuthority ca;

  @BeforeAll
  static void issue() throws Exception {
    ca = CertificateAuthority.create(directory, "ours");
    ca.issue("broker", 30);
  }

  private static Accounts accounts() throws Exception {
    return new Accounts()
        .plain("alice", "wonder")
        .store(ScramMechanism.SHA_256, "bob", "builder", 4_096)
        .store(ScramMechanism.SHA_512, "bob", "builder", 16_384);
  }

  private static ToyServer server(
      int node, Accounts accounts, Optional<BrokerAuthorizer> permissions) throws Exception {
    return server(node, Optional.empty(), accounts.logins(), permissions);
  }

  private static ToyServer server(
      int node, Optional<Tls> tls, Logins logins, Optional<BrokerAuthorizer> permissions)
      throws Exception {
    var listener = new ListenerSecurity(tls, Optional.of(logins), true);
    return new ToyServer(
        node, 0, 1, SETTINGS, Optional.empty(), new BrokerSecurity(listener, permissions));
  }

  private static ToyServer serving(Accounts accounts) throws Exception {
    ToyServer server = server(1, accounts, Optional.empty());
    server.open(new ToyHandlers(server.port()));
    return server;
  }

  private static ConditionFactory soon() {
    return await().atMost(Duration.ofSeconds(20)).pollInterval(Duration.ofMillis(5));
  }

  // ---- unmodified clients

  private static String describeClusterId(
      String mechanism, String user, String password, ToyServer server) throws Exception {
    try (Admin admin = Admin.create(client(mechanism, user, password, server))) {
      return admin.describeCluster().clusterId().get(10, TimeUnit.SECONDS);
    }
  }

  private static Map<String, Object> client(
      String mechanism, String user, String password, ToyServer server) {
    String module = mechanism.equals("PLAIN") ? "plain.Plain" : "scram.Scram";
    Map<String, Object> client = new HashMap<>();
    client.put("bootstrap.servers", "127.0.0.1:" + server.port());
    client.put("default.api.timeout.ms", 8_000);
    client.put("request.timeout.ms", 7_000);
    client.put("security.protocol", "SASL_PLAINTEXT");
    client.put("sasl.mechanism", mechanism);
    client.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.%sLoginModule required username=\"%s\" password=\"%s\";"
            .formatted(module, user, password));
    return client;
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
  void kafkaClientAuthenticates(String mechanism) throws Exception {
    try (var server = serving(accounts())) {
      assertThat(describeClusterId(mechanism, "bob", "builder", server)).isEqualTo("toy");
      for (String user : List.of("bob", "nobody")) {
        assertThatThrownBy(() -> describeClusterId(mechanism, user, "wrong", server))
            .hasRootCauseInstanceOf(SaslAuthenticationException.class);
      }
    }
  }

  @Test
  void unsupportedMechanismErrorListsEnabledMechanisms() throws Exception {
    try (var server = serving(accounts().only(Mechanism.PLAIN))) {
      assertThatThrownBy(() -> describeClusterId("SCRAM-SHA-256", "bob", "builder", server))
          .hasRootCauseInstanceOf(UnsupportedSaslMechanismException.class)
          .hasMessageContaining("PLAIN");
    }
  }

  // ---- raw connections

  private static void sendLogin(RawClient client, String user, String password) throws IOException {
    client.send(ApiKeys.SASL_HANDSHAKE, 1, 1, new SaslHandshakeRequestData().setMechanism("PLAIN"));
    byte[] token = ("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8);
    client.send(
        ApiKeys.SASL_AUTHENTICATE, 1, 2, new SaslAuthenticateRequestData().setAuthBytes(token));
  }

  @Test
  void requestsMayBePipelinedAfterAuthentication() throws Exception {
    try (var server = server(1, accounts(), Optional.empty());
        var client = new RawClient(server.port())) {
      var handlers = new ToyHandlers(server.port());
      client.send(ApiKeys.API_VERSIONS, 0, 0, new ApiVersionsRequestData());
      sendLogin(client, "alice", "wonder");
      client.send(ApiKeys.FIND_COORDINATOR, 0, 3, new FindCoordinatorRequestData().setKey("k"));
      server.open(handlers);

      for (int i = 0; i < 3; i++) {
        assertThat(client.receive().getInt()).isEqualTo(i);
      }
      assertThat(handlers.waiting.take().request().principal()).isEqualTo("User:alice");
    }
  }

  @Test
  void authenticationWaitsForConnectionThrottle() throws Exception {
    try (var server = server(1, accounts(), Optional.empty());
        var client = new RawClient(server.port())) {
      var handlers = new ToyHandlers(server.port());
      handlers.connectionWaitMs = 500;
      server.open(handlers);
      long sinceNs = System.nanoTime();
      sendLogin(client, "alice", "wonder");
      assertThat(client.receive().getInt()).isEqualTo(1);
      assertThat(System.nanoTime() - sinceNs).isGreaterThan(499_000_000);
      assertThat(client.receive().getInt()).isEqualTo(2);
    }
  }

  @Test
  void unauthenticatedRequestClosesConnection() throws Exception {
    try (var server = serving(accounts())) {
      try (var client = new RawClient(server.port())) {
        client.send(ApiKeys.METADATA, 9, 1, new MetadataRequestData());
        assertThat(client.isDisconnected()).isTrue();
      }
      try (var client = new RawClient(server.port())) {
        sendLogin(client, "alice", "wrong");
        client.send(ApiKeys.METADATA, 9, 3, new MetadataRequestData());
        assertThat(client.receive().getInt()).isEqualTo(1);
        assertThat(client.receive().getInt()).isEqualTo(2);
        assertThat(client.isDisconnected()).isTrue();
      }
    }
  }

  @Test
  void requestSizeIsLimitedUntilAuthenticated() throws Exception {
    try (var server = serving(accounts())) {
      try (var client = new RawClient(server.port())) {
        client.out.writeInt((512 << 10) + 1);
        assertThat(client.isDisconnected()).isTrue();
      }
      try (var client = new RawClient(server.port())) {
        sendLogin(client, "alice", "wonder");
        client.receive();
        client.receive();
        var large =
            new MetadataRequestData()
                .setTopics(
                    java.util.stream.IntStream.range(0, 700)
                        .mapToObj(i ->
                            new MetadataRequestData.MetadataRequestTopic()
                                .setName("%01000d".formatted(i)))
                        .toList());
        client.send(ApiKeys.METADATA, 8, 3, large);
        assertThat(client.receive().getInt()).isEqualTo(3);
      }
    }
  }

  @Test
  void requestMemoryIsReleasedForEveryAuthenticationOutcome() throws Exception {
    Tls tls = Tls.of(new TlsSettings(ca.settings("broker"), false), true);
    try (var server = server(1, Optional.of(tls), accounts().logins(), Optional.empty())) {
      server.open(new ToyHandlers(server.port()));
      InboundConnections inbound = server.peers.inbound();
      for (String password : List.of("wonder", "wrong")) {
        try (var client = secure(server, ca.trusting())) {
          client.send(ApiKeys.API_VERSIONS, 0, 0, new ApiVersionsRequestData());
          sendLogin(client, "alice", password);
          client.send(ApiKeys.METADATA, 8, 3, new MetadataRequestData());
          for (int i = 0; i < 3; i++) {
            client.receive();
          }
        }
      }
      for (Map<String, String> ssl : List.of(ca.settings("broker"), ca.trusting())) {
        try (var client = secure(server, ssl)) {
          client.out.write(hello().requestFrame().array());
          client.in.read();
        }
        try (var client = secure(server, ssl)) {
          client.send(ApiKeys.METADATA, 8, 3, new MetadataRequestData());
          client.in.read();
        }
      }
      server.listener.setMaxConnections(0); // only brokers may connect now
      try (var client = secure(server, ca.trusting())) {
        client.send(ApiKeys.API_VERSIONS, 0, 0, new ApiVersionsRequestData());
        assertThat(client.isDisconnected()).isTrue();
      }
      soon()
          .untilAsserted(() -> {
            assertThat(inbound.loginMemory().usedBytes()).isZero();
            assertThat(inbound.memory().usedBytes()).isZero();
          });
    }
  }

  /** The server has a single event loop that all connections share. */
  @Test
  void failureResponseIsDelayedWithoutBlockingOtherConnections() throws Exception {
    try (var server = serving(accounts().withFailureDelay(3_000));
        var wrong = new RawClient(server.port())) {
      long startNs = System.nanoTime();
      sendLogin(wrong, "alice", "wrong");
      wrong.receive();

      assertThat(describeClusterId("PLAIN", "alice", "wonder", server)).isEqualTo("toy");
      assertThat(wrong.in.available()).isZero();
      wrong.receive();
      // Timers count whole milliseconds.
      assertThat(Duration.ofNanos(System.nanoTime() - startNs))
          .isGreaterThan(Duration.ofMillis(2_990));
    }
  }

  @Test
  void sessionExpiresUnlessClientReauthenticates() throws Exception {
    try (var server = serving(accounts().withMaxSession(1_500));
        var client = new RawClient(server.port())) {
      sendLogin(client, "alice", "wonder");
      for (int renewals = 0; renewals < 2; renewals++) {
        client.receive();
        assertThat(lifetimeMs(client.receive())).isEqualTo(1_500);
        long untilNs = System.nanoTime() + 1_200_000_000;
        while (System.nanoTime() < untilNs) {
          client.send(ApiKeys.METADATA, 8, 3, new MetadataRequestData());
          assertThat(client.receive().getInt()).isEqualTo(3);
        }
        sendLogin(client, "alice", "wonder");
      }
      client.receive();
      client.receive();
      assertThatThrownBy(
              () -> {
                while (true) {
                  client.send(ApiKeys.METADATA, 8, 3, new MetadataRequestData());
                  client.receive();
                }
              })
          .isInstanceOf(IOException.class);
    }
  }

  private static long lifetimeMs(ByteBuffer response) {
    response.getInt(); // correlation ID
    return new SaslAuthenticateResponseData(new ByteBufferAccessor(response), (short) 1)
        .sessionLifetimeMs();
  }

  @Test
  void kafkaClientReauthenticatesAutomatically() throws Exception {
    try (var server = server(1, accounts().withMaxSession(1_500), Optional.empty());
        Admin admin = Admin.create(client("SCRAM-SHA-256", "bob", "builder", server))) {
      var handlers = new ToyHandlers(server.port());
      server.open(handlers);
      long untilNs = System.nanoTime() + 4_000_000_000L;
      while (System.nanoTime() < untilNs) {
        assertThat(admin.describeCluster().clusterId().get(10, TimeUnit.SECONDS)).isEqualTo("toy");
      }
      assertThat(handlers.clients)
          .as("one bootstrap connection and one broker connection")
          .hasSize(2);
    }
  }

  // ---- brokers

  private static PeerHello hello() {
    return new PeerHello(
        new NodeId(7),
        UUID.randomUUID(),
        Optional.empty(),
        new Endpoint("127.0.0.1", 1),
        List.of(),
        List.of());
  }

  private static Accounts withBrokers(Mechanism mechanism, String user) throws Exception {
    return accounts().brokers(mechanism, user, "between us");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
  void brokersAuthenticateToEachOther(String name) throws Exception {
    Mechanism mechanism = Mechanism.find(name).orElseThrow();
    try (var one = server(1, withBrokers(mechanism, "broker"), Optional.empty());
        var two = server(2, withBrokers(mechanism, "broker"), Optional.empty());
        var other = server(3, withBrokers(mechanism, "someone"), Optional.empty())) {
      one.peers.dial(two.endpoint());
      two.peers.dial(one.endpoint());
      other.peers.dial(one.endpoint());
      soon().until(() -> one.events.contains("connected 2") && two.events.contains("connected 1"));
      await()
          .during(Duration.ofMillis(300))
          .until(() -> !one.events.contains("met 3") && other.events.isEmpty());
    }
  }

  @Test
  void helloRequiresBrokerCredentials() throws Exception {
    try (var server = server(1, withBrokers(Mechanism.PLAIN, "broker"), Optional.empty())) {
      server.open(new ToyHandlers(server.port()));
      for (String user : List.of("", "alice", "broker")) {
        try (var client = new RawClient(server.port())) {
          if (!user.isEmpty()) {
            sendLogin(client, user, user.equals("alice") ? "wonder" : "between us");
            client.receive();
            client.receive();
          }
          client.out.write(hello().requestFrame().array());
          if (user.equals("broker")) {
            assertThat(PeerHello.readResponse(client.receive()))
                .isInstanceOf(PeerHello.Response.Welcome.class);
          } else {
            assertThat(client.isDisconnected()).as(user).isTrue();
            assertThat(server.events).isEmpty();
          }
        }
      }
    }
  }

  @Test
  void aclsDetermineWhichPrincipalsMayActAsBrokers() throws Exception {
    BrokerAuthorizer alice =
        (principal, host) ->
            principal.equals("User:alice")
                ? BrokerAuthorizer.Decision.ALLOWED
                : BrokerAuthorizer.Decision.DENIED;
    try (var server = server(1, withBrokers(Mechanism.PLAIN, "broker"), Optional.of(alice))) {
      server.open(new ToyHandlers(server.port()));
      try (var client = new RawClient(server.port())) {
        sendLogin(client, "alice", "wonder");
        client.receive();
        client.receive();
        client.out.write(hello().requestFrame().array());
        assertThat(PeerHello.readResponse(client.receive()))
            .isInstanceOf(PeerHello.Response.Welcome.class);
      }
      try (var client = new RawClient(server.port())) {
        sendLogin(client, "broker", "between us");
        client.receive();
        client.receive();
        client.out.write(hello().requestFrame().array());
        assertThat(client.isDisconnected()).isTrue();
      }
    }
  }

  @Test
  void brokerWithTrustedCertificateNeedsNoSasl() throws Exception {
    Tls tls = Tls.of(new TlsSettings(ca.settings("broker"), false), true);
    try (var one = server(1, Optional.of(tls), accounts().logins(), Optional.empty());
        var two = server(2, Optional.of(tls), accounts().logins(), Optional.empty())) {
      one.peers.dial(two.endpoint());
      soon().until(() -> one.events.contains("connected 2") && two.events.contains("met 1"));

      two.open(new ToyHandlers(two.port()));
      try (var client = secure(two, ca.settings("broker"))) {
        client.send(ApiKeys.METADATA, 8, 1, new MetadataRequestData());
        assertThat(client.receive().getInt()).isEqualTo(1);
      }
      try (var client = secure(two, ca.trusting())) {
        client.send(ApiKeys.METADATA, 8, 1, new MetadataRequestData());
        assertThat(client.isDisconnected()).isTrue();
      }
    }
  }

  @Test
  void joinTokenReplacesSaslOnlyForJoinRequest() throws Exception {
    Tls tls = Tls.of(new TlsSettings(ca.settings("broker"), false), true);
    try (var server = server(1, Optional.of(tls), accounts().logins(), Optional.empty())) {
      try (var early = secure(server, ca.trusting())) { // before the server accepts requests
        early.out.write(JoinRequest.requestFrame("valid").array());
        assertThat(JoinRequest.readResponse(early.receive()))
            .isEqualTo(new JoinRequest.Response.Accepted("the CA"));
      }
      server.open(new ToyHandlers(server.port()));
      for (String token : List.of("valid", "old")) {
        try (var client = secure(server, ca.trusting())) {
          ByteBuffer join = JoinRequest.requestFrame(token);
          ByteBuffer metadata =
              RequestFrame.encode(ApiKeys.METADATA, (short) 8, 1, "", new MetadataRequestData());
          client.out.write(
              ByteBuffer.allocate(join.remaining() + 4 + metadata.remaining())
                  .put(join)
                  .putInt(metadata.remaining())
                  .put(metadata)
                  .array());
          client.receive();
          assertThat(client.isDisconnected()).as(token).isTrue();
        }
      }
    }
  }

  private static RawClient secure(ToyServer server, Map<String, String> ssl) throws Exception {
    return new RawClient(
        ClientContext.of(ssl)
            .getSocketFactory()
            .createSocket(
                new Socket("127.0.0.1", server.port()), "127.0.0.1", server.port(), true));
  }
}
