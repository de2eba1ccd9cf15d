package io.dure.broker.request;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.runtime.partition.api.Partitions.Leadership;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Maps the topics and brokers of a cluster image to the values returned to clients. Immutable. */
public record TopicCatalog(ClusterImage image, Cluster cluster) {
  public static TopicCatalog of(Cluster cluster) {
    return new TopicCatalog(cluster.image(), cluster);
  }

  /** Returns the addresses of the live brokers for a client that connected to {@code arrivedAt}. */
  public SortedMap<NodeId, Endpoint> liveBrokers(Endpoint arrivedAt) {
    SortedMap<NodeId, Endpoint> addresses = new TreeMap<>();
    for (BrokerImage broker : image.brokers()) {
      if (broker.live()) {
        cluster.addressOf(broker, arrivedAt).ifPresent(it -> addresses.put(broker.node(), it));
      }
    }
    return addresses;
  }

  /** Returns the leader of a partition, or empty if no live broker leads it. */
  public Optional<Leadership> leader(PartitionImage partition) {
    return Leadership.of(partition).filter(it -> image.isLive(it.leader()));
  }

  public List<Integer> replicas(PartitionImage partition) {
    return values(partition.members());
  }

  /**
   * Returns the ISR in the order of the replica list, as Kafka's tools print it. The result always
   * includes the leader and never includes an offline broker.
   */
  public List<Integer> inSync(PartitionImage partition) {
    Optional<NodeId> leader = leader(partition).map(Leadership::leader);
    List<NodeId> inSync = new ArrayList<>();
    for (NodeId replica : partition.members()) {
      boolean leads = leader.isPresent() && leader.get().equals(replica);
      if (leads || (partition.inSync().contains(replica) && image.isLive(replica))) {
        inSync.add(replica);
      }
    }
    return values(inSync);
  }

  public List<Integer> offline(PartitionImage partition) {
    List<Integer> offline = new ArrayList<>(0);
    for (NodeId replica : partition.members()) {
      if (!image.isLive(replica)) {
        offline.add(replica.value());
      }
    }
    return offline;
  }

  private static List<Integer> values(Collection<NodeId> nodes) {
    List<Integer> values = new ArrayList<>(nodes.size());
    for (NodeId node : nodes) {
      values.add(node.value());
    }
    return values;
  }
}
