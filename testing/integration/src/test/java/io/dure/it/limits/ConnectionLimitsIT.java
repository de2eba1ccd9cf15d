package io.dure.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.Launcher;
import io.dure.it.fixture.RawConnection;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the connection limits of real brokers with clients at several loopback addresses. */
@Tag("soak")
class ConnectionLimitsIT {
  private static final ConfigResource ALL = new ConfigResource(ConfigResource.Type.BROKER, "");
  private static final Duration SOON = Duration.ofSeconds(30);

  @TempDir Path directory;

  private static RawConnection connect(String from, int port) throws IOException {
    return new RawConnection(new Socket("127.0.0.1", port, InetAddress.ofLiteral(from), 0));
  }

  private static boolean isServed(String from, int port) {
    try (RawConnection connection = connect(from, port)) {
      connection.sendAndReceive(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static void set(Admin admin, String key, String value) throws Exception {
    var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    admin.incrementalAlterConfigs(Map.of(ALL, List.of(change))).all().get();
  }

  private static String metrics(BrokerFork broker) throws IOException {
    try (InputStream page = URI.create(broker.console() + "/metrics").toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void brokersFormAClusterFromAnAddressThatAdmitsNoClients() throws Exception {
    try (var cluster =
        ClusterFork.start(
            2,
            directory,
            "max.connections.per.ip=0",
            "max.connections.per.ip.overrides=127.0.0.2:1,::1:5",
            "max.connection.creation.rate=0")) {
      assertThat(isServed("127.0.0.1", cluster.port(1))).isFalse();
      assertThat(isServed("127.0.0.2", cluster.port(1))).isTrue();
    }
  }

  @Test
  void overrideAtStartupEndsALockout() throws Exception {
    String perIp = "max.connections.per.ip";
    String overrides = perIp + ".overrides";
    try (var cluster = ClusterFork.start(1, directory)) {
      int port = cluster.port(1);
      try (Admin admin = cluster.admin()) {
        set(admin, overrides, "127.0.0.9:50");
        set(admin, perIp, "0");
      }
      await().atMost(SOON).until(() -> !isServed("127.0.0.1", port));

      cluster.broker(1).stop();
      cluster.broker(1).restart(List.of("-c", overrides + "=127.0.0.1:100"));
      cluster.broker(1).awaitReady();

      assertThat(isServed("127.0.0.2", port)).isFalse();
      assertThat(isServed("127.0.0.1", port)).isTrue();
      assertThat(dure(cluster, "config unset broker all " + perIp + " " + overrides).status())
          .isZero();
      await().atMost(SOON).until(() -> isServed("127.0.0.2", port));
    }
  }

  @Test
  void limitOfZeroIsNotAppliedIfNoOverrideResolves() throws Exception {
    try (var cluster = ClusterFork.start(1, directory);
        Admin admin = cluster.admin()) {
      // A malformed IPv6 address fails without a DNS query.
      set(admin, "max.connections.per.ip.overrides", "1:::2:50");
      set(admin, "max.connections.per.ip", "0");

      await()
          .atMost(SOON)
          .until(() ->
              Files.readString(directory.resolve("node1.log")).contains("keeping the previous"));
      assertThat(isServed("127.0.0.1", cluster.port(1))).isTrue();
    }
  }

  private static DureProcess.Result dure(ClusterFork cluster, String arguments) throws Exception {
    List<String> command = new ArrayList<>(Launcher.command());
    command.addAll(List.of((arguments + " -b " + cluster.bootstrap()).split(" ")));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    return DureProcess.awaitResult(process, arguments, 60);
  }

  @Test
  void commandsNameTheCausesOfAClosedConnection() throws Exception {
    try (var cluster =
        ClusterFork.start(1, directory, "max.connections.per.ip.overrides=127.0.0.1:0")) {
      for (String command : List.of("status", "doctor --language en")) {
        DureProcess.Result result = dure(cluster, command);

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.out())
            .contains("without a response", "max.connections.per.ip", "stalled disk")
            .doesNotContain("not a Kafka port");
      }
      assertThat(Files.readString(directory.resolve("node1.log")))
          .contains("rejecting new connections from 127.0.0.1")
          .doesNotContain("uses TLS");
    }
  }

  @Test
  void settingForAnUnknownListenerIsReported() throws Exception {
    try (var cluster = ClusterFork.start(1, directory)) {
      String set = "config set broker all listener.name.%s.max.connection.creation.rate=1000";

      assertThat(dure(cluster, set.formatted("nosuch")).out()).contains("has no effect");
      assertThat(dure(cluster, set.formatted("plaintext")).out()).doesNotContain("warning");
    }
  }

  @Test
  void limitsChangeAtRuntime() throws Exception {
    int outside = FreePorts.next();
    try (var cluster =
            ClusterFork.start(
                1,
                directory,
                "console=127.0.0.1:0",
                "quota.window.num=1",
                "listeners=INSIDE://127.0.0.1:{port},OUTSIDE://127.0.0.1:" + outside,
                "listener.security.protocol.map=INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT",
                "inter.broker.listener.name=INSIDE");
        Admin admin = cluster.admin()) {
      BrokerFork broker = cluster.broker(1);
      assertThatThrownBy(() -> set(admin, "max.connections.per.ip", "0"))
          .hasCauseInstanceOf(InvalidRequestException.class);
      assertThatThrownBy(() -> set(admin, "max.connections.per.ip.overrides", "host#:1"))
          .hasCauseInstanceOf(InvalidRequestException.class);

      set(admin, "max.connections.per.ip.overrides", "localhost:100, 127.0.0.3:100");
      set(admin, "max.connections.per.ip", "0");
      await().atMost(SOON).until(() -> !isServed("127.0.0.2", outside));
      assertThat(isServed("127.0.0.2", cluster.port(1))).isFalse();
      assertThat(isServed("127.0.0.1", outside)).isTrue();
      assertThat(metrics(broker))
          .contains("dure_connections_rejected_total 2.0")
          .contains("dure_connections_delayed_total 0.0");

      String rate = "listener.name.outside.max.connection.creation.rate";
      set(admin, rate, "1");
      await()
          .atMost(SOON)
          .untilAsserted(() -> {
            assertThat(isServed("127.0.0.3", outside)).isTrue();
            assertThat(metrics(broker)).containsPattern("dure_connections_delayed_total [1-9]");
          });
      assertThat(admin.describeConfigs(List.of(ALL)).all().get().get(ALL).get(rate).value())
          .isEqualTo("1");
      assertThat(Files.readString(directory.resolve("node1.log")))
          .containsOnlyOnce("rejecting new connections from 127.0.0.2")
          .containsOnlyOnce("delaying new connections");
    }
  }
}
