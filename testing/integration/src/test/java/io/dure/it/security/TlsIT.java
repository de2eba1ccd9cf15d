package io.dure.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.it.fixture.AcknowledgedRecords;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.RawConnection;
import io.dure.it.fixture.SteadyLoad;
import io.dure.net.tls.CertificateAuthority;
import io.dure.net.tls.ClientContext;
import io.dure.wire.PeerHello;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a cluster whose brokers and clients use TLS, and the migration of a running cluster to TLS.
 */
@Tag("soak")
class TlsIT {
  private static final String TOPIC = "orders";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private static Path certificates;
  private static CertificateAuthority trustedCa;
  private static CertificateAuthority untrustedCa;

  @BeforeAll
  static void issueCertificates() throws Exception {
    trustedCa = CertificateAuthority.createWithKeytool(certificates, "ours");
    trustedCa.issue("broker", 30);
    trustedCa.issue("client", 30);
    untrustedCa = CertificateAuthority.createWithKeytool(certificates, "others");
    untrustedCa.issue("stranger", 30);
  }

  private static List<String> tlsSettings(String... more) {
    List<String> settings = new ArrayList<>(List.of("listeners=SSL://127.0.0.1:{port}"));
    trustedCa.settings("broker").forEach((key, value) -> settings.add(key + "=" + value));
    settings.addAll(List.of(more));
    return settings;
  }

  private static Map<String, String> client(Map<String, String> ssl) {
    Map<String, String> settings = new HashMap<>(ssl);
    settings.put("security.protocol", "SSL");
    return settings;
  }

  private static Admin admin(ClusterFork cluster, Map<String, String> security) {
    Map<String, Object> settings = new HashMap<>(security);
    settings.put("bootstrap.servers", cluster.bootstrap());
    settings.put("enable.metrics.push", false);
    return Admin.create(settings);
  }

  private static void create(Admin admin) throws Exception {
    admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 3))).all().get(20, TimeUnit.SECONDS);
  }

  private static int leader(Admin admin) throws Exception {
    return admin
        .describeTopics(List.of(TOPIC))
        .allTopicNames()
        .get(20, TimeUnit.SECONDS)
        .get(TOPIC)
        .partitions()
        .getFirst()
        .leader()
        .id();
  }

  private static List<Integer> brokers(Admin admin) throws Exception {
    return admin.describeCluster().nodes().get(20, TimeUnit.SECONDS).stream()
        .map(Node::id)
        .sorted()
        .toList();
  }

  @Test
  @Tag("check")
  void recordsSurviveLeaderFailureAndUntrustedPeersAreDisconnected(@TempDir Path directory)
      throws Exception {
    Map<String, String> client = client(trustedCa.trusting());
    try (var cluster = ClusterFork.start(3, directory, tlsSettings().toArray(String[]::new));
        var records = new AcknowledgedRecords(cluster.bootstrap(), client);
        Admin admin = admin(cluster, client)) {
      create(admin);
      records.write(TOPIC, 500, "x".repeat(10_000));

      for (int node = 1; node <= 3; node++) {
        assertPeerIsDisconnected(cluster.port(node), trustedCa.trusting());
        Map<String, String> stranger = new HashMap<>(untrustedCa.settings("stranger"));
        stranger.putAll(trustedCa.trusting());
        assertPeerIsDisconnected(cluster.port(node), stranger);
      }
      int leader = leader(admin);
      cluster.broker(leader).kill();
      records.write(TOPIC, 500);
      cluster.broker(leader).restart();
      cluster.broker(leader).awaitReady();
      Awaitility.await().atMost(TIMEOUT).until(() -> brokers(admin).equals(List.of(1, 2, 3)));
      records.write(TOPIC, 500);

      records.assertEachIsReadOnce();
    }
  }

  /**
   * Sends a peer handshake over TLS, and expects the connection to be closed without a response.
   */
  private static void assertPeerIsDisconnected(int port, Map<String, String> ssl) throws Exception {
    var hello =
        new PeerHello(
            new NodeId(9),
            UUID.randomUUID(),
            Optional.empty(),
            new Endpoint("127.0.0.1", 1),
            List.of(),
            List.of());
    try (var socket =
        (SSLSocket) ClientContext.of(ssl).getSocketFactory().createSocket("127.0.0.1", port)) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write(hello.requestFrame().array());
      assertThat(readByte(socket)).isEqualTo(-1);
    }
  }

  private static int readByte(SSLSocket socket) throws IOException {
    return socket.getInputStream().read();
  }

  @Test
  void requiredClientAuthRejectsClientsWithoutCertificate(@TempDir Path directory)
      throws Exception {
    String[] settings = tlsSettings("ssl.client.auth=required").toArray(String[]::new);
    try (var cluster = ClusterFork.start(3, directory, settings);
        Admin admin = admin(cluster, client(trustedCa.settings("client")))) {
      assertThat(brokers(admin)).containsExactly(1, 2, 3);
      try (Admin without = admin(cluster, client(trustedCa.trusting()))) {
        assertThatThrownBy(() -> brokers(without))
            .hasCauseInstanceOf(SslAuthenticationException.class);
      }

      Path file = directory.resolve("client.properties");
      StringBuilder text = new StringBuilder();
      client(trustedCa.settings("client"))
          .forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
      Files.writeString(file, text);
      for (String command : List.of("status", "doctor")) {
        DureProcess.Result result =
            DureProcess.run(cluster.bootstrap(), "", command, "--command-config", file.toString());
        assertThat(result.status()).as(result.out() + result.errors()).isZero();
      }
      assertThat(DureProcess.run(cluster.bootstrap(), "", "status").errors())
          .contains("requires TLS", "--command-config");

      cluster.join(directory, settings);
      Awaitility.await().atMost(TIMEOUT).until(() -> brokers(admin).size() == 4);
    }
  }

  @Test
  void plaintextClusterMigratesToTlsWithoutDowntime(@TempDir Path directory) throws Exception {
    try (var cluster = ClusterFork.start(3, directory)) {
      try (Admin admin = admin(cluster, Map.of())) {
        create(admin);
      }
      var open = new SteadyLoad(cluster.bootstrap(), TOPIC, 1, 5);
      open.awaitMore(100);
      rollingRestart(cluster, tlsSettings("ssl.allow.plaintext=true"));
      open.awaitMore(100);
      Map<String, String> client = client(trustedCa.trusting());
      try (var secure = new SteadyLoad(cluster.bootstrap(), client, TOPIC, 1, 5)) {
        secure.awaitMore(100);
        open.close();
        rollingRestart(cluster, tlsSettings());
        secure.awaitMore(100);
        assertThat(secure.errors()).isEmpty();
      }
      assertThat(open.errors()).isEmpty();

      try (Admin admin = admin(cluster, client)) {
        assertThat(brokers(admin)).containsExactly(1, 2, 3);
      }
      try (var plain = new RawConnection(cluster.port(1))) {
        assertThatThrownBy(
                () -> plain.sendAndReceive(ApiKeys.METADATA, 9, new MetadataRequestData()))
            .isInstanceOf(IOException.class);
      }
    }
  }

  private static void rollingRestart(ClusterFork cluster, List<String> settings) throws Exception {
    for (int node = 1; node <= 3; node++) {
      List<String> arguments = new ArrayList<>();
      for (String setting : settings) {
        arguments.add("-c");
        arguments.add(setting.replace("{port}", Integer.toString(cluster.port(node))));
      }
      cluster.broker(node).stop();
      cluster.broker(node).restart(arguments);
      cluster.broker(node).awaitReady();
    }
  }
}
