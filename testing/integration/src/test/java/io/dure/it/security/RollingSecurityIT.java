package io.dure.it.security;

import static io.dure.it.fixture.SecureFork.assertSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.SecureFork;
import io.dure.it.fixture.SteadyLoad;
import io.dure.net.tls.ClientContext;
import io.dure.pki.SecurityDirectory;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests rotating the certificates and passwords of a secure cluster while clients produce, consume
 * and connect.
 */
@Tag("soak")
class RollingSecurityIT {
  private static final int PARTITIONS = 3;
  private static final int PAUSE_MS = 10;

  /** The approximate duration of a command, including its startup. */
  private static final int STEP_DURATION_MS = 800;

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Test
  void rotatingCertificatesAndAdminPasswordCausesNoClientErrors(@TempDir Path directory)
      throws Exception {
    try (SecureFork cluster = SecureFork.start(3, directory)) {
      createTopic(cluster, "orders");
      createTopic(cluster, "audit");
      cluster.create("shop", "--read", "orders", "--write", "orders", "--group", "shop");
      String brokers = cluster.bootstrap(3);
      var shop = new SteadyLoad(brokers, cluster.settings("shop"), "orders", PARTITIONS, PAUSE_MS);
      var admin = new SteadyLoad(brokers, cluster.settings("admin"), "audit", PARTITIONS, PAUSE_MS);
      var shortLived =
          new ShortLivedProducers(brokers, cluster.settings("shop"), "orders", PARTITIONS);
      var orders = new SteadyConsumer(brokers, cluster.settings("shop"), "orders", "shop");
      var audit = new SteadyConsumer(brokers, cluster.settings("admin"), "audit", "admin");
      try (orders;
          audit) {
        try (shop;
            admin;
            shortLived) {
          shop.awaitMore(100);
          admin.awaitMore(100);
          shortLived.awaitMore(PARTITIONS);
          for (int n = 1; n <= 3; n++) {
            replaceCertificate(cluster, n);
            shortLived.awaitMore(2 * PARTITIONS);
          }
          changeAdminPassword(cluster, "--data", cluster.data(1).toString());
          changeAdminPassword(cluster, "--files", cluster.client("admin").getParent().toString());
          shortLived.awaitMore(2 * PARTITIONS);
          shop.awaitMore(100);
          admin.awaitMore(100);
        }
        orders.awaitAll(shop.acknowledged());
        orders.awaitAll(shortLived.acknowledged());
        audit.awaitAll(admin.acknowledged());
      }
      assertThat(shop.errors()).isEmpty();
      assertThat(admin.errors()).isEmpty();
      assertThat(shortLived.errors()).isEmpty();
      assertThat(orders.errors()).isEmpty();
      assertThat(audit.errors()).isEmpty();
    }
  }

  @Test
  void rotatingCaCausesNoClientErrors(@TempDir Path directory) throws Exception {
    try (SecureFork cluster = SecureFork.start(3, directory)) {
      createTopic(cluster, "orders");
      cluster.create("shop", "--read", "orders", "--write", "orders", "--group", "shop");
      Files.copy(cluster.client("shop"), cluster.client("late"));
      String brokers = cluster.bootstrap(3);
      String first = ca(cluster, "show").names().getFirst();

      var before =
          new SteadyLoad(brokers, cluster.settings("shop"), "orders", PARTITIONS, PAUSE_MS);
      String second;
      try (before) {
        before.awaitMore(100);
        assertStepRequiresAllBrokers(cluster);
        second = ca(cluster, "add").names().getLast();
        assertSuccess(cluster.dure("admin", "", "ca", "trust", cluster.client("shop").toString()));
        before.awaitMore(100);
      }

      var load = new SteadyLoad(brokers, cluster.settings("shop"), "orders", PARTITIONS, PAUSE_MS);
      var shortLived =
          new ShortLivedProducers(brokers, cluster.settings("shop"), "orders", PARTITIONS);
      var reading = new SteadyConsumer(brokers, cluster.settings("shop"), "orders", "shop");
      try (reading) {
        try (load;
            shortLived) {
          shortLived.awaitMore(PARTITIONS);
          assertThat(ca(cluster, "use", second).names()).containsExactly(second, first);
          for (int n = 1; n <= 3; n++) {
            assertThat(issuer(cluster, n)).endsWith(second);
          }
          assertThat(cluster.dure("late", "", "topic", "list").errors()).contains("TLS handshake");
          shortLived.awaitMore(2 * PARTITIONS);
          assertThat(ca(cluster, "drop", first).names()).containsExactly(second);
          shortLived.awaitMore(2 * PARTITIONS);
          cluster.restart(3);
          shortLived.awaitMore(2 * PARTITIONS);
          load.awaitMore(100);
        }
        reading.awaitAll(before.acknowledged());
        reading.awaitAll(load.acknowledged());
        reading.awaitAll(shortLived.acknowledged());
      }
      assertThat(before.errors()).isEmpty();
      assertThat(load.errors()).isEmpty();
      assertThat(shortLived.errors()).isEmpty();
      assertThat(reading.errors()).isEmpty();

      String token = assertSuccess(cluster.dure("admin", "", "token")).out().strip();
      cluster.add(4, "--join", cluster.address(1), "--token", token).awaitReady();
      assertThat(ca(cluster, "show").nodes()).isEqualTo(4);
    }
  }

  /**
   * A broker may fail at any point of a step. No broker or client is locked out, and the step can
   * be retried.
   */
  @Test
  void brokerKilledDuringCaRotationRejoins(@TempDir Path directory) throws Exception {
    try (SecureFork cluster = SecureFork.start(3, directory)) {
      createTopic(cluster, "orders");
      String first = ca(cluster, "show").names().getFirst();
      killBrokerDuringStep(cluster, "add");
      String second = ca(cluster, "add").names().getLast();
      assertThat(second).isNotEqualTo(first);
      assertSuccess(cluster.dure("admin", "", "ca", "trust", cluster.client("admin").toString()));

      killBrokerDuringStep(cluster, "use", second);
      assertThat(ca(cluster, "use", second).names()).containsExactly(second, first);
      killBrokerDuringStep(cluster, "drop", first);

      if (assertSuccess(cluster.dure("admin", "", "ca", "show")).out().contains(first)) {
        ca(cluster, "drop", first);
      }
      assertThat(ca(cluster, "show").names()).containsExactly(second);
      assertSuccess(cluster.dure("admin", "a record\n", "produce", "orders"));
    }
  }

  /** Kills a broker while the step may be in progress on it, and restarts the broker. */
  private static void killBrokerDuringStep(SecureFork cluster, String... step) throws Exception {
    List<String> command = new ArrayList<>(List.of("ca"));
    command.addAll(List.of(step));
    CompletableFuture<Void> ended =
        CompletableFuture.runAsync(() -> {
          try {
            cluster.dure("admin", "", command.toArray(String[]::new));
          } catch (Exception e) {
            throw new IllegalStateException(e);
          }
        });
    Thread.sleep(ThreadLocalRandom.current().nextInt(STEP_DURATION_MS));
    cluster.broker(3).kill();
    ended.get();
    cluster.broker(3).restart();
    cluster.broker(3).awaitReady();
  }

  private static void assertStepRequiresAllBrokers(SecureFork cluster) throws Exception {
    cluster.broker(3).stop();
    assertThat(cluster.dure("admin", "", "ca", "add").errors())
        .contains("nothing was changed", "did not respond");
    cluster.broker(3).restart();
    cluster.broker(3).awaitReady();
  }

  /**
   * The output of {@code dure ca}.
   *
   * @param names the CAs that the brokers trust, starting with the issuer of their certificates
   */
  private record Trusted(int nodes, List<String> names) {}

  private static Trusted ca(SecureFork cluster, String... step) throws Exception {
    List<String> command = new ArrayList<>(List.of("ca"));
    command.addAll(List.of(step));
    command.addAll(List.of("-o", "json"));
    String said = assertSuccess(cluster.dure("admin", "", command.toArray(String[]::new))).out();
    List<String> nodes =
        Pattern.compile("\"trusts\": *\\[([^]]*)]")
            .matcher(said)
            .results()
            .map(found -> found.group(1).replaceAll("[\"\\s]", ""))
            .toList();
    assertThat(nodes.stream().distinct()).as(said).hasSize(1);
    return new Trusted(nodes.size(), List.of(nodes.getFirst().split(",")));
  }

  private static String issuer(SecureFork cluster, int n) throws Exception {
    return certificate(cluster, n).getIssuerX500Principal().getName();
  }

  private static void createTopic(SecureFork cluster, String name) throws Exception {
    assertSuccess(
        cluster.dure("admin", "", "topic", "create", name, "-p", "" + PARTITIONS, "-r", "3"));
  }

  /**
   * Renews a broker's certificate in the same way as the broker does, and waits until the new
   * certificate is in use.
   */
  private static void replaceCertificate(SecureFork cluster, int n) throws Exception {
    BigInteger before = certificate(cluster, n).getSerialNumber();
    assertThat(
            SecurityDirectory.in(cluster.data(n))
                .renew(List.of("127.0.0." + n, "localhost", "another-name"), Instant.now()))
        .isTrue();
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> !certificate(cluster, n).getSerialNumber().equals(before));
  }

  private static X509Certificate certificate(SecureFork cluster, int n) throws Exception {
    String[] address = cluster.address(n).split(":");
    try (var socket =
        (SSLSocket)
            ClientContext.of(cluster.settings("admin"))
                .getSocketFactory()
                .createSocket(address[0], Integer.parseInt(address[1]))) {
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    }
  }

  /**
   * Changes the admin password, and verifies that only the new password is accepted for new
   * connections.
   */
  private static void changeAdminPassword(SecureFork cluster, String... how) throws Exception {
    Path old = cluster.client("old");
    Files.deleteIfExists(old);
    Files.copy(cluster.client("admin"), old);
    String[] command = {"user", "password", "admin", how[0], how[1]};
    if (how[0].equals("--data")) {
      assertSuccess(DureProcess.run(cluster.address(1), "", command));
    } else {
      assertSuccess(cluster.dure("admin", "", command));
    }
    DureProcess.Result listed = cluster.dure("admin", "", "topic", "list");
    assertThat(listed.out())
        .as(() -> listed.errors() + cluster.broker(1).logTail())
        .contains("orders");
    assertSuccess(listed);
    assertThat(cluster.dure("old", "", "topic", "list").errors())
        .as(cluster.broker(1)::logTail)
        .contains("Authentication failed");
  }
}
