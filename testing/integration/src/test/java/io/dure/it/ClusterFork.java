package io.dure.it;

import io.dure.test.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** A cluster of brokers 1 to n, each in a separate process, on free local ports. */
public final class ClusterFork implements AutoCloseable {
  private final Path directory;
  private final List<Integer> ports;
  private final List<BrokerFork> brokers = new ArrayList<>();

  private ClusterFork(Path directory, List<Integer> ports) {
    this.directory = directory;
    this.ports = new ArrayList<>(ports);
  }

  /**
   * @param settings the settings of each broker, as key=value; {node} is replaced by its broker ID,
   *     {port} by its port
   */
  public static ClusterFork start(int count, Path directory, String... settings) {
    return start(false, count, directory, settings);
  }

  /** Starts a cluster whose founding members are listed as ID@HOST:PORT instead of HOST:PORT. */
  static ClusterFork startWithIds(int count, Path directory, String... settings) {
    return start(true, count, directory, settings);
  }

  private static ClusterFork start(boolean ids, int count, Path directory, String... settings) {
    var cluster = new ClusterFork(directory, FreePorts.next(count));
    List<String> membership = new ArrayList<>();
    if (count > 1) {
      List<String> founders =
          IntStream.rangeClosed(1, count)
              .mapToObj(node -> (ids ? node + "@" : "") + cluster.address(node))
              .toList();
      membership.addAll(List.of("--cluster", String.join(",", founders)));
    }
    for (String setting : settings) {
      membership.addAll(List.of("-c", setting));
    }
    for (int node = 1; node <= count; node++) {
      String number = Integer.toString(node);
      String port = Integer.toString(cluster.port(node));
      List<String> own =
          membership.stream()
              .map(it -> it.replace("{node}", number).replace("{port}", port))
              .toList();
      cluster.brokers.add(BrokerFork.start(node, cluster.port(node), directory, own));
    }
    try {
      cluster.brokers.forEach(BrokerFork::awaitReady);
    } catch (RuntimeException | AssertionError e) {
      cluster.close();
      throw e;
    }
    return cluster;
  }

  /** Adds a broker to the cluster; returns its ID. */
  public int join(Path directory, String... settings) {
    List<String> membership = new ArrayList<>(List.of("--join", bootstrap()));
    for (String setting : settings) {
      membership.addAll(List.of("-c", setting));
    }
    ports.addAll(FreePorts.next(1));
    int node = ports.size();
    membership.replaceAll(it -> it.replace("{port}", Integer.toString(port(node))));
    brokers.add(BrokerFork.start(node, port(node), directory, membership));
    brokers.getLast().awaitReady();
    return node;
  }

  public int port(int node) {
    return ports.get(node - 1);
  }

  public String address(int node) {
    return "127.0.0.1:" + port(node);
  }

  public String bootstrap() {
    return String.join(",", ports.stream().map(port -> "127.0.0.1:" + port).toList());
  }

  /** Returns the data directory of a broker. */
  Path data(int node) {
    return directory.resolve("node" + node);
  }

  /** Returns an Admin client for all brokers. */
  Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", bootstrap(), "enable.metrics.push", false));
  }

  /** Creates a topic with one partition, whose first replica is the preferred leader. */
  void create(String topic, List<Integer> replicas, Map<String, String> settings) throws Exception {
    try (Admin admin = admin()) {
      admin
          .createTopics(List.of(new NewTopic(topic, Map.of(0, replicas)).configs(settings)))
          .all()
          .get(20, TimeUnit.SECONDS);
    }
  }

  public BrokerFork broker(int node) {
    return brokers.get(node - 1);
  }

  @Override
  public void close() {
    brokers.forEach(BrokerFork::kill);
  }
}
