package io.dure.it.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.BackupDirectory;
import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.net.tls.CertificateAuthority;
import io.dure.net.tls.ClientContext;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that neither the console nor a file gives access that the listeners would deny. */
@Tag("soak")
@Timeout(120)
class SideDoorsIT {
  private static final String CONSOLE = "console=127.0.0.1:0";
  private static final String[] PASSWORD = {
    "Authorization", "Basic " + Base64.getEncoder().encodeToString("ann:secret".getBytes(UTF_8))
  };

  @TempDir private static Path certificates;
  private static CertificateAuthority ca;

  @TempDir private Path directory;

  @BeforeAll
  static void issueCertificates() throws Exception {
    ca = CertificateAuthority.create(certificates, "ours");
    ca.issue("broker", 30);
    ca.issue("client", 30);
  }

  @Test
  @Tag("check")
  void consoleOnLoopbackRequiresTheCertificateThatTheListenerRequires() throws Exception {
    storePassword();
    try (var cluster = start("listeners=SSL://127.0.0.1:{port}", "ssl.client.auth=required")) {
      String plain = cluster.broker(1).console();
      String encrypted = plain.replace("http:", "https:");
      for (String path : List.of("/api/topics", "/metrics")) {
        assertThatThrownBy(() -> status(plain + path, ca.trusting()))
            .isInstanceOf(IOException.class);
        assertThat(status(encrypted + path, ca.trusting())).isEqualTo(403);
        assertThat(status(encrypted + path, ca.trusting(), PASSWORD)).isEqualTo(403);
        assertThat(status(encrypted + path, ca.settings("client"), PASSWORD)).isEqualTo(401);
        assertThat(status(encrypted + path, ca.settings("client"))).isEqualTo(200);
      }
      assertThat(status(encrypted + "/health/ready", ca.trusting())).isEqualTo(200);
    }
  }

  /** The user has only a SCRAM-SHA-256 credential, and SSL listeners require a certificate. */
  @ParameterizedTest
  @CsvSource({
    "SSL,       SASL_PLAINTEXT, SCRAM-SHA-256, 200",
    "SSL,       SASL_PLAINTEXT, PLAIN,         200",
    "SSL,       SASL_PLAINTEXT, SCRAM-SHA-512, 401",
    "PLAINTEXT, SSL,            ,              200"
  })
  void consoleRequiresALoginThatAListenerWouldAccept(
      String first, String second, String mechanism, int withPassword) throws Exception {
    storePassword();
    try (var cluster =
        start(
            "listeners=%s://127.0.0.1:{port},%s://127.0.0.1:%d"
                .formatted(first, second, FreePorts.next()),
            "security.inter.broker.protocol=" + first,
            "listener.name.ssl.ssl.client.auth=required",
            mechanism == null ? CONSOLE : "sasl.enabled.mechanisms=" + mechanism)) {
      String topics = cluster.broker(1).console() + "/api/topics";
      assertThat(status(topics, ca.trusting())).isEqualTo(401);
      assertThat(status(topics, ca.trusting(), PASSWORD)).isEqualTo(withPassword);
    }
  }

  @Test
  void consoleWithoutAHostListensWhereTheListenersDo() {
    try (var cluster = ClusterFork.start(1, directory, "console=:0")) {
      assertThat(cluster.broker(1).console()).startsWith("http://127.0.0.1:");
    }
  }

  @Test
  void existingDataDirectoryAndBackupBecomePrivate() throws Exception {
    var backups = new BackupDirectory(directory);
    Path data = open(Files.createDirectory(backups.directory("cluster").resolve("node1")));
    try (var cluster =
            ClusterFork.start(1, data.getParent(), backups.settings().toArray(String[]::new));
        var client = new BackupClient(cluster)) {
      assertThat(mode(data)).isEqualTo("rwx------");

      Path backup = open(BackupDirectory.of(client.takePoint().url()));
      client.takePoint();
      assertThat(mode(backup)).isEqualTo("rwx------");
    }
  }

  @Test
  void directoryOfAnotherProgramKeepsItsMode() throws Exception {
    Path data = open(Files.createDirectory(directory.resolve("node1")));
    Files.createFile(data.resolve("notes.txt"));

    assertThat(BrokerFork.start(1, FreePorts.next(), directory, List.of()).awaitExit()).isNotZero();
    assertThat(mode(data)).isEqualTo("rwxr-xr-x");
  }

  /** Leaves a password behind, as in a cluster that has changed its way of authentication. */
  private void storePassword() throws Exception {
    try (var cluster = ClusterFork.start(1, directory);
        Admin admin = cluster.admin()) {
      var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
      var user = new UserScramCredentialUpsertion("ann", credential, "secret");
      admin.alterUserScramCredentials(List.of(user)).all().get();
    }
  }

  private ClusterFork start(String... more) {
    List<String> settings = new ArrayList<>(List.of(CONSOLE));
    ca.settings("broker").forEach((key, value) -> settings.add(key + "=" + value));
    settings.addAll(List.of(more));
    return ClusterFork.start(1, directory, settings.toArray(String[]::new));
  }

  private static int status(String url, Map<String, String> ssl, String... header)
      throws Exception {
    try (var client = HttpClient.newBuilder().sslContext(ClientContext.of(ssl)).build()) {
      var request = HttpRequest.newBuilder(URI.create(url));
      if (header.length > 0) {
        request.headers(header);
      }
      return client.send(request.build(), BodyHandlers.discarding()).statusCode();
    }
  }

  private static Path open(Path path) throws IOException {
    return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }
}
