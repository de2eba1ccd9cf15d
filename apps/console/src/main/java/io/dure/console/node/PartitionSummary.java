package io.dure.console.node;

import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Partition counts for a set of topics.
 *
 * @param offline the partitions without a leader
 * @param behind the partitions that have a leader and an out-of-sync replica
 * @param moving the partitions being reassigned
 */
public record PartitionSummary(
    ClusterImage image,
    int topics,
    int partitions,
    int offline,
    int behind,
    int moving,
    Map<NodeId, BrokerCounts> brokers) {
  /**
   * @param behind the out-of-sync replicas on the broker
   */
  public record BrokerCounts(int leads, int replicas, int behind) {
    static final BrokerCounts ZERO = new BrokerCounts(0, 0, 0);

    BrokerCounts plus(boolean leader, boolean late) {
      return new BrokerCounts(leads + (leader ? 1 : 0), replicas + 1, behind + (late ? 1 : 0));
    }
  }

  public static PartitionSummary of(ClusterImage image) {
    return of(image, image.topics());
  }

  public static PartitionSummary of(ClusterImage image, Collection<TopicImage> topics) {
    int partitions = 0;
    int offline = 0;
    int behind = 0;
    int moving = 0;
    Map<NodeId, BrokerCounts> brokers = new HashMap<>();
    for (TopicImage topic : topics) {
      for (PartitionImage partition : topic.partitions()) {
        partitions++;
        boolean led = partition.leader().isPresent();
        offline += led ? 0 : 1;
        behind += led && !Events.isHealthy(partition, image) ? 1 : 0;
        moving += partition.isChanging() ? 1 : 0;
        for (NodeId member : partition.members()) {
          boolean leads = partition.leader().filter(member::equals).isPresent();
          boolean late = !Events.isInSync(member, partition, image);
          brokers.merge(
              member, BrokerCounts.ZERO.plus(leads, late), (old, one) -> old.plus(leads, late));
        }
      }
    }
    return new PartitionSummary(
        image, topics.size(), partitions, offline, behind, moving, Map.copyOf(brokers));
  }

  public BrokerCounts of(NodeId broker) {
    return brokers.getOrDefault(broker, BrokerCounts.ZERO);
  }
}
