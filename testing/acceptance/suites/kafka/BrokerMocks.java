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

/** Mocks of Kafka broker components, limited to the state that a client can observe. */
final class BrokerMocks {
  private record CachedTopic(Optional<TopicDescription> topic, long atNs) {}

  private static final Map<String, CachedTopic> TOPIC_CACHE = new ConcurrentHashMap<>();

  private BrokerMocks() {}

  /** Returns a metadata cache backed by the responses of the broker at {@code address}. */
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
              case "getAliveBrokerNodes" -> brokers(address);
              case "getAllTopics" -> topics(address);
              case "contains" -> topic(address, called.getArgument(0)).isPresent();
              default ->
                  throw new UnsupportedOperationException(
                      DureProcesses.INTERNAL_ACCESS
                          + "metadataCache."
                          + called.getMethod().getName());
            });
  }

  private static List<Node> brokers(String address) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
      return List.copyOf(admin.describeCluster().nodes().get());
    }
  }

  private static Set<String> topics(String address) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
      return admin.listTopics().names().get();
    }
  }

  /**
   * Returns a topic's description. It is cached briefly, because tests query one partition at a
   * time.
   */
  private static Optional<TopicDescription> topic(String address, Object name) throws Exception {
    String key = address + " " + name;
    CachedTopic cached = TOPIC_CACHE.get(key);
    if (cached == null || System.nanoTime() - cached.atNs() > TimeUnit.MILLISECONDS.toNanos(100)) {
      Optional<TopicDescription> topic = describe(address, name);
      cached = new CachedTopic(topic, System.nanoTime());
      TOPIC_CACHE.put(key, cached);
    }
    return cached.topic();
  }

  private static Optional<TopicDescription> describe(String address, Object name) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
      return Optional.of(
          admin
              .describeTopics(List.of(name.toString()))
              .allTopicNames()
              .get()
              .get(name.toString()));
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
        .flatMap(described ->
            described.partitions().stream()
                .filter(partition -> index.equals(partition.partition()))
                .findFirst())
        .map(BrokerMocks::leaderAndIsr);
  }

  private static LeaderAndIsr leaderAndIsr(TopicPartitionInfo partition) {
    List<Integer> isr = partition.isr().stream().map(Node::id).toList();
    int leader = partition.leader() == null ? LeaderAndIsr.NO_LEADER : partition.leader().id();
    return new LeaderAndIsr(leader, 0, isr, LeaderRecoveryState.RECOVERED, 0);
  }

  /**
   * Returns a coordinator that supplies the offsets topic's settings, for tests that create that
   * topic themselves.
   */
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
                  DureProcesses.INTERNAL_ACCESS + "groupCoordinator." + method.getName());
            });
  }

  /**
   * Returns a lifecycle manager that reports the broker as unfenced, which is true once it is
   * ready.
   */
  static BrokerLifecycleManager registered() {
    return Mockito.mock(
        BrokerLifecycleManager.class,
        called -> {
          if (called.getMethod().getName().equals("initialUnfenceFuture")) {
            return CompletableFuture.completedFuture(null);
          }
          throw new UnsupportedOperationException(
              DureProcesses.INTERNAL_ACCESS + "lifecycleManager." + called.getMethod().getName());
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
              DureProcesses.INTERNAL_ACCESS + "socketServer." + called.getMethod().getName());
        });
  }

  /** Returns the test's settings as a KafkaConfig. */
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
