package io.dure.bench;

import io.dure.test.BrokerCommand;
import io.dure.test.BrokerProcess;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The brokers of one system, run as child processes on free loopback ports in a temporary
 * directory. Node IDs start at 1.
 */
final class Cluster implements AutoCloseable {
  /** The broker implementation. */
  enum System {
    DURE,
    KAFKA
  }

  private static final String MAX_HEAP = "-Xmx1G";
  static final List<String> KAFKA_FLAGS =
      List.of(
          MAX_HEAP,
          WarmTurn.JVM_FLAG,
          "-Xms1G",
          "-server",
          "-XX:+UseG1GC",
          "-XX:MaxGCPauseMillis=20",
          "-XX:InitiatingHeapOccupancyPercent=35",
          "-XX:+ExplicitGCInvokesConcurrent",
          "-Djava.awt.headless=true",
          "--enable-native-access=ALL-UNNAMED");
  private static final String KAFKA_CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qg";

  private final System system;
  private final int nodes;
  private final Path directory;
  private final boolean flushEach;
  private final Optional<Tls> tls;
  private final String home;
  private final List<Integer> ports;
  private final Map<Integer, BrokerProcess> processes = new TreeMap<>();
  private final List<String> options = new ArrayList<>();
  private final List<String> jvmOptions = new ArrayList<>(List.of(MAX_HEAP, WarmTurn.JVM_FLAG));
  private final List<String> kafkaFlags = new ArrayList<>(KAFKA_FLAGS);
  private final List<String> kafkaSettings = new ArrayList<>();
  private final List<String> environment = new ArrayList<>(List.of("env"));

  Cluster(System system, int nodes, Path parent, boolean flushEach, Optional<Tls> tls)
      throws IOException {
    this(system, nodes, parent, flushEach, tls, java.lang.System.getenv("DURE_HOME"));
  }

  /** Creates a cluster that runs Dure from the working tree in {@code home}. */
  Cluster(System system, int nodes, Path parent, boolean flushEach, Optional<Tls> tls, String home)
      throws IOException {
    this.tls = tls;
    this.home = home;
    this.system = system;
    this.nodes = nodes;
    this.flushEach = flushEach;
    this.directory =
        Files.createTempDirectory(parent, "bench-" + system.name().toLowerCase() + "-");
    this.ports = FreePorts.next(2 * nodes);
  }

  /** Adds command-line options for Dure brokers. */
  Cluster with(String... more) {
    options.addAll(List.of(more));
    return this;
  }

  /** Adds variables, as NAME=VALUE, to the environment of the brokers. */
  Cluster withEnvironment(List<String> variables) {
    environment.addAll(variables);
    return this;
  }

  /** Delays every flush of either system. The io_uring of Dure 0.4.0 would avoid the delay. */
  void withFlushDelay(int ms) throws IOException, InterruptedException {
    String source = java.lang.System.getenv("DURE_HOME") + "/testing/bench/slow-flush.c";
    String library = directory.resolve("slow-flush.so").toAbsolutePath().toString();
    var compiler =
        new ProcessBuilder(
            "cc", "-shared", "-fPIC", "-DDELAY_US=" + ms * 1_000, "-o", library, source);
    if (compiler.inheritIO().start().waitFor() != 0) {
      throw new IOException("failed to compile " + source);
    }
    withEnvironment(List.of("LD_PRELOAD=" + library)).with("-c", "log.io.uring.enable=false");
  }

  void withJvmOptions(String... more) {
    jvmOptions.addAll(List.of(more));
  }

  /** Sets the heap limit of Dure brokers, in the JVM's notation. */
  void withHeap(String size) {
    jvmOptions.add("-Xmx" + size);
  }

  /** Sets the heap limit of either system. */
  Cluster withHeapMib(int mib) {
    withHeap(mib + "m");
    kafkaFlags.addAll(List.of("-Xms" + mib + "m", "-Xmx" + mib + "m"));
    return this;
  }

  /** Adds a broker setting, as KEY=VALUE, for either system. */
  Cluster withSetting(String setting) {
    kafkaSettings.add(setting);
    return with("-c", setting);
  }

  Path partitionDirectory(int node, String topic, int partition) {
    return directory.resolve(
        (system == System.DURE ? "node-" : "kafka-data-") + node, topic + "-" + partition);
  }

  /** Spares Dure brokers the optimizing compiler. Their times must not be measured. */
  Cluster withQuickCompiler() {
    jvmOptions.add("-XX:TieredStopAtLevel=1");
    return this;
  }

  System system() {
    return system;
  }

  /** Returns the temporary directory, which is deleted when the cluster is closed. */
  Path directory() {
    return directory;
  }

  boolean hasTls() {
    return tls.isPresent();
  }

  int nodes() {
    return nodes;
  }

  String address(int node) {
    return "127.0.0.1:" + ports.get(node - 1);
  }

  /** Returns the address of Dure's console, or of Kafka's controller. */
  String secondAddress(int node) {
    return "127.0.0.1:" + ports.get(nodes + node - 1);
  }

  String bootstrap() {
    return IntStream.rangeClosed(1, nodes).mapToObj(this::address).collect(Collectors.joining(","));
  }

  Clients clients() {
    return new Clients(bootstrap(), tls.map(Tls::clientSettings).orElse(Map.of()));
  }

  List<Long> pids() {
    return processes.values().stream()
        .filter(BrokerProcess::isAlive)
        .map(BrokerProcess::pid)
        .toList();
  }

  /** Configures and formats Kafka's storage before the first start. Does nothing for Dure. */
  void prepare() throws IOException, InterruptedException {
    if (system == System.DURE) {
      return;
    }
    for (int node = 1; node <= nodes; node++) {
      format(node, address(node));
    }
  }

  private void format(int node, String address) throws IOException, InterruptedException {
    Path config = directory.resolve("kafka-" + node + ".properties");
    Files.writeString(config, kafkaConfig(node, address));
    List<String> command =
        List.of(
            java(),
            "-cp",
            kafkaLib(),
            "kafka.tools.StorageTool",
            "format",
            "-t",
            KAFKA_CLUSTER_ID,
            "-c",
            config.toString());
    int status =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("format.log").toFile())
            .start()
            .waitFor();
    if (status != 0) {
      throw new IOException(
          "formatting failed:\n" + Files.readString(directory.resolve("format.log")));
    }
  }

  void startAll() {
    for (int node = 1; node <= nodes; node++) {
      start(node);
    }
  }

  void start(int node) {
    Path log = directory.resolve("node-" + node + ".log");
    processes.put(
        node,
        switch (system) {
          case DURE -> BrokerProcess.start(dureCommand(node), log);
          case KAFKA -> BrokerProcess.start(kafkaCommand(node, log), log);
        });
  }

  /** Starts one more broker, which joins the others, and returns its ID. */
  int join() throws IOException, InterruptedException {
    int node = nodes + 1;
    String address = "127.0.0.1:" + FreePorts.next();
    if (system == System.KAFKA) {
      format(node, address);
      start(node);
      return node;
    }
    BrokerCommand command =
        dureCommand(node, address, "127.0.0.1:" + FreePorts.next())
            .withArguments(List.of("--join", address(1)));
    processes.put(node, BrokerProcess.start(command, directory.resolve("node-" + node + ".log")));
    return node;
  }

  private ProcessBuilder kafkaCommand(int node, Path log) {
    var command = new ArrayList<>(environment);
    command.add(java());
    command.addAll(kafkaFlags);
    Path config = directory.resolve("kafka-" + node + ".properties");
    command.addAll(List.of("-cp", kafkaLib(), "kafka.Kafka", config.toString()));
    return new ProcessBuilder(command)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
  }

  private BrokerCommand dureCommand(int node) {
    return dureCommand(node, address(node), secondAddress(node))
        .withFounders(IntStream.rangeClosed(1, nodes).mapToObj(n -> n + "@" + address(n)).toList());
  }

  private BrokerCommand dureCommand(int node, String address, String console) {
    String listen = (tls.isPresent() ? "SSL://" : "") + address;
    return BrokerCommand.of(Path.of(home, "dure"), listen, directory.resolve("node-" + node))
        .withJvmOptions(jvmOptions.toArray(String[]::new))
        .withNodeId(node)
        .withSettings(tls.map(Tls::brokerSettings).orElse(Map.of()))
        .withArguments(List.of("--console", console))
        .withArguments(options)
        .withWrapper(environment);
  }

  /** A broker that joins later is no controller. */
  private String kafkaConfig(int node, String address) {
    boolean isController = node <= nodes;
    String voters =
        IntStream.rangeClosed(1, nodes)
            .mapToObj(n -> n + "@127.0.0.1:" + ports.get(nodes + n - 1))
            .collect(Collectors.joining(","));
    int replicas = Math.min(3, nodes);
    String protocol = tls.isPresent() ? "SSL" : "PLAINTEXT";
    return String.join(
        "\n",
        "process.roles=broker" + (isController ? ",controller" : ""),
        "node.id=" + node,
        "controller.quorum.voters=" + voters,
        "listeners=%s://%s%s"
            .formatted(
                protocol, address, isController ? ",CONTROLLER://" + secondAddress(node) : ""),
        "advertised.listeners=" + protocol + "://" + address,
        "inter.broker.listener.name=" + protocol,
        "controller.listener.names=CONTROLLER",
        "listener.security.protocol.map=%s:%s,CONTROLLER:%s"
            .formatted(protocol, protocol, protocol),
        "log.dirs=" + directory.resolve("kafka-data-" + node),
        "default.replication.factor=" + replicas,
        "offsets.topic.replication.factor=" + replicas,
        "transaction.state.log.replication.factor=" + replicas,
        "transaction.state.log.min.isr=" + Math.max(1, replicas - 1),
        "share.coordinator.state.topic.replication.factor=" + replicas,
        "share.coordinator.state.topic.min.isr=" + Math.max(1, replicas - 1),
        "min.insync.replicas=" + Math.max(1, replicas - 1),
        // Remove a deleted topic immediately, not during another system's turn.
        "log.segment.delete.delay.ms=0",
        String.join("\n", kafkaSettings),
        flushEach ? "log.flush.interval.messages=1" : "",
        tls.map(Tls::brokerSettings).orElse(Map.of()).entrySet().stream()
            .map(setting -> setting.getKey() + "=" + setting.getValue())
            .collect(Collectors.joining("\n")),
        "");
  }

  static String java() {
    return java.lang.System.getenv("BENCH_JAVA");
  }

  private static String kafkaLib() {
    return java.lang.System.getenv("BENCH_KAFKA_LIB") + "/*";
  }

  /** Returns the latest process of a node. */
  BrokerProcess process(int node) {
    return processes.get(node);
  }

  void killAll() {
    processes.values().forEach(BrokerProcess::kill);
  }

  /** Closes the cluster at the end of an interrupted run, and kills all other child processes. */
  void abandon() {
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    try {
      close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    killAll();
    Leftovers.delete(directory);
  }

  Wire connect(int node) throws IOException {
    return new Wire("127.0.0.1", ports.get(node - 1));
  }
}
