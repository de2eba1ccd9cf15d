package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.DureProcess.Result;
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
 * The brokers of a secure cluster, each in a separate process. Broker n listens on 127.0.0.n and
 * uses the data directory n. The first broker creates the cluster. Not thread-safe.
 */
final class SecureFork implements AutoCloseable {
  private static final String HOST = "127.0.0.";

  private final Path directory;
  private final int port = FreePorts.next();
  private final List<BrokerFork> brokers = new ArrayList<>();

  SecureFork(Path directory) {
    this.directory = directory;
  }

  /** Starts a cluster of {@code count} brokers with {@code --secure} and a join token. */
  static SecureFork start(int count, Path directory, String... more) throws Exception {
    var cluster = new SecureFork(directory);
    List<String> first = new ArrayList<>(List.of(more));
    first.add("--secure");
    cluster.add(1, first.toArray(String[]::new)).awaitReady();
    String token = assertSuccess(cluster.dure("admin", "", "token")).out().strip();
    for (int n = 2; n <= count; n++) {
      List<String> next = new ArrayList<>(List.of(more));
      next.addAll(List.of("--join", cluster.address(1), "--token", token));
      cluster.add(n, next.toArray(String[]::new));
    }
    cluster.brokers.forEach(BrokerFork::awaitReady);
    return cluster;
  }

  /** Starts broker n without waiting for it to become ready. */
  BrokerFork add(int n, String... more) {
    List<String> arguments = new ArrayList<>(List.of("--listen", address(n)));
    arguments.addAll(List.of(more));
    BrokerFork broker = BrokerFork.start("" + n, port, directory, arguments);
    brokers.add(broker);
    return broker;
  }

  BrokerFork broker(int n) {
    return brokers.get(n - 1);
  }

  /**
   * Restarts broker n with the same arguments.
   *
   * @param more additional arguments for this run only
   */
  void restart(int n, String... more) throws Exception {
    broker(n).stop();
    broker(n).restart(List.of(more));
    broker(n).awaitReady();
  }

  String address(int n) {
    return HOST + n + ":" + port;
  }

  /** Returns the addresses of the first {@code count} brokers. */
  String bootstrap(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(this::address).collect(Collectors.joining(","));
  }

  Path data(int n) {
    return directory.resolve("" + n);
  }

  /** Returns the client file of a user. */
  Path client(String user) {
    return user.equals("admin")
        ? data(1).resolve("client/admin.properties")
        : directory.resolve(user + ".properties");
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
  Result dure(String user, String input, String... args) throws Exception {
    List<String> all = new ArrayList<>(List.of(args));
    all.addAll(List.of("--command-config", client(user).toString()));
    return DureProcess.run(address(1), input, all.toArray(String[]::new));
  }

  /** Creates a user with the given permissions, and the user's client file. */
  void create(String user, String... permissions) throws Exception {
    List<String> all = new ArrayList<>(List.of("user", "create", user));
    all.addAll(List.of(permissions));
    all.addAll(List.of("--files", directory.toString()));
    assertSuccess(dure("admin", "", all.toArray(String[]::new)));
  }

  /** Asserts that a command succeeded, and returns its result. */
  static Result assertSuccess(Result result) {
    assertThat(result.status()).as(result.out() + result.errors()).isZero();
    return result;
  }

  @Override
  public void close() throws InterruptedException {
    for (BrokerFork broker : brokers) {
      broker.kill();
    }
  }
}
