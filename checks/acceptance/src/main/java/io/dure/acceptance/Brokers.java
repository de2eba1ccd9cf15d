package io.dure.acceptance;

import io.dure.test.BrokerCommand;
import io.dure.test.BrokerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;

/**
 * Brokers 1 to n, each a {@code ./dure start} of its own. Used by one thread.
 *
 * <p>Each is started in a session of its own, as service managers start services: Linux then shares
 * out processors among sessions (or control groups) first, and not among threads, of which a
 * hundred clients have hundreds.
 */
public final class Brokers implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final int count;
  private final Path folder;
  private final int firstPort;
  private final int firstToldPort;
  private final List<String> settings;
  private final BrokerProcess[] running;

  /** The folder of each broker's program. */
  private final Path[] homes;

  /**
   * @param home the folder of the program that they run
   * @param firstPort broker n listens on this and n
   * @param firstToldPort clients and the other brokers are told this and n; another one than {@code
   *     firstPort} where something stands between
   */
  Brokers(
      int count, Path folder, int firstPort, int firstToldPort, List<String> settings, Path home) {
    this.count = count;
    this.folder = folder;
    this.firstPort = firstPort;
    this.firstToldPort = firstToldPort;
    this.settings = settings;
    this.running = new BrokerProcess[count];
    this.homes = new Path[count];
    Arrays.fill(homes, home);
  }

  public int count() {
    return count;
  }

  /** Where others reach it. */
  public String address(int node) {
    return "127.0.0.1:" + (firstToldPort + node);
  }

  public String bootstrap() {
    return IntStream.rangeClosed(1, count).mapToObj(this::address).collect(Collectors.joining(","));
  }

  /** Where a node keeps its partitions: {@code topic-0} and the like. */
  public Path data(int node) {
    return folder.resolve("node-" + node);
  }

  /** What it says of itself, of all its lives. */
  public Path log(int node) {
    return folder.resolve("node-" + node + ".log");
  }

  void startAll() {
    for (int node = 1; node <= count; node++) {
      start(node);
    }
    for (int node = 1; node <= count; node++) {
      awaitReady(node);
    }
  }

  /** The same folder and address as before; does not wait for it. */
  public void start(int node) {
    Path launcher = homes[node - 1].resolve("dure");
    BrokerCommand command =
        BrokerCommand.of(launcher, "127.0.0.1:" + (firstPort + node), data(node))
            .withWrapper(List.of("setsid"))
            .withJvmOptions("-Xmx512m")
            .withNodeId(node)
            .withAdvertisedAddress(address(node))
            .withFounders(
                IntStream.rangeClosed(1, count).mapToObj(n -> n + "@" + address(n)).toList());
    for (String setting : settings) {
      command = command.withArguments(List.of("-c", setting));
    }
    running[node - 1] = BrokerProcess.start(command, log(node));
  }

  public void awaitReady(int node) {
    running[node - 1].awaitReady(TIMEOUT);
  }

  /** SIGKILL, and waits until the process is gone. */
  public void kill(int node) {
    running[node - 1].kill();
  }

  /** Sends SIGTERM; returns the exit status, or -1 if the broker had to be killed. */
  public int stop(int node) {
    return running[node - 1].stop(TIMEOUT).orElse(-1);
  }

  /** The same folder and address again; returns when it serves. */
  public void restart(int node) {
    start(node);
    awaitReady(node);
  }

  /** As above, with the program in another folder, from now on. */
  public void restart(int node, Path home) {
    homes[node - 1] = home;
    restart(node);
  }

  /** As above; returns false if the broker exits instead of serving. */
  public boolean tryRestart(int node, Path home) {
    homes[node - 1] = home;
    start(node);
    return running[node - 1].awaitReadyOrExit(TIMEOUT).isPresent();
  }

  public boolean isAlive(int node) {
    return running[node - 1].isAlive();
  }

  /** Whether it has said, since its last start, that it serves. */
  public boolean isReady(int node) {
    return running[node - 1].wasReady();
  }

  public boolean allAlive() {
    return IntStream.range(0, count).allMatch(i -> running[i].isAlive());
  }

  /** Waits until every partition of every topic has a leader and all its replicas in step. */
  public void awaitInStep(Duration atMost) throws Exception {
    try (Admin admin = Clients.admin(bootstrap())) {
      Await.until("all replicas in step", atMost, () -> behind(admin) == 0);
    }
  }

  /** How many partitions have no leader or a replica that is not in step. */
  public static long behind(Admin admin) throws Exception {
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
