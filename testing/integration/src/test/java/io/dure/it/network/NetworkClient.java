package io.dure.it.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.Launcher;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/**
 * The clients and commands of a {@link NetworkCluster}, on their own host. Checks the liveness
 * invariant: plain and transactional writes succeed while a majority is healthy and connected, and
 * all replicas catch up after a fault. Not thread-safe.
 */
final class NetworkClient implements AutoCloseable {
  /** Several, because a transaction waits for the markers of its predecessor. */
  private static final int ROUNDS = 4;

  private final List<String> wrapper;
  private final String resolver;
  private final Path settingsFile;
  private final Process process;
  private final BufferedReader responses;
  private final Writer commands;

  /**
   * @param resolver the JVM option that selects the hosts file
   */
  NetworkClient(
      TestNetwork.Host host, String resolver, Map<String, String> settings, Path directory)
      throws IOException {
    this.wrapper = host.wrapper();
    this.resolver = resolver;
    this.settingsFile = directory.resolve("client.properties");
    var properties = new Properties();
    properties.putAll(settings);
    try (Writer out = Files.newBufferedWriter(settingsFile)) {
      properties.store(out, null);
    }
    List<String> command = new ArrayList<>(wrapper);
    command.addAll(Launcher.fromClasses(NetworkClientMain.class.getName(), resolver, "-Xmx256m"));
    command.add(settingsFile.toString());
    process =
        new ProcessBuilder(command).redirectError(directory.resolve("client.log").toFile()).start();
    responses = process.inputReader(StandardCharsets.UTF_8);
    commands = process.outputWriter(StandardCharsets.UTF_8);
  }

  /**
   * Creates the topic, and returns when all producers write and all replicas are in sync.
   *
   * @param partitions also the number of transactional producers, so that each broker can be a
   *     leader and a coordinator
   */
  void startWriting(int partitions, int replicas) throws IOException {
    assertThat(execute("write " + partitions + " " + replicas)).isEmpty();
    assertWritesContinue(Duration.ofMinutes(2));
    awaitInSync();
  }

  /** Asserts that no producer waits longer than {@code limit} for its next rounds. */
  void assertWritesContinue(Duration limit) throws IOException {
    assertWritesContinue(limit, Duration.ZERO);
  }

  /** Like {@link #assertWritesContinue(Duration)}, and observes for at least {@code period}. */
  void assertWritesContinue(Duration limit, Duration period) throws IOException {
    execute("reset");
    long endNs = System.nanoTime() + period.toNanos();
    patiently()
        .until(() -> {
          String gaps = execute("gaps");
          assertThat(gaps.split(" ", -1))
              .as("the longest waits of the producers, in ms")
              .allMatch(gap -> Long.parseLong(gap.replaceFirst(".*=", "")) <= limit.toMillis());
          return Integer.parseInt(execute("rounds")) >= ROUNDS && System.nanoTime() >= endNs;
        });
    System.out.println("the longest waits of the producers, in ms: " + execute("gaps"));
  }

  void awaitInSync() {
    patiently().untilAsserted(() -> assertThat(execute("lagging")).isEmpty());
  }

  /** Stops the producers, and reads all acknowledged records. */
  void assertEachRecordIsReadOnce() throws IOException {
    assertThat(execute("verify")).isEqualTo("0 missing, 0 duplicated");
  }

  /** Starts a consumer of all partitions. */
  void startFollowing() throws IOException {
    assertThat(execute("follow")).isEmpty();
    awaitFollowed();
  }

  /** Waits until that consumer has all acknowledged records. */
  void awaitFollowed() {
    patiently().untilAsserted(() -> assertThat(execute("unread")).isEqualTo("0"));
  }

  /** Returns the leaders in a broker's Metadata response, each with its partition and epoch. */
  List<String> leaders(int node) throws IOException {
    return Stream.of(execute("leaders " + NetworkCluster.name(node)).split(" ", -1))
        .filter(it -> !it.isEmpty())
        .toList();
  }

  int controller() throws IOException {
    return Integer.parseInt(execute("controller"));
  }

  /** Returns the lines of a broker's metrics. */
  List<String> metrics(int node) throws IOException {
    return List.of(get(node, "/metrics").split(";", -1));
  }

  /** Returns a page of a broker's console, whatever its status. */
  String get(int node, String path) throws IOException {
    return execute(
        "get %s:%d%s".formatted(NetworkCluster.name(node), NetworkCluster.CONSOLE, path));
  }

  /** Runs a command with the addresses of these brokers. */
  DureProcess.Result dure(List<Integer> nodes, String... args) throws Exception {
    List<String> command = new ArrayList<>(Launcher.command());
    command.add(1, resolver);
    command.addAll(0, wrapper);
    command.addAll(List.of(args));
    command.addAll(List.of("-b", NetworkCluster.endpoints(nodes), "--timeout", "25000"));
    command.addAll(List.of("--command-config", settingsFile.toString()));
    return DureProcess.awaitResult(new ProcessBuilder(command).start(), args[0], 90);
  }

  static ConditionFactory patiently() {
    return await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(250))
        .pollInSameThread();
  }

  private String execute(String command) throws IOException {
    commands.append(command).append('\n').flush();
    for (String line = responses.readLine(); line != null; line = responses.readLine()) {
      if (line.startsWith(NetworkClientMain.RESPONSE)) {
        return line.substring(NetworkClientMain.RESPONSE.length());
      }
    }
    throw new IOException("the client process has exited");
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
