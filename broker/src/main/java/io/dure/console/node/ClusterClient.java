package io.dure.console.node;

import io.dure.base.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and changes the cluster as a client does. Methods block. They throw {@link Refused} if the
 * cluster refuses a request.
 */
public interface ClusterClient {
  /** The request was refused. The message says why, for people. */
  final class Refused extends RuntimeException {
    public Refused(String reason) {
      super(reason);
    }
  }

  /** Returns the groups coordinated by {@code nodes}. Nodes that do not answer are left out. */
  List<Group> groups(List<NodeId> nodes);

  /**
   * @param type {@code classic} or {@code consumer}
   */
  record Group(String id, String type, String state, String protocol, NodeId coordinator) {}

  /** Returns the members of a group with their partitions. */
  List<Member> members(Group group);

  record Member(String id, String client, String host, Map<String, List<Integer>> partitions) {
    public Member {
      partitions = Map.copyOf(partitions);
    }
  }

  /** Returns the committed offsets of a group. */
  List<Committed> committed(Group group);

  record Committed(String topic, int partition, long offset) {}

  /** Returns the effective settings of a topic. */
  List<Setting> settings(String topic);

  /**
   * @param source the source of the value, by Kafka's name
   */
  record Setting(String name, String value, String source, boolean isDefault) {}

  /** Returns the balancer's plan; empty if it is not available. */
  Optional<Plan> plan();

  /**
   * @param state {@code on} or {@code paused}
   * @param carried the load of each broker; empty if not known yet
   */
  record Plan(String state, List<Carried> carried, List<PlannedMove> moves) {
    public Plan {
      carried = List.copyOf(carried);
      moves = List.copyOf(moves);
    }
  }

  /** The disk space of a broker's replicas, and the rate at which it receives records as leader. */
  record Carried(int broker, long bytes, long bytesPerSecond) {}

  /**
   * A planned move: the replicas before and after, in order of preference, and the reasons in
   * English and Korean.
   */
  record PlannedMove(
      String partition, String from, String to, List<String> reasons, List<String> inKorean) {
    public PlannedMove {
      reasons = List.copyOf(reasons);
      inKorean = List.copyOf(inKorean);
    }
  }

  /** Creates a topic, and returns its number of partitions. */
  int createTopic(String name, int partitions, int replicas, Map<String, String> settings);

  void deleteTopic(String name);

  /**
   * Appends one record and returns its offset once it is committed. Without a partition, the key
   * decides as in Kafka's clients; without a key, the partition is random.
   */
  Written write(
      String topic, Optional<Integer> partition, Optional<byte[]> key, Optional<byte[]> value);

  record Written(int partition, long offset) {}
}
