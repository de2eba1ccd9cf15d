package io.dure.it.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.Launcher;
import io.dure.test.BrokerLinks;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code dure doctor} reports each problem of a broken setup, with a remedy. */
@Tag("soak")
class DoctorIT {
  @TempDir Path directory;

  private record DoctorResult(int status, String out) {
    boolean hasFinding(String code) {
      return out.contains("\"code\":\"" + code + "\"");
    }
  }

  private static DoctorResult doctor(String bootstrap, String... more) throws Exception {
    List<String> command = new ArrayList<>(Launcher.command());
    command.addAll(List.of("doctor", "-b", bootstrap, "-o", "json"));
    command.addAll(List.of("--language", "en", "--timeout", "5000"));
    command.addAll(List.of(more));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    DureProcess.Result result = DureProcess.awaitResult(process, "doctor", 60);
    return new DoctorResult(result.status(), result.out());
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
  }

  @Test
  @Tag("check")
  void healthyClusterPassesChecksAndProbe() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(3, directory)) {
      DoctorResult result = doctor(cluster.bootstrap(), "--probe", "probes");

      assertThat(result.out()).contains("write and read probes");
      assertThat(result.status()).as(result.out()).isZero();
    }
  }

  @Test
  void unresolvableBootstrapHostIsReported() throws Exception {
    DoctorResult result = doctor("no-such-host.invalid:9092");

    assertThat(result.hasFinding("BOOTSTRAP_UNRESOLVED")).as(result.out()).isTrue();
    assertThat(result.out()).contains("/etc/hosts");
    assertThat(result.status()).isEqualTo(1);
  }

  @Test
  void closedBootstrapPortIsReported() throws Exception {
    DoctorResult result = doctor("127.0.0.1:" + FreePorts.next());

    assertThat(result.hasFinding("BOOTSTRAP_REFUSED")).as(result.out()).isTrue();
    assertThat(result.out()).contains("./dure start");
  }

  @Test
  void nonKafkaPortIsReported() throws Exception {
    try (ServerSocket web = listen()) {
      Thread.ofVirtual()
          .start(() -> {
            try (Socket client = web.accept()) {
              client
                  .getOutputStream()
                  .write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            } catch (IOException closed) {
              // The test has finished.
            }
          });
      DoctorResult result = doctor("127.0.0.1:" + web.getLocalPort());

      assertThat(result.hasFinding("BOOTSTRAP_NOT_KAFKA")).as(result.out()).isTrue();
    }
  }

  @Test
  void unresponsiveServerIsReported() throws Exception {
    try (ServerSocket mute = listen()) {
      DoctorResult result = doctor("127.0.0.1:" + mute.getLocalPort());

      assertThat(result.hasFinding("METADATA_SILENT")).as(result.out()).isTrue();
      assertThat(result.out()).contains("It is unknown whether", "--timeout");
    }
  }

  @Test
  void brokerWaitingForFoundingMembersIsReported() throws Exception {
    int port = FreePorts.next();
    String others = "127.0.0.1:" + FreePorts.next() + ",127.0.0.1:" + FreePorts.next();
    BrokerFork lonely =
        BrokerFork.start(
            1, port, directory, List.of("--cluster", "127.0.0.1:" + port + "," + others));
    try {
      await().atMost(Duration.ofSeconds(20)).until(() -> accepts(port));
      DoctorResult result = doctor("127.0.0.1:" + port);

      assertThat(result.hasFinding("METADATA_SILENT")).as(result.out()).isTrue();
      assertThat(result.out()).contains("unable to reach a majority");
    } finally {
      lonely.kill();
    }
  }

  private static boolean accepts(int port) {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void unreachableAdvertisedAddressIsReported() throws Exception {
    DoctorResult result = doctorWithAdvertisedAddress("127.0.0.1:" + FreePorts.next());

    assertThat(result.hasFinding("ADDRESS_SILENT")).as(result.out()).isTrue();
    assertThat(result.out()).contains("--advertise");
  }

  @Test
  void unresolvableAdvertisedHostIsReported() throws Exception {
    DoctorResult result = doctorWithAdvertisedAddress("broker-1.internal.invalid:9092");

    assertThat(result.hasFinding("ADDRESS_UNRESOLVED")).as(result.out()).isTrue();
  }

  @Test
  void advertisedAddressOfDifferentClusterIsReported() throws Exception {
    Path elsewhere = Files.createDirectories(directory.resolve("other"));
    try (ClusterFork other = ClusterFork.start(1, elsewhere)) {
      DoctorResult result = doctorWithAdvertisedAddress(other.bootstrap());

      assertThat(result.hasFinding("ADDRESS_OF_ANOTHER")).as(result.out()).isTrue();
      assertThat(result.out()).contains("a different cluster");
    }
  }

  @Test
  void isolatedBootstrapBrokerIsDiagnosedByTheMajority() throws Exception {
    List<Integer> ports = FreePorts.next(3);
    List<BrokerFork> brokers = new ArrayList<>();
    try (var links = new BrokerLinks(ports)) {
      String founders =
          "1@%s,2@%s,3@%s".formatted(links.address(1), links.address(2), links.address(3));
      for (int node = 1; node <= 3; node++) {
        List<String> own = List.of("--cluster", founders, "--advertise", links.address(node));
        brokers.add(BrokerFork.start(node, ports.get(node - 1), directory, own));
      }
      brokers.forEach(BrokerFork::awaitReady);

      for (int other : List.of(2, 3)) {
        links.hold(1, other);
        links.hold(other, 1);
      }

      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() -> {
            DoctorResult result = doctor(links.address(1));
            assertThat(result.out())
                .contains("Broker 1 (" + links.address(1) + ") is offline")
                .doesNotContain("NO_CONTROLLER", "checked by " + links.address(1));
            assertThat(result.status()).isOne();
          });
    } finally {
      brokers.forEach(BrokerFork::kill);
    }
  }

  @Test
  void clientAddressThatLeadsToAnotherBrokerIsReported() throws Exception {
    int outside = FreePorts.next();
    try (ClusterFork _ =
        ClusterFork.start(
            2,
            directory,
            "listeners=INSIDE://127.0.0.1:{port},OUTSIDE://127.0.0.{node}:" + outside,
            "advertised.listeners=INSIDE://127.0.0.1:{port},OUTSIDE://127.0.0.1:" + outside,
            "listener.security.protocol.map=INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT",
            "inter.broker.listener.name=INSIDE")) {
      await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() ->
              assertThat(doctor("127.0.0.1:" + outside).out())
                  .contains("ADDRESS_OF_ANOTHER", "Unexpected broker id", "ADDRESS_TWICE"));
    }
  }

  @Test
  void liveBrokerThatMissesOneRequestIsNotReported() throws Exception {
    int port = FreePorts.next();
    var ignoresNext = new AtomicBoolean();
    try (ServerSocket relay = listen()) {
      Thread.ofVirtual().start(() -> relay(relay, port, ignoresNext));
      String advertised = "127.0.0.1:" + relay.getLocalPort();
      BrokerFork broker = BrokerFork.start(1, port, directory, List.of("--advertise", advertised));
      try {
        broker.awaitReady();
        for (String bootstrap : List.of("127.0.0.1:" + port, advertised + ",127.0.0.1:" + port)) {
          ignoresNext.set(true);
          DoctorResult result = doctor(bootstrap);

          assertThat(ignoresNext).isFalse();
          assertThat(result.hasFinding("METADATA_SILENT")).as(result.out()).isFalse();
        }
      } finally {
        broker.kill();
      }
    }
  }

  /** Forwards connections to a port. An ignored connection stays open without a response. */
  private static void relay(ServerSocket relay, int port, AtomicBoolean ignoresNext) {
    try {
      while (true) {
        Socket client = relay.accept();
        if (ignoresNext.getAndSet(false)) {
          copy(client, OutputStream.nullOutputStream());
        } else {
          var broker = new Socket(InetAddress.getLoopbackAddress(), port);
          copy(client, broker.getOutputStream());
          copy(broker, client.getOutputStream());
        }
      }
    } catch (IOException _) {
      // The test has ended.
    }
  }

  private static void copy(Socket from, OutputStream to) {
    Thread.ofVirtual()
        .start(() -> {
          try (from;
              to) {
            from.getInputStream().transferTo(to);
          } catch (IOException _) {
            // The other direction has closed the connection.
          }
        });
  }

  private DoctorResult doctorWithAdvertisedAddress(String address) throws Exception {
    int port = FreePorts.next();
    Path own = directory.resolve("one");
    Files.createDirectories(own);
    BrokerFork broker = BrokerFork.start(1, port, own, List.of("--advertise", address));
    try {
      broker.awaitReady();
      DoctorResult result = doctor("127.0.0.1:" + port);
      assertThat(result.status()).isEqualTo(1);
      return result;
    } finally {
      broker.kill();
    }
  }

  @Test
  void offlineBrokerLostQuorumAndFrozenBrokerAreReported() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(3, directory)) {
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() -> {
            DoctorResult whole = doctor(cluster.bootstrap(), "--probe", "orders");
            assertThat(whole.status()).as(whole.out()).isZero();
          });

      cluster.broker(2).kill();
      DoctorResult one = doctor(cluster.address(1));
      assertThat(one.hasFinding("BROKER_AWAY")).as(one.out()).isTrue();
      assertThat(one.hasFinding("MAJORITY_AT_RISK")).as(one.out()).isTrue();
      assertThat(one.out()).contains("Broker 2");

      cluster.broker(3).kill();
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() -> {
            DoctorResult two = doctor(cluster.address(1));
            assertThat(two.status()).isEqualTo(1);
            assertThat(two.hasFinding("NO_CONTROLLER")).as(two.out()).isTrue();
            assertThat(two.out())
                .doesNotContain("LINK_"); // the brokers are offline, so no broken link is reported
          });

      cluster.broker(1).freeze();
      DoctorResult frozen = doctor(cluster.address(1));
      assertThat(frozen.hasFinding("METADATA_SILENT")).as(frozen.out()).isTrue();
    }
  }
}
