package io.dure.acceptance;

import io.dure.s3.S3Server;
import io.dure.test.BrokerCommand;
import io.dure.test.BrokerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;

/**
 * Brokers 1 to n, each a separate {@code ./dure start} process. Not thread-safe.
 *
 * <p>Each broker runs in its own session, as under a service manager. Linux then divides CPU time
 * among sessions (or control groups) first, rather than among the hundreds of threads of the
 * clients.
 */
public final class Brokers implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Starts a broker in its own session, with the keys of the S3 server. */
  public static final List<String> WRAPPER =
      Stream.concat(Stream.of("setsid", "env"), S3Server.ENVIRONMENT.stream()).toList();

  private final int count;
  private final Path directory;
  private final int firstPort;
  private final int firstAdvertisedPort;
  private final List<String> arguments;
  private final BrokerProcess[] running;

  /** The installation directory of each broker. */
  private final Path[] homes;

  private int heapMb = 512;
  private IntFunction<String> secondListener = _ -> "";
  private IntFunction<String> secondAdvertised = _ -> "";

  /**
   * Creates the brokers without starting them.
   *
   * @param arguments further options of {@code dure start}
   * @param home the installation directory
   * @param firstPort broker n listens on this port + n
   * @param firstAdvertisedPort broker n advertises this port + n; differs from {@code firstPort} if
   *     there is a proxy
   */
  Brokers(
      int count,
      Path directory,
      int firstPort,
      int firstAdvertisedPort,
      List<String> arguments,
      Path home) {
    this.count = count;
    this.directory = directory;
    this.firstPort = firstPort;
    this.firstAdvertisedPort = firstAdvertisedPort;
    this.arguments = arguments;
    this.running = new BrokerProcess[count];
    this.homes = new Path[count];
    Arrays.fill(homes, home);
  }

  public int count() {
    return count;
  }

  /** Returns the broker's advertised address. */
  public String address(int node) {
    return "127.0.0.1:" + (firstAdvertisedPort + node);
  }

  public String bootstrap() {
    return IntStream.rangeClosed(1, count).mapToObj(this::address).collect(Collectors.joining(","));
  }

  /** Returns the broker's data directory. */
  public Path data(int node) {
    return directory.resolve("node-" + node);
  }

  /** Returns the broker's log file, which spans all its incarnations. */
  public Path log(int node) {
    return directory.resolve("node-" + node + ".log");
  }

  /** Adds the listener CLIENTS, whose ports are counted like those of the first listener. */
  void addClientListener(int port, int advertisedPort) {
    secondListener = node -> ",CLIENTS://127.0.0.1:" + (port + node);
    secondAdvertised = node -> ",CLIENTS://127.0.0.1:" + (advertisedPort + node);
  }

  void startAll() {
    for (int node = 1; node <= count; node++) {
      start(node);
    }
    for (int node = 1; node <= count; node++) {
      awaitReady(node);
    }
  }

  /** Starts the broker with its previous directory and address, without waiting for it. */
  public void start(int node) {
    Path launcher = homes[node - 1].resolve("dure");
    BrokerCommand command =
        BrokerCommand.of(
                launcher,
                "127.0.0.1:" + (firstPort + node) + secondListener.apply(node),
                data(node))
            .withWrapper(WRAPPER)
            .withJvmOptions("-Xmx" + heapMb + "m")
            .withNodeId(node)
            .withAdvertisedAddress(address(node) + secondAdvertised.apply(node))
            .withFounders(
                IntStream.rangeClosed(1, count).mapToObj(n -> n + "@" + address(n)).toList())
            .withArguments(arguments);
    running[node - 1] = BrokerProcess.start(command, log(node));
  }

  public void awaitReady(int node) {
    running[node - 1].awaitReady(TIMEOUT);
  }

  /** Sends SIGKILL and waits for the process to exit. */
  public void kill(int node) {
    running[node - 1].kill();
  }

  /** Sends SIGTERM; returns the exit status, or -1 if the broker had to be killed. */
  public int stop(int node) {
    return running[node - 1].stop(TIMEOUT).orElse(-1);
  }

  /** Starts the broker with its previous directory and address, and waits until it is ready. */
  public void restart(int node) {
    start(node);
    awaitReady(node);
  }

  /** Restarts the broker from another installation, which later starts also use. */
  public void restart(int node, Path home) {
    homes[node - 1] = home;
    restart(node);
  }

  /** Sets the heap of the brokers that are started from now on. */
  public void setHeapMb(int heapMb) {
    this.heapMb = heapMb;
  }

  public boolean isAlive(int node) {
    return running[node - 1].isAlive();
  }

  /** Returns whether the broker has reported ready since it was last started. */
  public boolean isReady(int node) {
    return running[node - 1].wasReady();
  }

  public boolean allAlive() {
    return IntStream.range(0, count).allMatch(i -> running[i].isAlive());
  }

  /** Waits until every partition has a leader and all its replicas are in sync. */
  public void awaitInSync(Duration timeout) throws Exception {
    try (Admin admin = Clients.admin(bootstrap())) {
      Await.until("all replicas are in sync", timeout, () -> countUnhealthyPartitions(admin) == 0);
    }
  }

  /** Returns the number of partitions that are offline or under-replicated. */
  public static long countUnhealthyPartitions(Admin admin) throws Exception {
    var names = admin.listTopics(Clients.withInternal()).names().get();
    Map<String, TopicDescription> topics = admin.describeTopics(names).allTopicNames().get();
    return topics.values().stream()
        .flatMap(topic -> topic.partitions().stream())
        .filter(
            p -> p.leader() == null || p.leader().isEmpty() || p.isr().size() < p.replicas().size())
        .count();
  }

  @Override
  public void close() {
    Arrays.stream(running).filter(Objects::nonNull).forEach(BrokerProcess::kill);
  }

  @Override
  public String toString() {
    return "brokers at " + bootstrap();
  }
}
