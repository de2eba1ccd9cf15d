package io.dure.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Endpoint;
import io.dure.http.ConsoleSettings;
import io.dure.http.ConsoleSettings.ClientCertificate;
import io.dure.http.ConsoleSettings.Write;
import io.dure.http.login.FakeAccounts;
import io.dure.net.tls.CertificateAuthority;
import io.dure.net.tls.ClientContext;
import io.dure.net.tls.Tls;
import io.dure.net.tls.TlsSettings;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the console of a broker that has a TLS listener. */
@Timeout(60)
class ConsoleTlsTest {
  private static String metrics(String scheme, int port, Map<String, String> ssl) throws Exception {
    try (var client = HttpClient.newBuilder().sslContext(ClientContext.of(ssl)).build()) {
      var page = URI.create(scheme + "://127.0.0.1:" + port + "/metrics");
      return client.send(HttpRequest.newBuilder(page).build(), BodyHandlers.ofString()).body();
    }
  }

  @Test
  @Tag("slow")
  void nonLoopbackConsoleRequiresSameCertificatesAsBrokerListener(@TempDir Path directory)
      throws Exception {
    var ca = CertificateAuthority.create(directory, "ours");
    ca.issue("broker", 30);
    ca.issue("client", 30);
    Tls certificates = Tls.of(new TlsSettings(ca.settings("broker"), false), true);
    var tls = settings(certificates, true);
    var node = new FakeNode();
    node.certificateEndsMs = Optional.of(node.wallMs + 5_000);
    for (String host : List.of("0.0.0.0", "127.0.0.1")) {
      try (var console = new Console(node, node, node)) {
        int port =
            console
                .open(
                    new ConsoleSettings(
                        new Endpoint(host, 0),
                        0,
                        Write.LOCAL,
                        List.of(),
                        List.of(),
                        Optional.of(tls),
                        Optional.empty()))
                .port();
        if (host.equals("127.0.0.1")) {
          assertThat(metrics("http", port, ca.trusting()))
              .contains("dure_certificate_expires_seconds 5.0");
        } else {
          assertThat(metrics("https", port, ca.settings("client"))).contains("dure_ready");
          assertThat(metrics("https", port, ca.trusting()))
              .contains("requires a client certificate")
              .doesNotContain("dure_ready");
          assertThatThrownBy(() -> metrics("http", port, ca.trusting()))
              .isInstanceOf(IOException.class);
        }
      }
    }
  }

  @Test
  @Tag("slow")
  void clientCertificateLogsInAndCookiesAreSecure(@TempDir Path directory) throws Exception {
    var ca = CertificateAuthority.create(directory, "ours");
    ca.issue("broker", 30);
    ca.issue("client", 30);
    Tls certificates = Tls.of(new TlsSettings(ca.settings("broker"), false), true);
    var tls = settings(certificates, false);
    var node = new FakeNode();
    var accounts = new FakeAccounts();
    try (var console = new Console(node, node, node);
        var known = browser(ca.settings("client"));
        var unknown = browser(ca.trusting())) {
      int port =
          console
              .open(
                  new ConsoleSettings(
                      new Endpoint("0.0.0.0", 0),
                      0,
                      Write.LOCAL,
                      List.of(),
                      List.of(),
                      Optional.of(tls),
                      Optional.of(new ConsoleSettings.Login(accounts, true))))
              .port();
      var pulse =
          HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + "/api/pulse")).build();
      var login =
          HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + "/api/login"))
              .header("X-Dure-Console", "1")
              .POST(HttpRequest.BodyPublishers.ofString("user=root&password=r:oot"))
              .build();
      assertThat(known.send(pulse, BodyHandlers.ofString()).body())
          .contains("\"user\":\"CN=client", "\"session\":false", "\"write\":true");
      assertThat(unknown.send(pulse, BodyHandlers.ofString()).statusCode()).isEqualTo(401);
      assertThat(
              unknown
                  .send(login, BodyHandlers.ofString())
                  .headers()
                  .firstValue("Set-Cookie")
                  .orElseThrow())
          .contains("; Secure");
    }
  }

  @Test
  @Tag("slow")
  void requiredCertificateIsCheckedForEveryPageExceptHealth(@TempDir Path directory)
      throws Exception {
    var ca = CertificateAuthority.create(directory, "ours");
    ca.issue("broker", 30);
    ca.issue("client", 30);
    Tls certificates = Tls.of(new TlsSettings(ca.settings("broker"), false), true);
    var isTrusted = new AtomicBoolean(true);
    var tls =
        new ConsoleSettings.Tls(
            certificates::context,
            certificates::serverParameters,
            chain -> isTrusted.get() && certificates.trusts(chain),
            ClientCertificate.REQUIRED);
    var node = new FakeNode();
    try (var console = new Console(node, node, node);
        var known = browser(ca.settings("client"));
        var probe = browser(ca.trusting())) {
      int port = open(console, tls);

      assertThat(get(probe, port, "/health/live").body()).isEqualTo("live\n");
      assertThat(get(probe, port, "/health/ready").body()).isEqualTo("ready\n");
      node.waitsFor = List.of("no leader is known");
      assertThat(get(probe, port, "/health/ready").body()).isEqualTo("not ready\n");
      for (String path : List.of("/", "/app.js", "/api/pulse", "/metrics")) {
        assertThat(get(probe, port, path).statusCode()).as(path).isEqualTo(403);
        assertThat(get(known, port, path).statusCode()).as(path).isEqualTo(200);
      }

      isTrusted.set(false); // The connection is still open.
      assertThat(get(known, port, "/api/pulse").statusCode()).isEqualTo(403);
    }
  }

  @Test
  void protocolsAndCipherSuitesMatchBrokerListener(@TempDir Path directory) throws Exception {
    var ca = CertificateAuthority.create(directory, "ours");
    ca.issue("broker", 30);
    Map<String, String> ssl = new HashMap<>(ca.settings("broker"));
    ssl.put("ssl.enabled.protocols", "TLSv1.3");
    ssl.put("ssl.cipher.suites", "TLS_AES_256_GCM_SHA384");
    SSLContext client = ClientContext.of(ca.trusting());
    var node = new FakeNode();
    try (var console = new Console(node, node, node)) {
      int port = open(console, settings(Tls.of(new TlsSettings(ssl, false), true), false));

      handshake(client, port, socket -> socket.setEnabledProtocols(new String[] {"TLSv1.3"}));
      assertThatThrownBy(() ->
              handshake(
                  client, port, socket -> socket.setEnabledProtocols(new String[] {"TLSv1.2"})))
          .isInstanceOf(IOException.class);
      assertThatThrownBy(() ->
              handshake(
                  client,
                  port,
                  socket -> socket.setEnabledCipherSuites(new String[] {"TLS_AES_128_GCM_SHA256"})))
          .isInstanceOf(IOException.class);
    }
  }

  private static void handshake(SSLContext client, int port, Consumer<SSLSocket> offer)
      throws IOException {
    try (var socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", port)) {
      offer.accept(socket);
      socket.startHandshake();
    }
  }

  private static ConsoleSettings.Tls settings(Tls tls, boolean needsCertificate) {
    return new ConsoleSettings.Tls(
        tls::context,
        tls::serverParameters,
        tls::trusts,
        needsCertificate ? ClientCertificate.REQUIRED_UNLESS_LOOPBACK : ClientCertificate.OPTIONAL);
  }

  private static int open(Console console, ConsoleSettings.Tls tls) throws IOException {
    var address = new Endpoint("0.0.0.0", 0);
    return console
        .open(
            new ConsoleSettings(
                address, 0, Write.LOCAL, List.of(), List.of(), Optional.of(tls), Optional.empty()))
        .port();
  }

  private static HttpResponse<String> get(HttpClient client, int port, String path)
      throws Exception {
    var page = URI.create("https://127.0.0.1:" + port + path);
    return client.send(HttpRequest.newBuilder(page).build(), BodyHandlers.ofString());
  }

  private static HttpClient browser(Map<String, String> ssl) throws Exception {
    return HttpClient.newBuilder().sslContext(ClientContext.of(ssl)).build();
  }
}
