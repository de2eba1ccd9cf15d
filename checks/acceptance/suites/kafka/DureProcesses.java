package org.apache.kafka.common.test;

import io.dure.test.BrokerCommand;
import io.dure.test.BrokerProcess;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kafka.server.BrokerServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.server.common.Feature;
import org.mockito.Mockito;
import scala.Option;

/** What Apache Kafka's own tests take for a cluster of Kafka's: processes of {@code dure start}. */
public final class DureProcesses {
  /** How a test that looks into a broker's memory is told apart. */
  public static final String INSIDE = "looks into a broker's memory: ";

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Path DURE = Path.of(System.getProperty("dure"));
  private static final Path WORK = Path.of(System.getProperty("dure.work"));
  private static final Set<String> SETTINGS =
      Set.of(System.getProperty("dure.settings").split(","));

  /** Kafka's defaults where ours are others, and where tests compare what they are told. */
  private static final Map<String, String> DEFAULTS =
      Stream.of(System.getProperty("dure.defaults").split(" "))
          .map(setting -> setting.split("="))
          .collect(Collectors.toMap(setting -> setting[0], setting -> setting[1]));

  /** Given below, as a test's are those of a Kafka in its own process. */
  private static final Set<String> PLACES =
      Set.of("node.id", "listeners", "advertised.listeners", "log.dirs");

  private static final Set<Feature> LOWERED =
      Set.of(Feature.GROUP_VERSION, Feature.TRANSACTION_VERSION);

  private final Set<Integer> ids;
  private final Map<String, String> settings;
  private final Map<Integer, Map<String, String>> ownSettings;
  private final BrokerListeners listeners;
  private final Map<Integer, Integer> ports = new TreeMap<>();
  private final Map<Integer, BrokerProcess> processes = new TreeMap<>();
  private Path folder = WORK;
  private boolean started;
  private boolean stopped;

  /** Brokers from 0 on. */
  public DureProcesses(
      int brokers,
      Map<String, String> settings,
      Map<Integer, Map<String, String>> ownSettings,
      BrokerListeners listeners) {
    this(
        IntStream.range(0, brokers).boxed().collect(Collectors.toSet()),
        settings,
        ownSettings,
        listeners);
  }

  /** Settings that Dure does not have are left out. */
  public DureProcesses(
      Set<Integer> ids,
      Map<String, String> settings,
      Map<Integer, Map<String, String>> ownSettings,
      BrokerListeners listeners) {
    this.ids = new TreeSet<>(ids);
    this.settings = settings;
    this.ownSettings = ownSettings;
    this.listeners = listeners;
    // Those of a test that was interrupted, or never began, end with this program.
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop));
  }

  public synchronized void start() {
    if (started) {
      return;
    }
    started = true;
    try {
      folder = Files.createTempDirectory(WORK, "cluster");
      for (int node : ids()) {
        ports.put(node, FreePorts.next());
      }
      for (int node : ids()) {
        launch(node);
      }
      processes.values().forEach(process -> process.awaitReady(TIMEOUT));
    } catch (IOException | RuntimeException e) {
      stop();
      throw new IllegalStateException(e);
    }
  }

  /** A new cluster begins with the highest level of each feature; a test may want a lower one. */
  public void lower(Map<Feature, Short> levels) {
    Map<String, FeatureUpdate> updates =
        levels.entrySet().stream()
            .filter(level -> LOWERED.contains(level.getKey()))
            .collect(
                Collectors.toMap(
                    level -> level.getKey().featureName(),
                    level ->
                        new FeatureUpdate(
                            level.getValue(), FeatureUpdate.UpgradeType.SAFE_DOWNGRADE)));
    if (updates.isEmpty()) {
      return;
    }
    try (Admin admin = Admin.create(administrator())) {
      admin.updateFeatures(updates, new UpdateFeaturesOptions()).all().get();
    } catch (ExecutionException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private void launch(int node) {
    Map<String, String> known = new TreeMap<>(DEFAULTS);
    known.putAll(settings);
    known.putAll(ownSettings.getOrDefault(node, Map.of()));
    known.keySet().retainAll(SETTINGS);
    known.keySet().removeAll(PLACES);
    known.putAll(listeners.settings(ports.get(node)));
    BrokerCommand command =
        BrokerCommand.of(DURE, address(node), folder.resolve("node-" + node))
            .withNodeId(node)
            .withFounders(ids.stream().map(id -> id + "@" + address(id)).toList())
            .withSettings(known);
    processes.put(node, BrokerProcess.start(command, folder.resolve("log-" + node)));
  }

  private String address(int node) {
    return "localhost:" + ports.get(node);
  }

  public synchronized void stop() {
    if (stopped) {
      return;
    }
    stopped = true;
    processes.values().forEach(BrokerProcess::kill);
    try {
      if (started) {
        Utils.delete(folder.toFile());
      }
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Without handing over first where the test's settings say so. */
  public void stop(int node) {
    if ("false".equals(settings.get("controlled.shutdown.enable"))) {
      kill(node);
      return;
    }
    if (processes.get(node).stop(TIMEOUT).isEmpty()) {
      throw new IllegalStateException("broker " + node + " did not stop and was killed");
    }
  }

  /** Without warning; returns nothing, as what it stands for. */
  public Object kill(int node) {
    processes.get(node).kill();
    return null;
  }

  public void startAgain(int node) {
    launch(node);
    List<Integer> alive = ids.stream().filter(this::isAlive).toList();
    if (2 * alive.size() > ids.size()) { // else none of them can be ready
      alive.forEach(each -> processes.get(each).awaitReady(TIMEOUT));
    }
  }

  public boolean isAlive(int node) {
    return processes.get(node).isAlive();
  }

  /** What a test takes for one of its brokers; in it, {@code instead} may answer otherwise. */
  public BrokerServer broker(int node, Map<String, Supplier<Object>> instead) {
    return Mockito.mock(
        BrokerServer.class,
        Mockito.withSettings()
            .stubOnly()
            .defaultAnswer(called -> {
              String method = called.getMethod().getName();
              if (method.equals("boundPort")) {
                return port(node, called.getArgument(0));
              }
              return instead.containsKey(method) ? instead.get(method).get() : ask(node, method);
            }));
  }

  /** What can be done to a broker from outside, by the name of the method that a test calls. */
  public Object ask(int node, String method) {
    return switch (method) {
      case "shutdown" -> {
        stop(node);
        yield null;
      }
      case "startup" -> {
        startAgain(node);
        yield null;
      }
      case "awaitShutdown" -> null;
      case "isShutdown" -> !isAlive(node);
      case "brokerState" -> isAlive(node) ? BrokerState.RUNNING : BrokerState.SHUTTING_DOWN;
      case "clusterId" -> clusterId();
      case "socketServer" -> SeenFromOutside.listeningOn(listener -> port(node, listener));
      case "logManager" -> new SeenLogs(node, clientAddress(node)).manager();
      case "replicaManager" -> new SeenLogs(node, clientAddress(node)).replicas();
      case "metadataCache" -> SeenFromOutside.metadataOf(clientAddress(node));
      case "authorizerPlugin" ->
          Option.apply(
              Plugin.wrapInstance(
                  new SeenAccessLists(administrator()), null, "authorizer.class.name"));
      case "groupCoordinator" -> SeenFromOutside.groupCoordinator();
      case "lifecycleManager" -> SeenFromOutside.registered();
      case "config" -> SeenFromOutside.config(node, address(node), settings);
      case "hashCode" -> node;
      case "toString" -> "broker " + node;
      default -> throw new UnsupportedOperationException(INSIDE + method);
    };
  }

  public String clusterId() {
    try (Admin admin = Admin.create(administrator())) {
      return admin.describeCluster().clusterId().get();
    } catch (ExecutionException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  public Set<Integer> ids() {
    return ids;
  }

  /** The ports that clients are told. */
  public List<Integer> ports() {
    return ports.values().stream().map(port -> listeners.port(port, "")).toList();
  }

  public int port(int node, ListenerName listener) {
    return listeners.port(ports.get(node), listener.value());
  }

  public String bootstrap() {
    return ids().stream().map(this::clientAddress).collect(Collectors.joining(","));
  }

  private String clientAddress(int node) {
    return "localhost:" + listeners.port(ports.get(node), "");
  }

  /** Settings of an Admin client that may do everything. */
  public Map<String, Object> administrator() {
    Map<String, Object> client = new TreeMap<>(listeners.administrator());
    client.put("bootstrap.servers", bootstrap());
    return client;
  }

  public boolean isStarted() {
    return started;
  }

  public boolean isStopped() {
    return stopped;
  }
}
