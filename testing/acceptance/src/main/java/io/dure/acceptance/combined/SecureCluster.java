package io.dure.acceptance.combined;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Clients;
import io.dure.acceptance.ScenarioContext;
import io.dure.test.BrokerCommand;
import io.dure.test.BrokerProcess;
import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;

/**
 * A cluster that is created with {@code --secure}, and the profile of its administrator. The
 * commands and their output are appended to the scenario's {@code commands.log}. Not thread-safe.
 */
final class SecureCluster implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String HEALTHY = "all partitions have a leader and all replicas are in sync";

  private final ScenarioContext context;
  private final String name;
  private final List<String> addresses;
  private final Map<String, String> settings;
  private final Map<Integer, BrokerProcess> brokers = new TreeMap<>();

  /** The installation of the brokers that are started from now on. */
  private Path home;

  private Admin admin;

  /**
   * @param ports the numbers of the scenario's ports for brokers 1 to n
   */
  SecureCluster(
      ScenarioContext context,
      String name,
      List<Integer> ports,
      Map<String, String> settings,
      Path home) {
    this.context = context;
    this.name = name;
    this.addresses = ports.stream().map(it -> "127.0.0.1:" + context.port(it)).toList();
    this.settings = settings;
    this.home = home;
  }

  /** Creates the cluster, and waits until all its brokers are voters. */
  void create() throws Exception {
    start(1, "--secure").awaitReady(TIMEOUT);

    execute(
        "profile create %s -b %s --command-config %s".formatted(name, bootstrap(), adminFile()));
    if (size() > 1) {
      String token = execute("token --data " + data(1)).strip();
      for (int node = 2; node <= size(); node++) {
        start(node, "--join", addresses.getFirst(), "--token", token);
      }
      brokers.values().forEach(it -> it.awaitReady(TIMEOUT));
    }
    Map<String, Object> client = adminSecurity();
    client.put("bootstrap.servers", bootstrap());
    admin = Admin.create(client);
    Await.until(
        "all brokers are voters",
        TIMEOUT,
        () -> admin.describeMetadataQuorum().quorumInfo().get().voters().size() == size());
    context.checks().progress("the %s cluster is ready at %s", name, bootstrap());
  }

  private BrokerProcess start(int node, String... arguments) {
    BrokerCommand command =
        BrokerCommand.of(home.resolve("dure"), addresses.get(node - 1), data(node))
            .withWrapper(Brokers.WRAPPER)
            .withJvmOptions("-Xmx512m")
            .withNodeId(node)
            .withSettings(settings)
            .withArguments(List.of(arguments));
    Path log = context.directory().resolve(name + "-" + node + ".log");
    brokers.put(node, BrokerProcess.start(command, log));
    return brokers.get(node);
  }

  /** Replaces a broker with another release, as the manual describes. */
  void upgrade(int node, Path release) throws Exception {
    awaitHealthy();
    int status = brokers.get(node).stop(TIMEOUT).orElse(-1);
    context.checks().checkEqual(0, status, "broker " + node + " shuts down cleanly");
    home = release;
    start(node).awaitReady(TIMEOUT);
  }

  void awaitHealthy() throws Exception {
    Await.until(
        HEALTHY,
        TIMEOUT,
        () -> Brokers.countUnhealthyPartitions(admin) == 0 && run("status").contains(HEALTHY));
  }

  void kill(int node) {
    brokers.get(node).kill();
  }

  /** Kills all brokers, and deletes their data. */
  void destroy() throws IOException {
    close();
    for (int node = 1; node <= size(); node++) {
      ScenarioContext.delete(data(node));
    }
  }

  private Path data(int node) {
    return context.directory().resolve(name + "-" + node);
  }

  int size() {
    return addresses.size();
  }

  String bootstrap() {
    return String.join(",", addresses);
  }

  Admin admin() {
    return admin;
  }

  Path adminFile() {
    return data(1).resolve("client/admin.properties");
  }

  private Map<String, Object> adminSecurity() throws IOException {
    return security(adminFile());
  }

  /** Returns the settings of a client that trusts this cluster, with the password of a file. */
  Map<String, Object> login(String clientFile) throws IOException {
    Map<String, Object> all = adminSecurity();
    Map<String, Object> user = security(context.directory().resolve(clientFile));
    user.keySet().removeIf(key -> !key.startsWith("sasl."));
    all.putAll(user);
    return all;
  }

  private static Map<String, Object> security(Path clientFile) throws IOException {
    var properties = new Properties();
    try (Reader in = Files.newBufferedReader(clientFile)) {
      properties.load(in);
    }
    Map<String, Object> all = new HashMap<>();
    properties.stringPropertyNames().forEach(key -> all.put(key, properties.getProperty(key)));
    all.remove("bootstrap.servers");
    return all;
  }

  /** Runs a command that must succeed, and returns its output. Spaces separate the arguments. */
  String run(String line) throws Exception {
    return execute("%s --profile %s --timeout 90s".formatted(line, name));
  }

  JsonNode json(String line) throws Exception {
    return new ObjectMapper().readTree(run(line + " -o json"));
  }

  private String execute(String line) throws Exception {
    Path directory = context.directory();
    var command = new ArrayList<>(List.of(System.getenv("DURE_HOME") + "/dure"));
    command.addAll(List.of(line.split(" ", -1)));
    Path out = directory.resolve("command.out");
    Path errors = directory.resolve("command.err");
    var builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectInput(new File("/dev/null"))
            .redirectOutput(out.toFile())
            .redirectError(errors.toFile());
    builder.environment().put("XDG_CONFIG_HOME", directory.toString());
    builder.environment().put("XDG_STATE_HOME", directory.toString());
    Process process = builder.start();
    if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      process.destroyForcibly();
    }
    int status = process.waitFor();
    String entry =
        "dure %s: exit status %d%n%s%s"
            .formatted(line, status, Files.readString(out), Files.readString(errors));
    Files.writeString(
        directory.resolve("commands.log"),
        "%.1f s %s%n".formatted(context.checks().seconds(), entry),
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
    if (status != 0) {
      throw new IOException(entry);
    }
    return Files.readString(out);
  }

  /** Returns an offset of each partition of the topics. */
  Map<TopicPartition, Long> offsets(Collection<String> topics, OffsetSpec spec) throws Exception {
    Map<TopicPartition, OffsetSpec> request = new HashMap<>();
    for (TopicDescription topic : admin.describeTopics(topics).allTopicNames().get().values()) {
      Clients.partitions(topic.name(), topic.partitions().size())
          .forEach(it -> request.put(it, spec));
    }
    Map<TopicPartition, Long> offsets = new HashMap<>();
    admin.listOffsets(request).all().get().forEach((key, it) -> offsets.put(key, it.offset()));
    return offsets;
  }

  @Override
  public void close() {
    brokers.values().forEach(BrokerProcess::kill);
    if (admin != null) {
      admin.close(Duration.ZERO);
    }
  }
}
