package io.dure.cli.demo;

import io.dure.cli.client.ClusterView;
import io.dure.cli.local.BrokerProcess;
import io.dure.cli.local.BrokerProcesses;
import io.dure.cli.terminal.CommandException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/**
 * The broker processes of the demo: a standalone broker, the three initial brokers of a cluster,
 * and a fourth broker that joins later. They use a temporary directory and free loopback ports.
 * {@link #close} may be called from a shutdown hook at any time.
 */
final class DemoBrokers implements AutoCloseable {
  static final int INITIAL_BROKERS = 3;
  static final int JOINING_BROKER = 4;
  static final int STANDALONE_BROKER = 9;

  private static final long POLL_INTERVAL_MS = 20;

  /**
   * The time after which any wait ends the demo. It lets the demo continue on an overloaded
   * machine; the caller decides whether a step took too long.
   */
  static final int TIMEOUT_MS = 180_000;

  private final Path directory;
  private final Map<Integer, Integer> ports = new TreeMap<>();
  private final BrokerProcesses processes = new BrokerProcesses();

  DemoBrokers() throws IOException {
    directory = Files.createTempDirectory("dure-demo-");
    List<Integer> free = freePorts(INITIAL_BROKERS + 2);
    for (int node = 1; node <= INITIAL_BROKERS; node++) {
      ports.put(node, free.get(node - 1));
    }
    ports.put(JOINING_BROKER, free.get(INITIAL_BROKERS));
    ports.put(STANDALONE_BROKER, free.get(INITIAL_BROKERS + 1));
  }

  private static List<Integer> freePorts(int count) throws IOException {
    var probes = new ArrayList<ServerSocket>();
    try {
      for (int i = 0; i < count; i++) {
        probes.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
      }
      return probes.stream().map(ServerSocket::getLocalPort).toList();
    } finally {
      for (ServerSocket probe : probes) {
        probe.close();
      }
    }
  }

  Path directory() {
    return directory;
  }

  Path data(int node) {
    return directory.resolve("node-" + node);
  }

  String address(int node) {
    return "127.0.0.1:" + ports.get(node);
  }

  int port(int node) {
    return ports.getOrDefault(node, 0);
  }

  /** Returns the bootstrap addresses of the three initial brokers. */
  String bootstrap() {
    return IntStream.rangeClosed(1, INITIAL_BROKERS)
        .mapToObj(this::address)
        .collect(Collectors.joining(","));
  }

  /** Starts a broker without waiting for it. */
  void launch(int node) {
    launch(
        node,
        switch (node) {
          case STANDALONE_BROKER -> List.of();
          case JOINING_BROKER -> List.of("--join", bootstrap());
          default -> List.of("--cluster", initialBrokers());
        });
  }

  /** Kills a broker, deletes its data, and starts it as a new cluster. */
  void startEmpty(int node, String... options) throws IOException, InterruptedException {
    kill(node);
    delete(data(node));
    launch(node, List.of(options));
    awaitReady(node);
  }

  private void launch(int node, List<String> options) {
    var plan = new BrokerProcess.Plan(node, address(node), data(node), options, "off");
    processes.start(plan, directory.resolve("node-" + node + ".log"));
  }

  private String initialBrokers() {
    return IntStream.rangeClosed(1, INITIAL_BROKERS)
        .mapToObj(node -> node + "@" + address(node))
        .collect(Collectors.joining(","));
  }

  void awaitReady(int node) throws InterruptedException {
    broker(node).awaitReady(TIMEOUT_MS);
  }

  void start(int... nodes) throws InterruptedException {
    for (int node : nodes) {
      launch(node);
    }
    for (int node : nodes) {
      awaitReady(node);
    }
  }

  /** Stops a broker with SIGTERM and returns its exit status. */
  int stop(int node) throws InterruptedException {
    BrokerProcess broker = broker(node);
    broker.stop();
    if (!broker.awaitExit(TIMEOUT_MS)) {
      throw new CommandException("broker " + node + " did not exit within " + TIMEOUT_MS + " ms");
    }
    return broker.exitStatus();
  }

  void kill(int... nodes) throws InterruptedException {
    for (int node : nodes) {
      broker(node).kill();
    }
  }

  void freeze(int node) throws InterruptedException {
    broker(node).freeze();
  }

  void thaw(int node) throws InterruptedException {
    broker(node).thaw();
  }

  private BrokerProcess broker(int node) {
    return processes
        .get(node)
        .orElseThrow(() -> new CommandException("broker " + node + " was never started"));
  }

  Admin admin(String bootstrap) {
    return admin(bootstrap, 3_000);
  }

  /** Returns an Admin client with a short timeout, for use while a broker is frozen. */
  Admin shortTimeoutAdmin() {
    return admin(bootstrap(), 300);
  }

  private static Admin admin(String bootstrap, int requestTimeoutMs) {
    var settings = new HashMap<String, Object>();
    settings.put("bootstrap.servers", bootstrap);
    settings.put("client.id", "dure-demo");
    settings.put("request.timeout.ms", requestTimeoutMs);
    settings.put("default.api.timeout.ms", 60_000);
    settings.put("reconnect.backoff.max.ms", 200);
    settings.put("enable.metrics.push", false);
    return Admin.create(settings);
  }

  /** Returns the current partitions of a topic. */
  static List<ClusterView.Partition> partitions(Admin admin, String topic)
      throws ExecutionException, InterruptedException {
    return ClusterView.partitions(admin, List.of(topic));
  }

  /**
   * Waits until the condition is true and returns the elapsed time in milliseconds. Throws on
   * timeout. A client error is treated as if the condition were false.
   */
  static long await(String what, Callable<Boolean> condition) throws InterruptedException {
    long startedNs = System.nanoTime();
    while (true) {
      try {
        if (condition.call()) {
          return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNs);
        }
      } catch (InterruptedException e) {
        throw e;
      } catch (Exception notYet) {
        // Retry until the timeout.
      }
      if (System.nanoTime() - startedNs > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS)) {
        throw new CommandException(
            "timed out after " + TIMEOUT_MS / 1_000 + " s waiting until " + what);
      }
      Thread.sleep(POLL_INTERVAL_MS);
    }
  }

  /** Kills all processes and prevents new ones from starting. The directory is kept. */
  void killAll() {
    processes
        .beginShutdown()
        .forEach(broker -> {
          try {
            broker.kill();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  @Override
  public void close() {
    killAll();
    try {
      delete(directory);
    } catch (IOException e) {
      System.err.println("could not remove " + directory + ": " + e.getMessage());
    }
  }

  private static void delete(Path root) throws IOException {
    try (Stream<Path> files = Files.exists(root) ? Files.walk(root) : Stream.empty()) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }
}
