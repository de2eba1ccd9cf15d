package io.dure.it.security;

import static io.dure.it.fixture.SecureFork.assertSuccess;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.DureProcess.Result;
import io.dure.it.fixture.SecureFork;
import io.dure.it.fixture.SteadyLoad;
import io.dure.pki.FingerprintTrust;
import io.dure.pki.JoinToken;
import io.dure.pki.SecurityDirectory;
import io.dure.wire.JoinRequest;
import io.dure.wire.JoinRequest.Response;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests creating and operating a secure cluster with {@code --secure} and a join token. */
class SecureClusterIT {
  @TempDir private Path directory;

  @SuppressWarnings("NullAway.Init")
  private SecureFork cluster;

  @BeforeEach
  void setUp() {
    cluster = new SecureFork(directory);
  }

  @AfterEach
  void tearDown() throws Exception {
    cluster.close();
  }

  private Result dure(String user, String input, String... args) throws Exception {
    return cluster.dure(user, input, args);
  }

  @Test
  void secureClusterEnforcesTokensCredentialsAndAcls() throws Exception {
    cluster.add(1, "--secure").awaitReady();
    String token = assertSuccess(dure("admin", "", "token")).out().strip();
    cluster.add(2, "--join", cluster.address(1), "--token", token);
    Path file = Files.writeString(directory.resolve("token"), token + "\n");
    cluster.add(3, "--join", cluster.address(1), "--token", file.toString());
    awaitMembers();

    assertSuccess(dure("admin", "", "topic", "create", "orders", "-r", "3"));
    assertSuccess(dure("admin", "the first\n", "produce", "orders"));
    cluster.create("billing", "--read", "orders", "--group", "billing");
    assertThat(assertSuccess(dure("billing", "", "consume", "orders", "-g", "billing", "-e")).out())
        .isEqualTo("the first\n");
    assertThat(dure("billing", "more\n", "produce", "orders").errors()).contains("Not authorized");
    assertThat(dure("billing", "", "token").errors()).contains("Cluster authorization failed");

    assertBrokersWithoutValidTokenAreRejected(token);
    assertSecretsAreNotLogged(token);
    String once = assertUseLimitIsClusterWide();
    assertSuccess(dure("admin", "", "token", "revoke", JoinToken.read(token).orElseThrow().id()));
    assertStaysSecureAfterKillingAllBrokers();
    assertThat(join(2, once)).isInstanceOf(Response.Rejected.class);
    assertThat(join(3, token)).isInstanceOf(Response.Rejected.class);
    assertForgottenPasswordCanBeReset();
    assertDefaultClientFileGetsNewPassword();
    assertEmptyVolumeDoesNotRestoreInitialPassword();
  }

  /**
   * Verifies that a single-use token admits only one broker across the cluster; returns the used
   * token.
   */
  private String assertUseLimitIsClusterWide() throws Exception {
    String data = cluster.data(2).toString();
    String once =
        assertSuccess(
                DureProcess.run(cluster.address(2), "", "token", "--data", data, "--uses", "1"))
            .out()
            .strip();
    List<Callable<Response>> joins =
        IntStream.range(0, 6)
            .<Callable<Response>>mapToObj(i -> () -> join(1 + i % 3, once))
            .toList();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      assertThat(threads.invokeAll(joins).stream().map(Future::resultNow))
          .filteredOn(Response.Accepted.class::isInstance)
          .hasSize(1);
    }
    String id = JoinToken.read(once).orElseThrow().id();
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() ->
            assertThat(Files.readString(directory.resolve("2.log")))
                .contains("join token " + id + " was created by local user"));
    assertThat(
            assertSuccess(dure("admin", "", "token", "list", "-o", "json")).out().replace(" ", ""))
        .contains("\"id\":\"" + id + "\",\"state\":\"used\"", "User:adminat127.0.0.");
    assertThat(Files.readString(directory.resolve("1.log")))
        .contains("was used by a broker at 127.");
    return once;
  }

  /**
   * Presents a token to broker n, as a joining broker does, until the token is accepted or
   * rejected.
   */
  private Response join(int n, String token) {
    return await()
        .atMost(Duration.ofSeconds(60))
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .until(() -> joinOnce(n, token), response -> !(response instanceof Response.Undecided));
  }

  private Response joinOnce(int n, String token) throws Exception {
    String[] address = cluster.address(n).split(":", -1);
    try (Socket socket =
        FingerprintTrust.sockets(JoinToken.read(token).orElseThrow())
            .createSocket(address[0], Integer.parseInt(address[1]))) {
      socket.getOutputStream().write(JoinRequest.requestFrame(token).array());
      var in = new DataInputStream(socket.getInputStream());
      return JoinRequest.readResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())));
    }
  }

  /** The Helm chart copies the CA and the initial password into an empty volume. */
  private void assertEmptyVolumeDoesNotRestoreInitialPassword() throws Exception {
    cluster.broker(3).kill();
    Files.move(cluster.data(3), directory.resolve("lost"));
    SecurityDirectory fresh = SecurityDirectory.in(Files.createDirectory(cluster.data(3)));
    fresh.store(SecurityDirectory.in(cluster.data(1)).readCas());
    fresh.storeAdminPassword(passwordIn(cluster.client("old")));
    cluster.broker(3).restart();
    cluster.broker(3).awaitReady();

    assertThat(fresh.initialAdminPassword()).isEmpty();
    assertThat(dure("old", "", "topic", "list").errors()).contains("Authentication failed");
  }

  @Test
  @Tag("soak")
  void plaintextClusterIsSecuredWithoutDowntime() throws Exception {
    String founders = cluster.bootstrap(3);
    for (int n = 1; n <= 3; n++) {
      cluster.add(n, "--cluster", founders);
    }
    awaitMembers();
    assertSuccess(DureProcess.run(founders, "", "topic", "create", "orders", "-r", "3"));
    var open = new SteadyLoad(founders, "orders", 1, 5);
    open.awaitMore(100);

    cluster.restart(1, "--secure", "-c", "ssl.allow.plaintext=true");
    String token =
        assertSuccess(DureProcess.run(founders, "", "token", "--data", directory + "/1")).out();
    for (int n = 2; n <= 3; n++) {
      cluster.restart(n, "--token", token.strip(), "-c", "ssl.allow.plaintext=true");
    }
    assertThat(DureProcess.run(cluster.address(1), "", "token").errors())
        .contains("requires authentication over TLS");
    assertThat(
            DureProcess.run(
                    cluster.address(1), "", "user", "create", "eve", "--files", "" + directory)
                .errors())
        .contains("requires authentication over TLS");
    open.awaitMore(100);
    try (var secure = new SteadyLoad(founders, cluster.settings("admin"), "orders", 1, 5)) {
      secure.awaitMore(100);
      open.close();
      for (int n = 1; n <= 3; n++) {
        cluster.restart(n);
      }
      secure.awaitMore(100);
      assertThat(secure.errors()).isEmpty();
    }
    assertThat(open.errors()).isEmpty();
    assertThat(DureProcess.run(founders, "", "topic", "list").errors()).contains("requires TLS");
  }

  private void awaitMembers() {
    IntStream.rangeClosed(1, 3).mapToObj(cluster::broker).forEach(BrokerFork::awaitReady);
  }

  private void assertBrokersWithoutValidTokenAreRejected(String token) throws Exception {
    BrokerFork open = cluster.add(4, "--join", cluster.address(1));
    assertThat(open.awaitExit()).isEqualTo(1);
    assertThat(open.logTail()).contains("requires TLS", "--token");
    String forged = token.substring(0, 20) + (token.charAt(20) == 'A' ? 'B' : 'A');
    BrokerFork forger =
        cluster.add(5, "--join", cluster.address(1), "--token", forged + token.substring(21));
    assertThat(forger.awaitExit()).isEqualTo(1);
    assertThat(forger.logTail()).contains("./dure token");
    assertThat(directory.resolve("5/security")).doesNotExist();
  }

  private void assertSecretsAreNotLogged(String token) throws IOException {
    String password = passwordIn(cluster.client("admin"));
    for (int n = 1; n <= 5; n++) {
      assertThat(Files.readString(directory.resolve(n + ".log")))
          .doesNotContain(token, password, "PRIVATE KEY");
    }
  }

  private static String passwordIn(Path file) throws IOException {
    return Files.readString(file).replaceAll("(?s).*password=\"([^\"]+)\".*", "$1");
  }

  private void assertStaysSecureAfterKillingAllBrokers() throws Exception {
    List<BrokerFork> members = IntStream.rangeClosed(1, 3).mapToObj(cluster::broker).toList();
    for (BrokerFork each : members) {
      each.kill();
    }
    members.forEach(BrokerFork::restart); // with the same arguments, which are no longer needed
    members.forEach(BrokerFork::awaitReady);
    assertSuccess(dure("admin", "the second\n", "produce", "orders"));
    assertThat(assertSuccess(dure("billing", "", "consume", "orders", "-g", "billing", "-e")).out())
        .isEqualTo("the second\n");
  }

  private void assertForgottenPasswordCanBeReset() throws Exception {
    Files.copy(cluster.client("admin"), cluster.client("old"));
    String data = directory.resolve("1").toString();
    assertSuccess(
        DureProcess.run(cluster.address(1), "", "user", "password", "admin", "--data", data));

    assertSuccess(dure("admin", "", "topic", "list"));
    assertThat(dure("old", "", "topic", "list").status()).isEqualTo(1);
  }

  /** Commands find the admin's client file in the directory where the cluster was started. */
  private void assertDefaultClientFileGetsNewPassword() throws Exception {
    Files.createSymbolicLink(directory.resolve("dure-data"), directory.resolve("1"));
    String before = passwordIn(cluster.client("admin"));
    assertSuccess(
        DureProcess.runIn(directory, cluster.address(1), "", "user", "password", "admin"));

    assertThat(passwordIn(cluster.client("admin"))).isNotEqualTo(before);
    assertSuccess(DureProcess.runIn(directory, cluster.address(1), "", "topic", "list"));
  }
}
