package io.dure.mirror.link;

import static io.dure.mirror.link.LinkCalls.LIST;
import static io.dure.mirror.link.LinkCalls.outcome;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.dure.base.Endpoint;
import io.dure.net.tls.CertificateAuthority;
import io.dure.wire.WireError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS and SASL on the links to sources. */
class SourceLoginTest {
  private static final String SECRET = "hunter2";
  private static CertificateAuthority ca;
  private static CertificateAuthority otherCa;
  private static SSLContext serverTls;

  @BeforeAll
  static void issueCertificates(@TempDir Path directory) throws Exception {
    ca = CertificateAuthority.create(directory, "ours");
    otherCa = CertificateAuthority.create(directory, "other");
    ca.issue("node", 30);
    try (var factory = new DefaultSslEngineFactory()) {
      factory.configure(new ConfigDef().withClientSslSupport().parse(ca.settings("node")));
      serverTls = factory.sslContext();
    }
  }

  private static Map<String, String> tls(CertificateAuthority trusted) throws IOException {
    return new HashMap<>(
        Map.of(
            "security.protocol",
            "SSL",
            "ssl.truststore.certificates",
            Files.readString(trusted.certificate())));
  }

  private static Map<String, String> sasl(String mechanism, String jaas) {
    return new HashMap<>(
        Map.of(
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            mechanism,
            "sasl.jaas.config",
            "org.apache.kafka.common.security." + jaas));
  }

  private static Map<String, String> plain() {
    return sasl("PLAIN", "plain.PlainLoginModule required username=u password=" + SECRET + ";");
  }

  private static List<String> tokens(ScriptedBroker broker) {
    return broker.requests.stream()
        .filter(it -> it.api() == ApiKeys.SASL_AUTHENTICATE)
        .map(it ->
            new String(
                ((SaslAuthenticateRequestData) it.body()).authBytes(), StandardCharsets.UTF_8))
        .toList();
  }

  @Test
  @Tag("slow")
  void largeRequestAndResponsePassThroughTls() throws Exception {
    byte[] records = new byte[1 << 20];
    new Random(1).nextBytes(records);
    var request = new FetchRequestData();
    for (int i = 0; i < 2_000; i++) {
      request.topics().add(new FetchRequestData.FetchTopic().setTopic("t".repeat(249)));
    }
    try (var broker = new ScriptedBroker(serverTls.getServerSocketFactory());
        SourceLink link = LinkCalls.open(broker.address(), tls(ca))) {
      broker.on(ApiKeys.FETCH, _ -> SourceLinksTest.fetchResponse(records));
      var call = new SourceLink.Call(ApiKeys.FETCH, 12, 12, _ -> request, LinkCalls.TIMEOUT_MS);
      for (var result :
          IntStream.range(0, 3)
              .mapToObj(_ -> LinkCalls.send(link, broker.address(), SourceLink.Channel.COPY, call))
              .toList()) {
        assertThat(SourceLinksTest.records(result.join()).equals(ByteBuffer.wrap(records)))
            .isTrue();
      }
    }
  }

  @Test
  void mismatchesOfTlsAreExplained() throws Exception {
    try (var secure = new ScriptedBroker(serverTls.getServerSocketFactory());
        var plaintext = new ScriptedBroker()) {
      assertThat(outcome(secure.address(), tls(otherCa))).contains("certificate is not trusted");
      assertThat(outcome(secure.address(), Map.of())).contains("security.protocol");
      assertThat(outcome(plaintext.address(), tls(ca))).contains("does not use TLS");
      Map<String, String> damaged = tls(ca);
      damaged.put("ssl.truststore.certificates", "-----BEGIN " + SECRET);
      assertThat(outcome(secure.address(), damaged))
          .contains("TLS settings are invalid")
          .doesNotContain(SECRET);
    }
  }

  @Test
  void hostNameIsVerifiedUnlessThatIsDisabled() throws Exception {
    ca.issueForHost("elsewhere");
    try (var factory = new DefaultSslEngineFactory()) {
      factory.configure(new ConfigDef().withClientSslSupport().parse(ca.settings("elsewhere")));
      try (var broker = new ScriptedBroker(factory.sslContext().getServerSocketFactory())) {
        Map<String, String> settings = tls(ca);
        assertThat(outcome(broker.address(), settings)).contains("not valid for this host name");
        settings.put("ssl.endpoint.identification.algorithm", "");
        assertThat(outcome(broker.address(), settings)).isEqualTo("ok");
      }
    }
  }

  @Test
  void closeDuringTheTlsHandshakeIsExplained() throws Exception {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var address = new Endpoint("127.0.0.1", server.getLocalPort());
      try (SourceLink link = LinkCalls.open(address, tls(ca))) {
        var result = LinkCalls.send(link, address, SourceLink.Channel.METADATA, LIST);
        try (Socket accepted = server.accept()) {
          accepted.shutdownOutput();
          assertThat(outcome(result.join())).contains("closed during the TLS handshake");
        }
      }
    }
  }

  @Test
  void clientCertificateIsPresented() throws Exception {
    try (var broker = new ScriptedBroker(serverTls.getServerSocketFactory())) {
      ((SSLServerSocket) broker.server()).setNeedClientAuth(true);
      // The connection on which the server already waits may have the earlier setting.
      new Socket("127.0.0.1", broker.address().port()).close();
      Map<String, String> settings = tls(ca);
      assertThat(outcome(broker.address(), settings))
          .containsAnyOf("client certificate", "TLS handshake");
      settings.put("ssl.keystore.key", Files.readString(ca.file("node")));
      settings.put("ssl.keystore.certificate.chain", Files.readString(ca.file("node")));
      assertThat(outcome(broker.address(), settings)).isEqualTo("ok");
    }
  }

  @Test
  void rejectionNeverQuotesTheSourcesMessage() throws Exception {
    try (var broker = new ScriptedBroker()) {
      broker.on(
          ApiKeys.SASL_AUTHENTICATE,
          _ ->
              new SaslAuthenticateResponseData()
                  .setErrorCode(WireError.SASL_AUTHENTICATION_FAILED.code())
                  .setErrorMessage(SECRET));
      assertThat(outcome(broker.address(), plain()))
          .contains("rejected the username or password")
          .doesNotContain(SECRET);
      assertThat(tokens(broker)).containsExactly("\0u\0" + SECRET);
    }
  }

  @Test
  void expiringSessionIsReplacedWithoutFailingRequests() throws Exception {
    try (var broker = new ScriptedBroker();
        SourceLink link = LinkCalls.open(broker.address(), plain())) {
      broker.on(
          ApiKeys.SASL_AUTHENTICATE,
          _ -> new SaslAuthenticateResponseData().setSessionLifetimeMs(1));
      for (int i = 0; i < 3; i++) {
        assertThat(outcome(LinkCalls.call(link, broker.address(), LIST))).isEqualTo("ok");
      }
      assertThat(tokens(broker)).hasSizeGreaterThanOrEqualTo(3);
    }
  }

  @Test
  void scramServerCannotDemandExcessiveWorkOrSkipItsProof() throws Exception {
    Map<String, String> scram =
        sasl("SCRAM-SHA-256", "scram.ScramLoginModule required username=u password=p;");
    try (var broker = new ScriptedBroker()) {
      broker.on(
          ApiKeys.SASL_AUTHENTICATE,
          _ ->
              new SaslAuthenticateResponseData()
                  .setAuthBytes("r=x,s=AAAA,i=2000000000".getBytes(StandardCharsets.UTF_8)));
      assertThat(outcome(broker.address(), scram)).contains("exceeds the limits");
      broker.on(ApiKeys.SASL_AUTHENTICATE, _ -> new SaslAuthenticateResponseData());
      assertThat(outcome(broker.address(), scram)).contains("SCRAM response is invalid");
    }
  }

  @Test
  void oauthTokenIsRequestedWithClientCredentials() throws Exception {
    var received = new CopyOnWriteArrayList<String>();
    HttpsServer issuer = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    issuer.setHttpsConfigurator(new HttpsConfigurator(serverTls));
    issuer.createContext(
        "/token",
        exchange -> {
          try (exchange) {
            received.add(exchange.getRequestHeaders().getFirst("Authorization"));
            received.add(
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(200, 0);
            exchange
                .getResponseBody()
                .write("{\"access_token\":\"a.b.c\"}".getBytes(StandardCharsets.UTF_8));
          }
        });
    issuer.start();
    try (var broker = new ScriptedBroker()) {
      broker.on(ApiKeys.SASL_AUTHENTICATE, _ -> new SaslAuthenticateResponseData());
      String url = "https://127.0.0.1:" + issuer.getAddress().getPort();
      Map<String, String> settings =
          sasl(
              "OAUTHBEARER",
              "oauthbearer.OAuthBearerLoginModule required clientId=id clientSecret=s scope=\"a b\" extension_pool=p;");
      settings.put("sasl.oauthbearer.token.endpoint.url", url + "/token");
      assertThat(outcome(broker.address(), settings)).contains("token endpoint", "not trusted");

      settings.put("ssl.truststore.certificates", Files.readString(ca.certificate()));
      assertThat(outcome(broker.address(), settings)).isEqualTo("ok");
      assertThat(received)
          .containsExactly("Basic aWQ6cw==", "grant_type=client_credentials&scope=a+b");
      assertThat(tokens(broker)).containsExactly("n,,\001auth=Bearer a.b.c\001pool=p\001\001");

      settings.put("sasl.oauthbearer.token.endpoint.url", url + "/" + SECRET);
      assertThat(outcome(broker.address(), settings))
          .contains("token endpoint")
          .doesNotContain(SECRET);
    } finally {
      issuer.stop(0);
    }
  }
}
