package io.dure.console.node;

import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts of the partitions of some topics.
 *
 * @param offline without a leader
 * @param behind with a leader, and a replica out of sync
 * @param moving with a changing replica list
 */
public record PartitionSummary(
    ClusterImage image,
    int topics,
    int partitions,
    int offline,
    int behind,
    int moving,
    Map<NodeId, OfBroker> brokers) {
  /**
   * @param behind replicas on the broker that are out of sync
   */
  public record OfBroker(int leads, int copies, int behind) {
    static final OfBroker NOTHING = new OfBroker(0, 0, 0);

    OfBroker plus(boolean leader, boolean late) {
      return new OfBroker(leads + (leader ? 1 : 0), copies + 1, behind + (late ? 1 : 0));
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
    Map<NodeId, OfBroker> brokers = new HashMap<>();
    for (TopicImage topic : topics) {
      for (PartitionImage partition : topic.partitions()) {
        partitions++;
        boolean led = partition.leader().isPresent();
        offline += led ? 0 : 1;
        behind += led && !Events.isWhole(partition, image) ? 1 : 0;
        moving += partition.isChanging() ? 1 : 0;
        for (NodeId member : partition.members()) {
          boolean leads = partition.leader().filter(member::equals).isPresent();
          boolean late = !Events.isInSync(member, partition, image);
          brokers.merge(
              member, OfBroker.NOTHING.plus(leads, late), (old, one) -> old.plus(leads, late));
        }
      }
    }
    return new PartitionSummary(
        image, topics.size(), partitions, offline, behind, moving, Map.copyOf(brokers));
  }

  public OfBroker of(NodeId broker) {
    return brokers.getOrDefault(broker, OfBroker.NOTHING);
  }
}
