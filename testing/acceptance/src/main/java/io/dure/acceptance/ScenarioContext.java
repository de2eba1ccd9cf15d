package io.dure.acceptance;

import io.dure.s3.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The resources of one scenario: a directory, a port range and the processes that it starts, all
 * released afterwards. Used by the scenario's thread.
 */
public final class ScenarioContext implements AutoCloseable {
  private final Path directory;
  private final int firstPort;
  private final RandomOptions randomOptions;
  private final Checks checks;
  private final List<AutoCloseable> open = new ArrayList<>();

  /**
   * Creates the working directory.
   *
   * @param firstPort the first of 100 ports; must be below the ephemeral port range, or a client
   *     could take a killed broker's port
   */
  ScenarioContext(Path parent, int firstPort, RandomOptions randomOptions, Checks checks)
      throws IOException {
    this.directory = Files.createTempDirectory(parent, "accept-");
    this.firstPort = firstPort;
    this.randomOptions = randomOptions;
    this.checks = checks;
  }

  /** Returns the options for randomized scenarios. */
  public RandomOptions randomOptions() {
    return randomOptions;
  }

  public Checks checks() {
    return checks;
  }

  public Path directory() {
    return directory;
  }

  /** Returns a port of the scenario's range. Numbers 0 to 9 are reserved for the brokers. */
  public int port(int number) {
    return firstPort + number;
  }

  /** Starts an S3 server on the scenario's ports 40 to 47. It stops with the scenario. */
  public S3Server s3Server() throws IOException, InterruptedException {
    List<Integer> ports = IntStream.range(0, S3Server.PORTS).mapToObj(i -> port(40 + i)).toList();
    return register(
        S3Server.start(Path.of(System.getenv("DURE_HOME")), directory().resolve("s3"), ports));
  }

  /** Starts three brokers and waits until they are ready. */
  public Brokers brokers(String... settings) throws Exception {
    return brokersAdvertisedAt(firstPort, settings);
  }

  /** Starts three brokers from the installation in {@code home}. */
  public Brokers brokersOf(Path home) throws Exception {
    return started(new Brokers(3, directory, firstPort, firstPort, List.of(), home));
  }

  /** Starts three brokers behind proxies. Broker n advertises {@code firstAdvertisedPort} + n. */
  public Brokers brokersAdvertisedAt(int firstAdvertisedPort, String... settings) throws Exception {
    Path home = Path.of(System.getenv("DURE_HOME"));
    List<String> arguments = Stream.of(settings).flatMap(it -> Stream.of("-c", it)).toList();
    return started(new Brokers(3, directory, firstPort, firstAdvertisedPort, arguments, home));
  }

  /**
   * Starts a cluster of one broker, with its files in the subdirectory {@code name}.
   *
   * @param arguments options of {@code dure start}
   */
  public Brokers singleBroker(String name, String... arguments) throws Exception {
    Path home = Path.of(System.getenv("DURE_HOME"));
    Path files = Files.createDirectory(directory.resolve(name));
    return started(new Brokers(1, files, firstPort, firstPort, List.of(arguments), home));
  }

  /** Starts three brokers with a second listener, on which broker n advertises a proxy's port. */
  public Brokers brokersWithClientListener(int port, int advertisedPort) throws Exception {
    List<String> arguments =
        List.of("-c", "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CLIENTS:PLAINTEXT");
    var brokers =
        new Brokers(
            3, directory, firstPort, firstPort, arguments, Path.of(System.getenv("DURE_HOME")));
    brokers.addClientListener(port, advertisedPort);
    return started(brokers);
  }

  private Brokers started(Brokers brokers) throws Exception {
    register(brokers);
    brokers.startAll();
    checks.progress("Dure is ready at %s", brokers.bootstrap());
    return brokers;
  }

  /** Registers a resource to be closed with this context, in reverse order of registration. */
  public synchronized <T extends AutoCloseable> T register(T closeable) {
    open.add(closeable);
    return closeable;
  }

  @Override
  public synchronized void close() {
    for (AutoCloseable one : open.reversed()) {
      try {
        one.close();
      } catch (Exception e) {
        checks.progress("could not close %s: %s", one, e);
      }
    }
    open.clear();
  }

  /** Deletes a directory with its contents. */
  public static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }
}
