package io.dure.it.network;

import io.dure.it.fixture.Launcher;
import io.dure.it.network.TestNetwork.Flow;
import io.dure.it.network.TestNetwork.Host;
import io.dure.net.tls.CertificateAuthority;
import io.dure.test.BrokerCommand;
import io.dure.test.BrokerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Brokers 1 to n in a {@link TestNetwork}. As in Kubernetes, each has a stable name and volume and
 * the same port, and gets a new host whenever it starts. The test decides when the brokers see that
 * a name has changed; the clients see it at once. Not thread-safe.
 */
final class NetworkCluster implements AutoCloseable {
  static final int PORT = 9092;
  static final int CONSOLE = 9080;

  /** With TLS, each broker has a certificate for only its own name. */
  record Shape(int brokers, int replicas, int loops, boolean tls) {}

  private final Shape shape;
  private final Path directory;
  private final TestNetwork network = new TestNetwork();
  private final Map<Integer, Host> hosts = new TreeMap<>();
  private final Map<Integer, BrokerProcess> processes = new TreeMap<>();
  private Optional<CertificateAuthority> authority = Optional.empty();
  private Optional<NetworkClient> client = Optional.empty();

  /** Creates the network, without hosts. */
  NetworkCluster(Shape shape, Path directory) throws IOException {
    this.shape = shape;
    this.directory = directory;
  }

  static String name(int node) {
    return "broker-" + node;
  }

  static String endpoint(int node) {
    return name(node) + ":" + PORT;
  }

  static String endpoints(List<Integer> nodes) {
    return nodes.stream().map(NetworkCluster::endpoint).collect(Collectors.joining(","));
  }

  /** Returns the IP address at which a broker first starts. */
  static String firstAddress(int node) {
    return TestNetwork.address(10 + node);
  }

  List<Integer> nodes() {
    return IntStream.rangeClosed(1, shape.brokers).boxed().toList();
  }

  /** Starts all brokers and the client's process, and waits until the brokers are ready. */
  NetworkClient start() throws Exception {
    Map<String, String> settings = new HashMap<>(Map.of("bootstrap.servers", endpoints(nodes())));
    if (shape.tls) {
      authority = Optional.of(CertificateAuthority.create(directory, "ca"));
      for (int node : nodes()) {
        authority.get().issueForHost(name(node));
      }
      settings.putAll(authority.get().trusting());
      settings.put("security.protocol", "SSL");
    }
    for (int node : nodes()) {
      move(node, firstAddress(node));
    }
    updateNames();
    nodes().forEach(this::start);
    Host host = network.plugIn(TestNetwork.address(2));
    client = Optional.of(new NetworkClient(host, resolver("clients"), settings, directory));
    awaitReady();
    return client.get();
  }

  /** Starts a broker on its current host, without waiting for it. */
  void start(int node) {
    List<String> program = new ArrayList<>(Launcher.broker());
    program.add(1, resolver("brokers"));
    String listener = (shape.tls ? "SSL://" : "") + "0.0.0.0:" + PORT;
    BrokerCommand command =
        BrokerCommand.of(program, listener, directory.resolve(name(node)))
            .withNodeId(node)
            .withAdvertisedAddress(endpoint(node))
            .withArguments(
                List.of("--cluster", endpoints(nodes()), "--console", "0.0.0.0:" + CONSOLE))
            .withSettings(Map.of("num.network.threads", Integer.toString(shape.loops)))
            .withSettings(Map.of("transaction.state.log.num.partitions", "" + shape.brokers))
            .withSettings(authority.map(it -> it.settings(name(node))).orElse(Map.of()))
            .withWrapper(host(node).wrapper());
    processes.put(node, BrokerProcess.start(command, directory.resolve(name(node) + ".log")));
  }

  void awaitReady() {
    processes.values().forEach(process -> process.awaitReady(Duration.ofMinutes(2)));
  }

  BrokerProcess process(int node) {
    return processes.get(node);
  }

  Host host(int node) {
    return hosts.get(node);
  }

  TestNetwork network() {
    return network;
  }

  /** Returns the established connections that one broker has opened to another. */
  List<Flow> flows(int from, int to) {
    return host(from).flowsTo(host(to), PORT);
  }

  /** Stops all brokers with SIGTERM, and releases their addresses. */
  void stopAll() {
    processes.values().forEach(BrokerProcess::requestStop);
    processes.values().forEach(process -> process.awaitExitOrKill(Duration.ofSeconds(30)));
    hosts.values().forEach(network::unplug);
  }

  /** Ends a broker and its host without notice to the others, and releases its address. */
  void cutPower(int node) {
    network.unplug(host(node));
    process(node).kill();
  }

  /** Gives a stopped broker a new host. The brokers still resolve its name to the former one. */
  void move(int node, String address) throws IOException {
    hosts.put(node, network.plugIn(address));
    writeNames("clients", hosts);
  }

  /** Makes the brokers resolve all names to the current addresses. */
  void updateNames() throws IOException {
    writeNames("brokers", hosts);
  }

  /** Makes all lookups of the brokers fail. */
  void removeNames() throws IOException {
    writeNames("brokers", Map.of());
  }

  private String resolver(String users) {
    return "-Djdk.net.hosts.file=" + directory.resolve(users + ".hosts");
  }

  private void writeNames(String users, Map<Integer, Host> named) throws IOException {
    var text = new StringBuilder();
    named.forEach((node, host) -> text.append(host.address() + " " + name(node) + "\n"));
    Files.move(
        Files.writeString(directory.resolve("new.hosts"), text),
        directory.resolve(users + ".hosts"),
        StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void close() {
    client.ifPresent(NetworkClient::close);
    processes.values().forEach(BrokerProcess::kill);
    network.close();
  }
}
