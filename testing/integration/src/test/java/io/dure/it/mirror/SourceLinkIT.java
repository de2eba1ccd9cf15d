package io.dure.it.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.dure.it.fixture.ClusterFork;
import io.dure.memory.MemoryBudget;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceLinks;
import io.dure.mirror.link.SourceSettings;
import io.dure.model.MirrorSource;
import io.dure.net.login.TokenIssuer;
import io.dure.net.tls.CertificateAuthority;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connects the link of a mirror to a broker with TLS and each SASL mechanism. */
@Tag("soak")
class SourceLinkIT {
  private static final String KAFKA = "org.apache.kafka.common.security.";

  private static Map<String, String> client(CertificateAuthority ca, String mechanism, String jaas)
      throws IOException {
    return new HashMap<>(
        Map.of(
            "security.protocol",
            "SASL_SSL",
            "ssl.truststore.type",
            "PEM",
            "ssl.truststore.certificates",
            Files.readString(ca.certificate()),
            "sasl.mechanism",
            mechanism,
            "sasl.jaas.config",
            KAFKA + jaas));
  }

  private static Map<String, String> client(
      CertificateAuthority ca, String mechanism, String user, String password) throws IOException {
    String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
    return client(
        ca, mechanism, "%s required username=%s password=%s;".formatted(module, user, password));
  }

  private static SourceLink open(String address, Map<String, String> settings) {
    return new SourceLinks(new MemoryBudget(4 << 20), 8 << 20)
        .open(new MirrorSource(address, settings), Optional.empty());
  }

  /** Returns the reason for which a request fails, or "ok". */
  private static String outcome(SourceLink link, String address) {
    var outcome = new CompletableFuture<String>();
    link.send(
        SourceSettings.bootstrap(new MirrorSource(address, Map.of())).getFirst(),
        SourceLink.Channel.METADATA,
        new SourceLink.Call(ApiKeys.LIST_GROUPS, 4, 5, _ -> new ListGroupsRequestData(), 30_000),
        Runnable::run,
        result -> result.handle(_ -> outcome.complete("ok"), outcome::complete));
    return outcome.join();
  }

  private static String outcome(String address, Map<String, String> settings) {
    try (SourceLink link = open(address, settings)) {
      return outcome(link, address);
    }
  }

  private static void assertOutcomeWithToken(
      String address, CertificateAuthority ca, String token, String expected) throws IOException {
    HttpServer issuer = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    issuer.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange
                .getResponseBody()
                .write(
                    "{\"access_token\":\"%s\"}".formatted(token).getBytes(StandardCharsets.UTF_8));
          }
        });
    issuer.start();
    try {
      Map<String, String> settings =
          client(
              ca,
              "OAUTHBEARER",
              "oauthbearer.OAuthBearerLoginModule required clientId=a clientSecret=b;");
      settings.put(
          "sasl.oauthbearer.token.endpoint.url",
          "http://127.0.0.1:" + issuer.getAddress().getPort());
      Awaitility.await()
          .untilAsserted(() -> assertThat(outcome(address, settings)).endsWith(expected));
    } finally {
      issuer.stop(0);
    }
  }

  @Test
  void linkAuthenticatesAndExplainsFailures(@TempDir Path directory) throws Exception {
    var ca = CertificateAuthority.create(directory, "ours");
    ca.issue("broker", 30);
    var issuer = TokenIssuer.create(directory);
    var settings = new HashMap<>(ca.settings("broker"));
    settings.putAll(issuer.settings());
    settings.put("listeners", "SASL_SSL://127.0.0.1:{port}");
    settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-512,OAUTHBEARER");
    settings.put(
        "listener.name.sasl_ssl.plain.sasl.jaas.config",
        KAFKA + "plain.PlainLoginModule required user_admin=\"secret\";");
    settings.put("connections.max.reauth.ms", "3000");
    String[] arguments =
        settings.entrySet().stream()
            .map(it -> it.getKey() + "=" + it.getValue())
            .toArray(String[]::new);
    try (var cluster = ClusterFork.start(1, directory, arguments)) {
      String address = cluster.bootstrap();
      Map<String, String> plain = client(ca, "PLAIN", "admin", "secret");
      var adminSettings = new HashMap<String, Object>(plain);
      adminSettings.put("bootstrap.servers", address);
      try (Admin admin = Admin.create(adminSettings)) {
        var bob =
            new UserScramCredentialUpsertion(
                "bob", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 16_384), "builder");
        admin.alterUserScramCredentials(List.of(bob)).all().get(20, TimeUnit.SECONDS);
      }
      assertThat(outcome(address, plain)).isEqualTo("ok");
      try (SourceLink link = open(address, client(ca, "SCRAM-SHA-512", "bob", "builder"))) {
        Awaitility.await().until(() -> outcome(link, address).equals("ok"));
        // No request fails while the session expires.
        Awaitility.await()
            .during(Duration.ofSeconds(5))
            .atMost(Duration.ofSeconds(9))
            .until(() -> outcome(link, address).equals("ok"));
      }
      assertOutcomeWithToken(address, ca, issuer.token("carol"), "ok");
      assertOutcomeWithToken(address, ca, "a.b.c", "check its scope and audience");

      assertThat(outcome(address, client(ca, "SCRAM-SHA-512", "bob", "wrong")))
          .contains("rejected the username or password");
      assertThat(outcome(address, client(ca, "SCRAM-SHA-256", "bob", "builder")))
          .contains("set sasl.mechanism to one of");
      assertThat(outcome(address, Map.of())).contains("security.protocol");
      plain.put("security.protocol", "SSL");
      assertThat(outcome(address, plain)).contains("requires SASL");
      plain.remove("ssl.truststore.certificates");
      assertThat(outcome(address, plain)).contains("certificate is not trusted");
    }
  }
}
