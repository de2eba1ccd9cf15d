package io.dure.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.broker.BrokerParts;
import io.dure.net.login.Accounts;
import io.dure.net.login.Logins;
import io.dure.net.tls.CertificateAuthority;
import io.dure.net.tls.ClientContext;
import io.dure.net.tls.Tls;
import io.dure.net.tls.TlsSettings;
import io.dure.runtime.peer.PeerMessage;
import io.dure.wire.PeerHello;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests which certificates identify a client or a broker, and for how long. */
@Timeout(60)
@Tag("slow")
class TrustedCertificatesTest {
  private static final NetSettings SETTINGS = BrokerParts.netSettings();

  @TempDir private static Path directory;
  private static CertificateAuthority current;
  private static CertificateAuthority old;

  @BeforeAll
  static void issue() throws Exception {
    current = CertificateAuthority.create(directory, "current");
    for (String name : List.of("one", "two", "client")) {
      current.issue(name, 30);
    }
    old = CertificateAuthority.create(directory, "old");
    old.issue("former", 30);
  }

  @BeforeEach
  void trustBoth() throws Exception {
    Files.writeString(trustStore(), pem(current) + pem(old));
  }

  private static Path trustStore() {
    return directory.resolve("trusted.pem");
  }

  private static String pem(CertificateAuthority ca) throws Exception {
    return Files.readString(Path.of(ca.trusting().getOrDefault("ssl.truststore.location", "")));
  }

  private static void dropOld(Tls tls) throws Exception {
    Files.writeString(trustStore(), pem(current));
    tls.reloadNow();
  }

  private static Tls tls(CertificateAuthority ca, String name, String clientAuth) throws Exception {
    Map<String, String> ssl = new HashMap<>(ca.settings(name));
    ssl.put("ssl.truststore.location", trustStore().toString());
    ssl.put("ssl.client.auth", clientAuth);
    return Tls.of(new TlsSettings(ssl, false), true);
  }

  private static ToyServer server(
      int node, Tls tls, Optional<Logins> logins, Optional<BrokerAuthorizer> permissions)
      throws Exception {
    var security =
        new BrokerSecurity(new ListenerSecurity(Optional.of(tls), logins, true), permissions);
    var server = new ToyServer(node, 0, 1, SETTINGS, Optional.empty(), security);
    server.open(new ToyHandlers(server.port()));
    return server;
  }

  private static ToyServer server(int node, Tls tls) throws Exception {
    return server(node, tls, Optional.empty(), Optional.empty());
  }

  private static RawClient connect(ToyServer server, CertificateAuthority ca, String name)
      throws Exception {
    Map<String, String> ssl = new HashMap<>(ca.settings(name));
    ssl.putAll(current.trusting());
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

  private static void send(RawClient client) throws Exception {
    client.send(ApiKeys.METADATA, 8, 1, new MetadataRequestData());
  }

  private static void assertServed(RawClient client) throws Exception {
    send(client);
    assertThat(client.receive().getInt()).isEqualTo(1);
  }

  private static void sendHello(RawClient client) throws Exception {
    var at = new Endpoint("127.0.0.1", 1);
    var hello =
        new PeerHello(new NodeId(7), UUID.randomUUID(), Optional.empty(), at, List.of(), List.of());
    client.out.write(hello.requestFrame().array());
  }

  @Test
  void clientOfDroppedCaIsDisconnectedAtItsNextRequest() throws Exception {
    Tls tls = tls(current, "one", "required");
    try (var server = server(1, tls);
        var former = connect(server, old, "former");
        var client = connect(server, current, "client")) {
      assertServed(former);
      assertServed(client);

      dropOld(tls);

      send(former);
      assertThat(former.isDisconnected()).isTrue();
      assertServed(client);
    }
  }

  @Test
  void brokerCertificateOfDroppedCaNoLongerReplacesLogin() throws Exception {
    Tls tls = tls(current, "one", "none");
    try (var server = server(1, tls, Optional.of(new Accounts().logins()), Optional.empty());
        var requests = connect(server, old, "former");
        var idlePeer = connect(server, old, "former")) {
      assertServed(requests);
      sendHello(idlePeer);
      assertThat(PeerHello.readResponse(idlePeer.receive()))
          .isInstanceOf(PeerHello.Response.Welcome.class);

      dropOld(tls);

      send(requests);
      assertThat(requests.isDisconnected()).isTrue();
      assertThat(idlePeer.isDisconnected()).isTrue();
    }
  }

  @Test
  void clientThatIsNotIdentifiedByItsCertificateStaysConnected() throws Exception {
    Tls tls = tls(current, "one", "none");
    try (var server = server(1, tls);
        var client = connect(server, old, "former")) {
      assertServed(client);
      dropOld(tls);
      assertServed(client);
    }
  }

  @Test
  void brokerOfDroppedCaReceivesNoFurtherMessage() throws Exception {
    Tls tls = tls(current, "one", "none");
    try (var one = server(1, tls);
        var two = server(2, tls(old, "former", "none"))) {
      one.peers.dial(two.endpoint());
      await().until(() -> one.events.contains("connected 2"));

      dropOld(tls);
      one.peers.send(
          new NodeId(2), List.of(new PeerMessage.ControllerRequest(1, ByteBuffer.allocate(1))));

      await().during(Duration.ofMillis(300)).until(two.messages::isEmpty);
    }
  }

  @Test
  void allowEveryoneDoesNotMakeClientCertificateABroker() throws Exception {
    Optional<BrokerAuthorizer> noAcl = Optional.of((_, _) -> BrokerAuthorizer.Decision.NO_ACL);
    try (var one = server(1, tls(current, "one", "required"), Optional.empty(), noAcl);
        var two = server(2, tls(current, "two", "required"), Optional.empty(), noAcl);
        var client = connect(one, current, "client");
        var twin = connect(one, current, "one")) {
      sendHello(client);
      assertThat(client.isDisconnected()).isTrue();
      sendHello(twin);
      assertThat(PeerHello.readResponse(twin.receive()))
          .isInstanceOf(PeerHello.Response.Welcome.class);

      one.peers.dial(two.endpoint());
      two.peers.dial(one.endpoint());
      await().until(() -> one.events.contains("connected 2") && two.events.contains("connected 1"));
    }
  }
}
