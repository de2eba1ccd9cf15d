package org.apache.kafka.common.test.junit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import kafka.server.ControllerServer;
import kafka.server.KafkaBroker;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.test.BrokerListeners;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.test.DureProcesses;
import org.apache.kafka.common.test.SaslListeners;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.test.api.Type;
import org.apache.kafka.server.fault.FaultHandlerException;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;

/**
 * Shadows Apache Kafka's class of the same name, so that each integration test gets a cluster of
 * {@code dure start} processes. A test that accesses broker internals fails with {@link
 * DureProcesses#INTERNAL_ACCESS}.
 */
public final class RaftClusterInvocationContext implements TestTemplateInvocationContext {
  private static final Set<String> STARTED = ConcurrentHashMap.newKeySet();

  private final String name;
  private final ClusterConfig config;
  private final boolean combined;

  /** The constructor that Kafka's JUnit extension calls. */
  public RaftClusterInvocationContext(String name, ClusterConfig config, boolean combined) {
    this.name = name;
    this.config = config;
    this.combined = combined;
  }

  @Override
  public String getDisplayName(int index) {
    return name + " [" + index + "]";
  }

  @Override
  public List<Extension> getAdditionalExtensions() {
    var dure = new Dure();
    return List.of(
        (BeforeEachCallback)
            context -> {
              // Combined and isolated controller modes are equivalent here, so run only one of
              // them.
              String once =
                  context.getRequiredTestMethod()
                      + " "
                      + config.numBrokers()
                      + config.features()
                      + config.displayTags()
                      + withoutStateStore(config.serverProperties())
                      + config.perServerOverrideProperties();
              Assumptions.assumeTrue(STARTED.add(once), "has run");
              if (config.isAutoStart()) {
                dure.start();
              }
            },
        (AfterTestExecutionCallback) _ -> dure.stop(),
        new ClusterInstanceParameterResolver(dure));
  }

  /**
   * Removes the settings that select and size Kafka's store of share state. Tests run once for each
   * store, but Dure has only one.
   */
  private static Map<String, String> withoutStateStore(Map<String, String> settings) {
    Map<String, String> rest = new TreeMap<>(settings);
    rest.keySet()
        .removeIf(key -> key.matches("(group\\.share\\.persister|share\\.coordinator)\\..*"));
    return rest;
  }

  private final class Dure implements ClusterInstance {
    private final DureProcesses dure =
        new DureProcesses(
            config.numBrokers(),
            config.serverProperties(),
            config.perServerOverrideProperties(),
            config.brokerSecurityProtocol() == SecurityProtocol.SASL_PLAINTEXT
                ? new SaslListeners()
                : BrokerListeners.OPEN);

    @Override
    public void start() {
      dure.start();
      dure.lower(config.features());
    }

    @Override
    public void stop() {
      dure.stop();
    }

    @Override
    public void shutdownBroker(int node) {
      dure.stop(node);
    }

    @Override
    public void startBroker(int node) {
      dure.restart(node);
    }

    /** Implements a method that {@link ClusterInstance} has only since Kafka 4.4. */
    public void restartBrokersWithSwappedClientListenerPorts(int first, int second) {
      throw new UnsupportedOperationException(
          DureProcesses.INTERNAL_ACCESS + "restartBrokersWithSwappedClientListenerPorts");
    }

    /** Implements a method that {@link ClusterInstance} has only since Kafka 4.4. */
    public void restartBroker(int node, Map<String, Object> overrides) {
      throw new UnsupportedOperationException(DureProcesses.INTERNAL_ACCESS + "restartBroker");
    }

    /** Implements a method that {@link ClusterInstance} has only since Kafka 4.4. */
    public Map<String, Object> setClientSslConfig(Map<String, Object> settings) {
      return new HashMap<>(settings);
    }

    @Override
    public Map<Integer, KafkaBroker> brokers() {
      return brokerIds().stream().collect(Collectors.toMap(id -> id, this::broker));
    }

    @Override
    public Map<Integer, KafkaBroker> aliveBrokers() {
      return brokerIds().stream()
          .filter(id -> dure.isAlive(id))
          .collect(Collectors.toMap(id -> id, this::broker));
    }

    private KafkaBroker broker(int node) {
      return dure.broker(node, Map.of());
    }

    /**
     * Returns an empty map. Tests use it only to wait for metadata to propagate from the
     * controller.
     */
    @Override
    public Map<Integer, ControllerServer> controllers() {
      return Map.of();
    }

    @Override
    public ListenerName controllerListenerName() {
      throw new UnsupportedOperationException(
          DureProcesses.INTERNAL_ACCESS + "controllerListenerName");
    }

    @Override
    public Set<Integer> brokerIds() {
      return dure.ids();
    }

    /**
     * Returns no IDs in isolated mode. Dure has no separate controllers, but tests look for brokers
     * that are not controllers.
     */
    @Override
    public Set<Integer> controllerIds() {
      return combined ? brokerIds() : Set.of();
    }

    @Override
    public String bootstrapServers() {
      return dure.bootstrap();
    }

    @Override
    public String bootstrapControllers() {
      return bootstrapServers();
    }

    @Override
    public List<Integer> brokerBoundPorts() {
      return dure.ports();
    }

    @Override
    public String clusterId() {
      return dure.clusterId();
    }

    @Override
    public void waitTopicCreation(String topic, int partitions) throws InterruptedException {
      until(
          topic + " is created",
          () -> {
            try (Admin admin = admin()) {
              var made = admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
              return made.partitions().size() == partitions
                  && made.partitions().stream().allMatch(this::hasLeaderIfOnline);
            }
          });
    }

    private boolean hasLeaderIfOnline(TopicPartitionInfo partition) {
      return partition.leader() != null
          || partition.replicas().stream().noneMatch(replica -> dure.isAlive(replica.id()));
    }

    @Override
    public void waitTopicDeletion(String topic) throws InterruptedException {
      until(
          topic + " is deleted",
          () -> {
            try (Admin admin = admin()) {
              return !admin.listTopics().names().get().contains(topic);
            }
          });
    }

    private static void until(String what, Callable<Boolean> holds) throws InterruptedException {
      long startedNs = System.nanoTime();
      while (System.nanoTime() - startedNs < TimeUnit.SECONDS.toNanos(60)) {
        try {
          if (holds.call()) {
            return;
          }
        } catch (InterruptedException e) {
          throw e;
        } catch (Exception notYet) {
          // Retry below.
        }
        Thread.sleep(50);
      }
      throw new AssertionError("timed out after 60 s waiting until " + what);
    }

    @Override
    public void ensureConsistentMetadata() {}

    @Override
    public void waitForReadyBrokers() {}

    @Override
    public Set<GroupProtocol> supportedGroupProtocols() {
      return Set.of(GroupProtocol.CLASSIC, GroupProtocol.CONSUMER);
    }

    @Override
    public Type type() {
      return combined ? Type.CO_KRAFT : Type.KRAFT;
    }

    @Override
    public ClusterConfig config() {
      return config;
    }

    @Override
    public ListenerName clientListener() {
      return config.brokerListenerName();
    }

    @Override
    public Optional<FaultHandlerException> firstFatalException() {
      return Optional.empty();
    }

    @Override
    public Optional<FaultHandlerException> firstNonFatalException() {
      return Optional.empty();
    }

    @Override
    public boolean started() {
      return dure.isStarted();
    }

    @Override
    public boolean stopped() {
      return dure.isStopped();
    }
  }
}
