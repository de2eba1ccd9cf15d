package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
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

/** A cluster whose brokers and clients use TLS, and one that changes to it while it runs. */
@Tag("soak")
class TlsIT {
  private static final String TOPIC = "orders";
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir private static Path certificates;
  private static CertificateAuthority ours;
  private static CertificateAuthority others;

  @BeforeAll
  static void issue() throws Exception {
    ours = CertificateAuthority.createWithKeytool(certificates, "ours");
    ours.issue("broker", 30);
    ours.issue("client", 30);
    others = CertificateAuthority.createWithKeytool(certificates, "others");
    others.issue("stranger", 30);
  }

  private static List<String> secured(String... more) {
    List<String> settings = new ArrayList<>(List.of("listeners=SSL://127.0.0.1:{port}"));
    ours.settings("broker").forEach((key, value) -> settings.add(key + "=" + value));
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
  void recordsSurviveTheLeaderAndABrokerWithoutCertificateGetsNothing(@TempDir Path folder)
      throws Exception {
    Map<String, String> client = client(ours.trusting());
    try (var cluster = ClusterFork.start(3, folder, secured().toArray(String[]::new));
        var records = new AcknowledgedRecords(cluster.bootstrap(), client);
        Admin admin = admin(cluster, client)) {
      create(admin);
      records.write(TOPIC, 500, "x".repeat(10_000));

      for (int node = 1; node <= 3; node++) {
        assertHungUp(cluster.port(node), ours.trusting());
        Map<String, String> stranger = new HashMap<>(others.settings("stranger"));
        stranger.putAll(ours.trusting());
        assertHungUp(cluster.port(node), stranger);
      }
      int leader = leader(admin);
      cluster.broker(leader).kill();
      records.write(TOPIC, 500);
      cluster.broker(leader).restart();
      cluster.broker(leader).awaitReady();
      Awaitility.await().atMost(PATIENCE).until(() -> brokers(admin).equals(List.of(1, 2, 3)));
      records.write(TOPIC, 500);

      records.assertEachIsReadOnce();
    }
  }

  /** Says hello as a broker over TLS, and expects the connection to end without an answer. */
  private static void assertHungUp(int port, Map<String, String> ssl) throws Exception {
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
      assertThat(answer(socket)).isEqualTo(-1);
    }
  }

  private static int answer(SSLSocket socket) throws IOException {
    return socket.getInputStream().read();
  }

  @Test
  void onlyWhoHasACertificateIsServedWhereItIsRequired(@TempDir Path folder) throws Exception {
    String[] settings = secured("ssl.client.auth=required").toArray(String[]::new);
    try (var cluster = ClusterFork.start(3, folder, settings);
        Admin admin = admin(cluster, client(ours.settings("client")))) {
      assertThat(brokers(admin)).containsExactly(1, 2, 3);
      try (Admin without = admin(cluster, client(ours.trusting()))) {
        assertThatThrownBy(() -> brokers(without))
            .hasCauseInstanceOf(SslAuthenticationException.class);
      }

      Path file = folder.resolve("client.properties");
      StringBuilder text = new StringBuilder();
      client(ours.settings("client"))
          .forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
      Files.writeString(file, text);
      for (String command : List.of("status", "doctor")) {
        DureProcess.Said said =
            DureProcess.run(cluster.bootstrap(), "", command, "--command-config", file.toString());
        assertThat(said.status()).as(said.out() + said.errors()).isZero();
      }
      assertThat(DureProcess.run(cluster.bootstrap(), "", "status").errors())
          .contains("takes TLS only", "--command-config");

      cluster.join(folder, settings);
      Awaitility.await().atMost(PATIENCE).until(() -> brokers(admin).size() == 4);
    }
  }

  @Test
  void anOpenClusterChangesToTlsWithoutAPause(@TempDir Path folder) throws Exception {
    try (var cluster = ClusterFork.start(3, folder)) {
      try (Admin admin = admin(cluster, Map.of())) {
        create(admin);
      }
      var open = new SteadyLoad(cluster.bootstrap(), TOPIC, 1, 5);
      open.awaitMore(100);
      restartOneByOne(cluster, secured("ssl.allow.plaintext=true"));
      open.awaitMore(100);
      Map<String, String> client = client(ours.trusting());
      try (var secure = new SteadyLoad(cluster.bootstrap(), client, TOPIC, 1, 5)) {
        secure.awaitMore(100);
        open.close();
        restartOneByOne(cluster, secured());
        secure.awaitMore(100);
        assertThat(secure.errors()).isEmpty();
      }
      assertThat(open.errors()).isEmpty();

      try (Admin admin = admin(cluster, client)) {
        assertThat(brokers(admin)).containsExactly(1, 2, 3);
      }
      try (var plain = new RawConnection(cluster.port(1))) {
        assertThatThrownBy(() -> plain.ask(ApiKeys.METADATA, 9, new MetadataRequestData()))
            .isInstanceOf(IOException.class);
      }
    }
  }

  private static void restartOneByOne(ClusterFork cluster, List<String> settings) throws Exception {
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
