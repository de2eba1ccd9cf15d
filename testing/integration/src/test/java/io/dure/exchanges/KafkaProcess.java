package io.dure.exchanges;

import io.dure.it.fixture.RawConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.awaitility.Awaitility;

/**
 * A new single-node Apache Kafka cluster with broker ID 1, listening on a free local port. Stopped
 * by {@link #close}.
 */
public final class KafkaProcess implements AutoCloseable {
  private static final String CLUSTER_ID = "4L6g3nShT-eMCtK--X86sw";

  private static final Pattern SERVER = Pattern.compile("kafka_2\\.13-(.*)\\.jar");

  private final int port;
  private final Users users;
  private final Path directory;
  private final Process process;

  private KafkaProcess(int port, Users users, Path directory, Process process) {
    this.port = port;
    this.users = users;
    this.directory = directory;
    this.process = process;
  }

  /** Starts a cluster without users. */
  public static KafkaProcess start(Path libraries, List<String> settings) throws Exception {
    return start(libraries, Users.NONE, settings);
  }

  /**
   * @param libraries the directory of Kafka's jars
   * @param settings additional settings, as KEY=VALUE
   */
  static KafkaProcess start(Path libraries, Users users, List<String> settings) throws Exception {
    Path directory = Files.createTempDirectory("exchanges");
    int port = freePort();
    Path file = directory.resolve("server.properties");
    var lines = new ArrayList<>(settings(port, freePort(), users, directory.resolve("data")));
    lines.addAll(settings);
    Files.write(file, lines);
    Process format =
        java(
            libraries,
            directory,
            "kafka.tools.StorageTool",
            "format",
            "-t",
            CLUSTER_ID,
            "-c",
            file.toString());
    if (format.waitFor() != 0) {
      throw new IOException("failed to format the storage directory; see " + directory);
    }
    var kafka =
        new KafkaProcess(
            port, users, directory, java(libraries, directory, "kafka.Kafka", file.toString()));
    Awaitility.await("Kafka").atMost(Duration.ofMinutes(3)).until(kafka::isReady);
    return kafka;
  }

  /** Returns the Kafka version, parsed from the jar file names. */
  static String version(Path libraries) throws IOException {
    try (Stream<Path> jars = Files.list(libraries)) {
      return jars.map(jar -> SERVER.matcher(jar.getFileName().toString()))
          .filter(Matcher::matches)
          .map(jar -> jar.group(1))
          .findFirst()
          .orElseThrow(() -> new IOException("Apache Kafka was not found in " + libraries));
    }
  }

  public int port() {
    return port;
  }

  private boolean isReady() {
    if (!process.isAlive()) {
      throw new IllegalStateException("Kafka exited; see " + directory);
    }
    try (RawConnection connection = users.connect(port, "")) {
      DescribeClusterResponseData response =
          connection.sendAndReceive(ApiKeys.DESCRIBE_CLUSTER, 0, new DescribeClusterRequestData());
      return response.brokers().size() == 1;
    } catch (IOException notYet) {
      return false;
    }
  }

  private static List<String> settings(int port, int controllerPort, Users users, Path data) {
    String protocol = users.protocol();
    var settings = new ArrayList<>(users.settings());
    if (!settings.isEmpty()) {
      settings.add("sasl.mechanism.controller.protocol=PLAIN");
      settings.add("listener.name.controller.plain.sasl.jaas.config=" + users.jaasConfig());
    }
    settings.addAll(
        List.of(
            "node.id=1",
            "process.roles=broker,controller",
            "controller.quorum.voters=1@127.0.0.1:" + controllerPort,
            "controller.listener.names=CONTROLLER",
            "listeners=%s://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d"
                .formatted(protocol, port, controllerPort),
            "advertised.listeners=%s://127.0.0.1:%d".formatted(protocol, port),
            "listener.security.protocol.map=%s:%s,CONTROLLER:%s"
                .formatted(protocol, protocol, protocol),
            "log.dirs=" + data,
            "group.initial.rebalance.delay.ms=0",
            "offsets.topic.replication.factor=1",
            "transaction.state.log.replication.factor=1",
            "transaction.state.log.min.isr=1",
            "share.coordinator.state.topic.replication.factor=1",
            "share.coordinator.state.topic.min.isr=1"));
    return settings;
  }

  private static Process java(Path libraries, Path directory, String... args) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", libraries.resolve("*").toString()));
    command.addAll(List.of(args));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve("kafka.log").toFile()))
        .start();
  }

  private static int freePort() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  @Override
  public void close() throws IOException {
    try {
      process.destroyForcibly().waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
