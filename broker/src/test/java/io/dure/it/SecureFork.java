package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.DureProcess.Said;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The brokers of a secure cluster, each in a process of its own: broker n listens at 127.0.0.n, and
 * has its data in the folder n. The first one makes the cluster. Not thread-safe.
 */
final class SecureFork implements AutoCloseable {
  private static final String HOST = "127.0.0.";

  private final Path folder;
  private final int port = FreePorts.next();
  private final List<BrokerFork> brokers = new ArrayList<>();

  SecureFork(Path folder) {
    this.folder = folder;
  }

  /** Starts a cluster of {@code count} brokers with {@code --secure} and a join token. */
  static SecureFork start(int count, Path folder, String... more) throws Exception {
    var cluster = new SecureFork(folder);
    List<String> first = new ArrayList<>(List.of(more));
    first.add("--secure");
    cluster.add(1, first.toArray(String[]::new)).awaitReady();
    String token = done(cluster.dure("admin", "", "token")).out().strip();
    for (int n = 2; n <= count; n++) {
      List<String> next = new ArrayList<>(List.of(more));
      next.addAll(List.of("--join", cluster.address(1), "--token", token));
      cluster.add(n, next.toArray(String[]::new));
    }
    cluster.brokers.forEach(BrokerFork::awaitReady);
    return cluster;
  }

  /** Starts broker n, and does not wait for it. */
  BrokerFork add(int n, String... more) {
    List<String> arguments = new ArrayList<>(List.of("--listen", address(n)));
    arguments.addAll(List.of(more));
    BrokerFork broker = BrokerFork.start("" + n, port, folder, arguments);
    brokers.add(broker);
    return broker;
  }

  BrokerFork broker(int n) {
    return brokers.get(n - 1);
  }

  /**
   * Stops broker n and starts it with the same arguments.
   *
   * @param more for this run only
   */
  void restart(int n, String... more) throws Exception {
    broker(n).stop();
    broker(n).restart(List.of(more));
    broker(n).awaitReady();
  }

  String address(int n) {
    return HOST + n + ":" + port;
  }

  /** The addresses of the first brokers. */
  String bootstrap(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(this::address).collect(Collectors.joining(","));
  }

  Path data(int n) {
    return folder.resolve("" + n);
  }

  /** The client file of a user. */
  Path client(String user) {
    return user.equals("admin")
        ? data(1).resolve("client/admin.properties")
        : folder.resolve(user + ".properties");
  }

  /** Returns the settings of a user's client file, for a client in this process. */
  Map<String, String> settings(String user) throws IOException {
    var properties = new Properties();
    try (Reader in = Files.newBufferedReader(client(user))) {
      properties.load(in);
    }
    return properties.stringPropertyNames().stream()
        .filter(key -> !key.equals("bootstrap.servers"))
        .collect(Collectors.toMap(key -> key, properties::getProperty));
  }

  /** Runs a command as a user. */
  Said dure(String user, String input, String... args) throws Exception {
    List<String> all = new ArrayList<>(List.of(args));
    all.addAll(List.of("--command-config", client(user).toString()));
    return DureProcess.run(address(1), input, all.toArray(String[]::new));
  }

  /** Creates a user with rights, and its client file. */
  void create(String user, String... rights) throws Exception {
    List<String> all = new ArrayList<>(List.of("user", "create", user));
    all.addAll(List.of(rights));
    all.addAll(List.of("--files", folder.toString()));
    done(dure("admin", "", all.toArray(String[]::new)));
  }

  /** Fails unless a command did what it was to do. */
  static Said done(Said said) {
    assertThat(said.status()).as(said.out() + said.errors()).isZero();
    return said;
  }

  @Override
  public void close() throws InterruptedException {
    for (BrokerFork broker : brokers) {
      broker.kill();
    }
  }
}
