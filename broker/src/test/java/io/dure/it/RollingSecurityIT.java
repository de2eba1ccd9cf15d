package io.dure.it;

import static io.dure.it.SecureFork.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.net.tls.ClientContext;
import io.dure.pki.SecurityFolder;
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

/** Certificates and passwords of a secure cluster change while clients write, read and come new. */
@Tag("soak")
class RollingSecurityIT {
  private static final int PARTITIONS = 3;
  private static final int PAUSE_MS = 10;

  /** A command runs for about this long, its start included. */
  private static final int MOST_OF_A_STEP_MS = 800;

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @Test
  void newCertificatesAndAnotherAdminPasswordCostNoClientAnError(@TempDir Path folder)
      throws Exception {
    try (SecureFork cluster = SecureFork.start(3, folder)) {
      createTopic(cluster, "orders");
      createTopic(cluster, "audit");
      cluster.create("shop", "--read", "orders", "--write", "orders", "--group", "shop");
      String brokers = cluster.bootstrap(3);
      var shop = new SteadyLoad(brokers, cluster.settings("shop"), "orders", PARTITIONS, PAUSE_MS);
      var admin = new SteadyLoad(brokers, cluster.settings("admin"), "audit", PARTITIONS, PAUSE_MS);
      var newcomers = new Newcomers(brokers, cluster.settings("shop"), "orders", PARTITIONS);
      var orders = new SteadyReading(brokers, cluster.settings("shop"), "orders", "shop");
      var audit = new SteadyReading(brokers, cluster.settings("admin"), "audit", "admin");
      try (orders;
          audit) {
        try (shop;
            admin;
            newcomers) {
          shop.awaitMore(100);
          admin.awaitMore(100);
          newcomers.awaitMore(PARTITIONS);
          for (int n = 1; n <= 3; n++) {
            replaceCertificate(cluster, n);
            newcomers.awaitMore(2 * PARTITIONS);
          }
          changeAdminPassword(cluster, "--data", cluster.data(1).toString());
          changeAdminPassword(cluster, "--files", cluster.client("admin").getParent().toString());
          newcomers.awaitMore(2 * PARTITIONS);
          shop.awaitMore(100);
          admin.awaitMore(100);
        }
        orders.awaitAll(shop.acknowledged());
        orders.awaitAll(newcomers.acknowledged());
        audit.awaitAll(admin.acknowledged());
      }
      assertThat(shop.errors()).isEmpty();
      assertThat(admin.errors()).isEmpty();
      assertThat(newcomers.errors()).isEmpty();
      assertThat(orders.errors()).isEmpty();
      assertThat(audit.errors()).isEmpty();
    }
  }

  @Test
  void anotherAuthorityCostsNoClientAnError(@TempDir Path folder) throws Exception {
    try (SecureFork cluster = SecureFork.start(3, folder)) {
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
        aStepNeedsAllNodes(cluster);
        second = ca(cluster, "add").names().getLast();
        done(cluster.dure("admin", "", "ca", "trust", cluster.client("shop").toString()));
        before.awaitMore(100);
      }

      var load = new SteadyLoad(brokers, cluster.settings("shop"), "orders", PARTITIONS, PAUSE_MS);
      var newcomers = new Newcomers(brokers, cluster.settings("shop"), "orders", PARTITIONS);
      var reading = new SteadyReading(brokers, cluster.settings("shop"), "orders", "shop");
      try (reading) {
        try (load;
            newcomers) {
          newcomers.awaitMore(PARTITIONS);
          assertThat(ca(cluster, "use", second).names()).containsExactly(second, first);
          for (int n = 1; n <= 3; n++) {
            assertThat(issuer(cluster, n)).endsWith(second);
          }
          assertThat(cluster.dure("late", "", "topic", "list").errors()).contains("TLS handshake");
          newcomers.awaitMore(2 * PARTITIONS);
          assertThat(ca(cluster, "drop", first).names()).containsExactly(second);
          newcomers.awaitMore(2 * PARTITIONS);
          cluster.restart(3);
          newcomers.awaitMore(2 * PARTITIONS);
          load.awaitMore(100);
        }
        reading.awaitAll(before.acknowledged());
        reading.awaitAll(load.acknowledged());
        reading.awaitAll(newcomers.acknowledged());
      }
      assertThat(before.errors()).isEmpty();
      assertThat(load.errors()).isEmpty();
      assertThat(newcomers.errors()).isEmpty();
      assertThat(reading.errors()).isEmpty();

      String token = done(cluster.dure("admin", "", "token")).out().strip();
      cluster.add(4, "--join", cluster.address(1), "--token", token).awaitReady();
      assertThat(ca(cluster, "show").nodes()).isEqualTo(4);
    }
  }

  /** At any moment of a step a broker may die; nobody is locked out, and the step is repeated. */
  @Test
  void aBrokerThatDiesDuringAStepOfTheAuthoritiesComesBack(@TempDir Path folder) throws Exception {
    try (SecureFork cluster = SecureFork.start(3, folder)) {
      createTopic(cluster, "orders");
      String first = ca(cluster, "show").names().getFirst();
      interrupted(cluster, "add");
      String second = ca(cluster, "add").names().getLast();
      assertThat(second).isNotEqualTo(first);
      done(cluster.dure("admin", "", "ca", "trust", cluster.client("admin").toString()));

      interrupted(cluster, "use", second);
      assertThat(ca(cluster, "use", second).names()).containsExactly(second, first);
      interrupted(cluster, "drop", first);

      assertThat(ca(cluster, "drop", first).names()).containsExactly(second);
      done(cluster.dure("admin", "a record\n", "produce", "orders"));
    }
  }

  /** Kills a broker while the step may be under way there, and starts it again. */
  private static void interrupted(SecureFork cluster, String... step) throws Exception {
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
    Thread.sleep(ThreadLocalRandom.current().nextInt(MOST_OF_A_STEP_MS));
    cluster.broker(3).kill();
    ended.get();
    cluster.broker(3).restart();
    cluster.broker(3).awaitReady();
  }

  private static void aStepNeedsAllNodes(SecureFork cluster) throws Exception {
    cluster.broker(3).stop();
    assertThat(cluster.dure("admin", "", "ca", "add").errors())
        .contains("nothing was changed", "does not answer");
    cluster.broker(3).restart();
    cluster.broker(3).awaitReady();
  }

  /**
   * What {@code dure ca} has printed.
   *
   * @param names of the authorities that nodes trust, that of their certificates first
   */
  private record Trusted(int nodes, List<String> names) {}

  private static Trusted ca(SecureFork cluster, String... step) throws Exception {
    List<String> command = new ArrayList<>(List.of("ca"));
    command.addAll(List.of(step));
    command.addAll(List.of("-o", "json"));
    String said = done(cluster.dure("admin", "", command.toArray(String[]::new))).out();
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
    done(cluster.dure("admin", "", "topic", "create", name, "-p", "" + PARTITIONS, "-r", "3"));
  }

  /** Has a broker's certificate renewed as the broker does it, and waits until it is in use. */
  private static void replaceCertificate(SecureFork cluster, int n) throws Exception {
    BigInteger before = certificate(cluster, n).getSerialNumber();
    assertThat(
            SecurityFolder.in(cluster.data(n))
                .renew(List.of("127.0.0." + n, "localhost", "another-name"), Instant.now()))
        .isTrue();
    Awaitility.await()
        .atMost(PATIENCE)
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

  /** Changes it, and checks that only the new one opens new connections. */
  private static void changeAdminPassword(SecureFork cluster, String... how) throws Exception {
    Path old = cluster.client("old");
    Files.deleteIfExists(old);
    Files.copy(cluster.client("admin"), old);
    String[] command = {"user", "password", "admin", how[0], how[1]};
    if (how[0].equals("--data")) {
      done(DureProcess.run(cluster.address(1), "", command));
    } else {
      done(cluster.dure("admin", "", command));
    }
    done(cluster.dure("admin", "", "topic", "list"));
    assertThat(cluster.dure("old", "", "topic", "list").errors()).contains("Authentication failed");
  }
}
