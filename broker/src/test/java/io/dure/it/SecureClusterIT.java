package io.dure.it;

import static io.dure.it.SecureFork.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.DureProcess.Said;
import io.dure.pki.FingerprintTrust;
import io.dure.pki.JoinToken;
import io.dure.pki.SecurityFolder;
import io.dure.wire.JoinRequest;
import io.dure.wire.JoinRequest.Answer;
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

/** A secure cluster made with {@code --secure} and a join token, and life with it. */
@Tag("soak")
class SecureClusterIT {
  @TempDir private Path folder;

  @SuppressWarnings("NullAway.Init")
  private SecureFork cluster;

  @BeforeEach
  void begin() {
    cluster = new SecureFork(folder);
  }

  @AfterEach
  void end() throws Exception {
    cluster.close();
  }

  private Said dure(String user, String input, String... args) throws Exception {
    return cluster.dure(user, input, args);
  }

  @Test
  void fromNothingToARecordThatOneUserMayRead() throws Exception {
    cluster.add(1, "--secure").awaitReady();
    String token = done(dure("admin", "", "token")).out().strip();
    cluster.add(2, "--join", cluster.address(1), "--token", token);
    Path file = Files.writeString(folder.resolve("token"), token + "\n");
    cluster.add(3, "--join", cluster.address(1), "--token", file.toString());
    awaitMembers();

    done(dure("admin", "", "topic", "create", "orders", "-r", "3"));
    done(dure("admin", "the first\n", "produce", "orders"));
    cluster.create("billing", "--read", "orders", "--group", "billing");
    assertThat(done(dure("billing", "", "consume", "orders", "-g", "billing", "-e")).out())
        .isEqualTo("the first\n");
    assertThat(dure("billing", "more\n", "produce", "orders").errors()).contains("Not authorized");
    assertThat(dure("billing", "", "token").errors()).contains("Cluster authorization failed");

    strangersAreRefused(token);
    secretsAreInNoLog(token);
    String once = limitHoldsAtAllBrokersAtOnce();
    done(dure("admin", "", "token", "revoke", JoinToken.read(token).orElseThrow().id()));
    itStaysSecureWhenAllAreKilled();
    assertThat(join(2, once)).isInstanceOf(Answer.Refused.class);
    assertThat(join(3, token)).isInstanceOf(Answer.Refused.class);
    aForgottenPasswordIsReplaced();
    theFileThatCommandsFindGetsANewPassword();
    emptyVolumeDoesNotBringBackTheFirstPassword();
  }

  /** Returns a token that is used up. */
  private String limitHoldsAtAllBrokersAtOnce() throws Exception {
    String data = cluster.data(2).toString();
    String once =
        done(DureProcess.run(cluster.address(2), "", "token", "--data", data, "--uses", "1"))
            .out()
            .strip();
    List<Callable<Answer>> joins =
        IntStream.range(0, 6).<Callable<Answer>>mapToObj(i -> () -> join(1 + i % 3, once)).toList();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      assertThat(threads.invokeAll(joins).stream().map(Future::resultNow))
          .filteredOn(Answer.Accepted.class::isInstance)
          .hasSize(1);
    }
    String id = JoinToken.read(once).orElseThrow().id();
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() ->
            assertThat(Files.readString(folder.resolve("2.log")))
                .contains("join token " + id + " was created by local user"));
    assertThat(done(dure("admin", "", "token", "list", "-o", "json")).out().replace(" ", ""))
        .contains("\"id\":\"" + id + "\",\"state\":\"used\"", "User:adminat127.0.0.");
    assertThat(Files.readString(folder.resolve("1.log"))).contains("was used by a node at 127.");
    return once;
  }

  /** Shows a token to broker n, as a new node does, until the broker decides. */
  private Answer join(int n, String token) {
    return await()
        .atMost(Duration.ofSeconds(60))
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .until(() -> joinOnce(n, token), answer -> !(answer instanceof Answer.Undecided));
  }

  private Answer joinOnce(int n, String token) throws Exception {
    String[] address = cluster.address(n).split(":", -1);
    try (Socket socket =
        FingerprintTrust.sockets(JoinToken.read(token).orElseThrow())
            .createSocket(address[0], Integer.parseInt(address[1]))) {
      socket.getOutputStream().write(JoinRequest.requestFrame(token).array());
      var in = new DataInputStream(socket.getInputStream());
      return JoinRequest.readAnswer(ByteBuffer.wrap(in.readNBytes(in.readInt())));
    }
  }

  /** The chart copies the CA and the first password into an empty volume. */
  private void emptyVolumeDoesNotBringBackTheFirstPassword() throws Exception {
    cluster.broker(3).kill();
    Files.move(cluster.data(3), folder.resolve("lost"));
    SecurityFolder fresh = SecurityFolder.in(Files.createDirectory(cluster.data(3)));
    fresh.store(SecurityFolder.in(cluster.data(1)).authorities());
    fresh.storeAdminPassword(passwordIn(cluster.client("old")));
    cluster.broker(3).restart();
    cluster.broker(3).awaitReady();

    assertThat(fresh.initialAdminPassword()).isEmpty();
    assertThat(dure("old", "", "topic", "list").errors()).contains("Authentication failed");
  }

  @Test
  void anOpenClusterBecomesSecureWithoutAPause() throws Exception {
    String founders = cluster.bootstrap(3);
    for (int n = 1; n <= 3; n++) {
      cluster.add(n, "--cluster", founders);
    }
    awaitMembers();
    done(DureProcess.run(founders, "", "topic", "create", "orders", "-r", "3"));
    var open = new SteadyLoad(founders, "orders", 1, 5);
    open.awaitMore(100);

    cluster.restart(1, "--secure", "-c", "ssl.allow.plaintext=true");
    String token = done(DureProcess.run(founders, "", "token", "--data", folder + "/1")).out();
    for (int n = 2; n <= 3; n++) {
      cluster.restart(n, "--token", token.strip(), "-c", "ssl.allow.plaintext=true");
    }
    assertThat(DureProcess.run(cluster.address(1), "", "token").errors()).contains("needs a login");
    assertThat(
            DureProcess.run(cluster.address(1), "", "user", "create", "eve", "--files", "" + folder)
                .errors())
        .contains("needs a login");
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
    assertThat(DureProcess.run(founders, "", "topic", "list").errors()).contains("takes TLS only");
  }

  private void awaitMembers() {
    IntStream.rangeClosed(1, 3).mapToObj(cluster::broker).forEach(BrokerFork::awaitReady);
  }

  private void strangersAreRefused(String token) throws Exception {
    BrokerFork open = cluster.add(4, "--join", cluster.address(1));
    assertThat(open.awaitEnd()).isEqualTo(1);
    assertThat(open.lastWords()).contains("takes TLS only", "--token");
    String forged = token.substring(0, 20) + (token.charAt(20) == 'A' ? 'B' : 'A');
    BrokerFork forger =
        cluster.add(5, "--join", cluster.address(1), "--token", forged + token.substring(21));
    assertThat(forger.awaitEnd()).isEqualTo(1);
    assertThat(forger.lastWords()).contains("./dure token");
    assertThat(folder.resolve("5/security")).doesNotExist();
  }

  private void secretsAreInNoLog(String token) throws IOException {
    String password = passwordIn(cluster.client("admin"));
    for (int n = 1; n <= 5; n++) {
      assertThat(Files.readString(folder.resolve(n + ".log")))
          .doesNotContain(token, password, "PRIVATE KEY");
    }
  }

  private static String passwordIn(Path file) throws IOException {
    return Files.readString(file).replaceAll("(?s).*password=\"([^\"]+)\".*", "$1");
  }

  private void itStaysSecureWhenAllAreKilled() throws Exception {
    List<BrokerFork> members = IntStream.rangeClosed(1, 3).mapToObj(cluster::broker).toList();
    for (BrokerFork each : members) {
      each.kill();
    }
    members.forEach(BrokerFork::restart); // with the same arguments, which are not needed any more
    members.forEach(BrokerFork::awaitReady);
    done(dure("admin", "the second\n", "produce", "orders"));
    assertThat(done(dure("billing", "", "consume", "orders", "-g", "billing", "-e")).out())
        .isEqualTo("the second\n");
  }

  private void aForgottenPasswordIsReplaced() throws Exception {
    Files.copy(cluster.client("admin"), cluster.client("old"));
    String data = folder.resolve("1").toString();
    done(DureProcess.run(cluster.address(1), "", "user", "password", "admin", "--data", data));

    done(dure("admin", "", "topic", "list"));
    assertThat(dure("old", "", "topic", "list").status()).isEqualTo(1);
  }

  /** Commands find the admin's file in the folder where the cluster was started. */
  private void theFileThatCommandsFindGetsANewPassword() throws Exception {
    Files.createSymbolicLink(folder.resolve("dure-data"), folder.resolve("1"));
    String before = passwordIn(cluster.client("admin"));
    done(DureProcess.runIn(folder, cluster.address(1), "", "user", "password", "admin"));

    assertThat(passwordIn(cluster.client("admin"))).isNotEqualTo(before);
    done(DureProcess.runIn(folder, cluster.address(1), "", "topic", "list"));
  }
}
