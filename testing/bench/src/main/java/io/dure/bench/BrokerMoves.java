package io.dure.bench;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/** Fills and empties the fourth broker of either system, and waits until the moves have ended. */
final class BrokerMoves implements AutoCloseable {
  private static final int POLL_MS = 200;

  private final Cluster cluster;
  private final Admin admin;
  private Map<TopicPartition, List<Integer>> initial = Map.of();

  BrokerMoves(Cluster cluster) {
    this.cluster = cluster;
    this.admin = cluster.clients().admin();
  }

  void awaitListed(int node) throws Exception {
    var polling = new Polling("the new broker", POLL_MS / 10);
    while (admin.describeCluster().nodes().get().stream().noneMatch(it -> it.id() == node)) {
      polling.pause();
    }
  }

  /** Kafka gives the broker one replica of three in four partitions, as Dure does by itself. */
  void fill(int node) throws Exception {
    if (cluster.system() == Cluster.System.KAFKA) {
      initial = assignments();
      Map<TopicPartition, List<Integer>> wanted = new HashMap<>();
      int index = 0;
      for (Map.Entry<TopicPartition, List<Integer>> each : initial.entrySet()) {
        int replaced = 1 + index++ % node;
        wanted.put(
            each.getKey(), each.getValue().stream().map(it -> it == replaced ? node : it).toList());
      }
      reassign(wanted);
    }
    awaitEven(node);
  }

  void empty(int node) throws Exception {
    if (cluster.system() == Cluster.System.KAFKA) {
      reassign(initial);
    } else {
      cluster
          .clients()
          .configure(
              new ConfigResource(ConfigResource.Type.BROKER, ""),
              Map.of("brokers.decommissioned", String.valueOf(node)));
    }
    awaitEven(node - 1);
  }

  double mibOn(int node, String topic) throws Exception {
    return Clients.mibOn(admin, node, topic);
  }

  private void reassign(Map<TopicPartition, List<Integer>> wanted) throws Exception {
    Map<TopicPartition, Optional<NewPartitionReassignment>> changes = new HashMap<>();
    wanted.forEach((id, on) -> changes.put(id, Optional.of(new NewPartitionReassignment(on))));
    admin.alterPartitionReassignments(changes).all().get();
  }

  /** The description of all topics is expensive, so it is read only while nothing moves. */
  private void awaitEven(int brokers) throws Exception {
    var polling = new Polling("even replica counts", POLL_MS);
    do {
      polling.pause();
    } while (!admin.listPartitionReassignments().reassignments().get().isEmpty()
        || !isEven(brokers));
  }

  private boolean isEven(int brokers) throws Exception {
    int[] replicas = new int[brokers + 2];
    int[] leaders = new int[brokers + 2];
    int partitions = 0;
    for (TopicDescription topic : topics()) {
      for (TopicPartitionInfo partition : topic.partitions()) {
        if (partition.leader() == null || partition.isr().size() < partition.replicas().size()) {
          return false;
        }
        partitions++;
        leaders[partition.leader().id()]++;
        partition.replicas().forEach(it -> replicas[it.id()]++);
      }
    }
    // Kafka's leaders would need an election of their own, which is not measured.
    return replicas[brokers + 1] == 0
        && hasShares(replicas, brokers, partitions * cluster.nodes())
        && (cluster.system() == Cluster.System.KAFKA || hasShares(leaders, brokers, partitions));
  }

  private static boolean hasShares(int[] counts, int brokers, int total) {
    for (int node = 1; node <= brokers; node++) {
      if (counts[node] < total / brokers || counts[node] > Math.ceilDiv(total, brokers)) {
        return false;
      }
    }
    return true;
  }

  private Map<TopicPartition, List<Integer>> assignments() throws Exception {
    Map<TopicPartition, List<Integer>> all = new HashMap<>();
    for (TopicDescription topic : topics()) {
      for (TopicPartitionInfo partition : topic.partitions()) {
        all.put(
            new TopicPartition(topic.name(), partition.partition()),
            partition.replicas().stream().map(Node::id).toList());
      }
    }
    return all;
  }

  private List<TopicDescription> topics() throws Exception {
    var names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
    return new ArrayList<>(admin.describeTopics(names).allTopicNames().get().values());
  }

  @Override
  public void close() {
    admin.close();
  }
}
