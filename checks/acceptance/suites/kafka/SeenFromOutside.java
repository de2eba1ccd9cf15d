package org.apache.kafka.common.test;

import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import kafka.network.SocketServer;
import kafka.server.KafkaConfig;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.metadata.LeaderAndIsr;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.MetadataCache;
import org.apache.kafka.server.BrokerLifecycleManager;
import org.mockito.Mockito;

/** Parts of a broker of Kafka's, as far as what a test asks of them can be seen by a client. */
final class SeenFromOutside {
  private record Told(Optional<TopicDescription> topic, long atNs) {}

  private static final Map<String, Told> TOLD = new ConcurrentHashMap<>();

  private SeenFromOutside() {}

  /** What the broker at {@code address} tells clients of the topics. */
  static MetadataCache metadataOf(String address) {
    return Mockito.mock(
        KRaftMetadataCache.class,
        called ->
            switch (called.getMethod().getName()) {
              case "numPartitions" ->
                  topic(address, called.getArgument(0)).map(topic -> topic.partitions().size());
              case "getLeaderAndIsr" ->
                  leaderAndIsr(address, called.getArgument(0), called.getArgument(1));
              case "getTopicId" ->
                  topic(address, called.getArgument(0))
                      .map(TopicDescription::topicId)
                      .orElse(Uuid.ZERO_UUID);
              case "getAllTopics" -> topics(address);
              case "contains" -> topic(address, called.getArgument(0)).isPresent();
              default ->
                  throw new UnsupportedOperationException(
                      DureProcesses.INSIDE + "metadataCache." + called.getMethod().getName());
            });
  }

  private static Set<String> topics(String address) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
      return admin.listTopics().names().get();
    }
  }

  /** Tests ask for one partition after the other, of which each would be a question of its own. */
  private static Optional<TopicDescription> topic(String address, Object name) throws Exception {
    String question = address + " " + name;
    Told told = TOLD.get(question);
    if (told == null || System.nanoTime() - told.atNs() > TimeUnit.MILLISECONDS.toNanos(100)) {
      Optional<TopicDescription> topic = askFor(address, name);
      told = new Told(topic, System.nanoTime());
      TOLD.put(question, told);
    }
    return told.topic();
  }

  private static Optional<TopicDescription> askFor(String address, Object name) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
      return Optional.of(
          admin.describeTopics(List.of(name.toString())).allTopicNames().get().get(name.toString()));
    } catch (ExecutionException e) {
      if (e.getCause() instanceof UnknownTopicOrPartitionException) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static Optional<LeaderAndIsr> leaderAndIsr(String address, Object topic, Object index)
      throws Exception {
    return topic(address, topic)
        .flatMap(
            described ->
                described.partitions().stream()
                    .filter(partition -> index.equals(partition.partition()))
                    .findFirst())
        .map(SeenFromOutside::leaderAndIsr);
  }

  private static LeaderAndIsr leaderAndIsr(TopicPartitionInfo partition) {
    List<Integer> inStep = partition.isr().stream().map(Node::id).toList();
    int leader = partition.leader() == null ? LeaderAndIsr.NO_LEADER : partition.leader().id();
    return new LeaderAndIsr(leader, 0, inStep, LeaderRecoveryState.RECOVERED, 0);
  }

  /** Tests make the topic of groups' offsets themselves, and ask it for the settings. */
  static GroupCoordinator groupCoordinator() {
    return (GroupCoordinator)
        Proxy.newProxyInstance(
            GroupCoordinator.class.getClassLoader(),
            new Class<?>[] {GroupCoordinator.class},
            (_, method, _) -> {
              if (method.getName().equals("groupMetadataTopicConfigs")) {
                var settings = new Properties();
                settings.put("cleanup.policy", "compact");
                return settings;
              }
              throw new UnsupportedOperationException(
                  DureProcesses.INSIDE + "groupCoordinator." + method.getName());
            });
  }

  /** A broker that has printed that it is ready is registered. */
  static BrokerLifecycleManager registered() {
    return Mockito.mock(
        BrokerLifecycleManager.class,
        called -> {
          if (called.getMethod().getName().equals("initialUnfenceFuture")) {
            return CompletableFuture.completedFuture(null);
          }
          throw new UnsupportedOperationException(
              DureProcesses.INSIDE + "lifecycleManager." + called.getMethod().getName());
        });
  }

  static SocketServer listeningOn(ToIntFunction<ListenerName> port) {
    return Mockito.mock(
        SocketServer.class,
        called -> {
          if (called.getMethod().getName().equals("boundPort")) {
            return port.applyAsInt(called.getArgument(0));
          }
          throw new UnsupportedOperationException(
              DureProcesses.INSIDE + "socketServer." + called.getMethod().getName());
        });
  }

  /** Kafka's own view of what the test has set. */
  static KafkaConfig config(int node, String address, Map<String, String> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("process.roles", "broker");
    all.put("node.id", node);
    all.put("listeners", "PLAINTEXT://" + address);
    all.put("controller.listener.names", "CONTROLLER");
    all.put("controller.quorum.bootstrap.servers", address);
    return new KafkaConfig(all);
  }
}
