package io.dure.console.node;

import io.dure.base.NodeId;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and modifies the cluster as a client would. All methods block, and throw {@link Rejected}
 * if the cluster rejects a request.
 */
public interface ClusterClient {
  /** Thrown if a request is rejected. The message is a human-readable reason. */
  final class Rejected extends RuntimeException {
    public Rejected(String reason) {
      super(reason);
    }
  }

  SecurityClient security();

  /** Returns the groups coordinated by {@code nodes}. Brokers that do not respond are omitted. */
  List<Group> groups(List<NodeId> nodes);

  /**
   * @param type {@code classic}, {@code consumer} or {@code share}
   */
  record Group(String id, String type, String state, String protocol, NodeId coordinator) {
    public boolean isShare() {
      return type.equals("share");
    }
  }

  /** Returns the members of a group with their partitions. */
  List<Member> members(Group group);

  record Member(String id, String client, String host, Map<String, List<Integer>> partitions) {
    public Member {
      partitions = Map.copyOf(partitions);
    }
  }

  /** Returns the committed offsets of a group. */
  List<Committed> committed(Group group);

  record Committed(String topic, int partition, long offset) {
    public TopicPartition topicPartition() {
      return new TopicPartition(topic, partition);
    }
  }

  GroupAdmin groupAdmin();

  QueueAdmin queueAdmin();

  TopicAdmin topicAdmin();

  /** Returns the effective settings of a topic. */
  List<Setting> settings(String topic);

  /** Returns the effective settings of a group. */
  List<Setting> groupSettings(String group);

  /**
   * @param source Kafka's name for the source of the value
   * @param defaultValue the value that applies if the resource does not override it
   * @param hasEffect false if the setting is accepted only for compatibility with Kafka
   */
  record Setting(
      String name,
      String value,
      String source,
      boolean isDefault,
      String defaultValue,
      String description,
      boolean hasEffect) {}

  /** Returns the balancer's plan; empty if it is not available. */
  Optional<Plan> plan();

  /**
   * @param state {@code on} or {@code paused}
   * @param loads the load of each broker; empty if not yet known
   */
  record Plan(String state, List<BrokerLoad> loads, List<PlannedMove> moves) {
    public Plan {
      loads = List.copyOf(loads);
      moves = List.copyOf(moves);
    }
  }

  /** The disk space of a broker's replicas, and the rate at which it receives records as leader. */
  record BrokerLoad(int broker, long bytes, long bytesPerSecond) {}

  /**
   * A planned move: the replicas before and after, in order of preference, and the reasons in
   * English and Korean.
   */
  record PlannedMove(
      String partition, String from, String to, List<String> reasons, List<String> koreanReasons) {
    public PlannedMove {
      reasons = List.copyOf(reasons);
      koreanReasons = List.copyOf(koreanReasons);
    }
  }

  /** Creates a topic, and returns its number of partitions. */
  int createTopic(String name, int partitions, int replicas, Map<String, String> settings);

  void deleteTopic(String name);

  DeletedTopicAdmin deletedTopicAdmin();
}
