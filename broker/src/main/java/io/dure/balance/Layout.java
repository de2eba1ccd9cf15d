package io.dure.balance;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The input of the planner. Reassignments in progress count as done: replicas being added are part
 * of it, replicas being removed are not.
 *
 * @param brokers sorted by id
 * @param partitions those of a topic are adjacent
 */
public record Layout(List<Broker> brokers, List<Partition> partitions) {
  private static final int INTERNAL_COPIES = 3;

  public Layout {
    brokers = List.copyOf(brokers);
    partitions = List.copyOf(partitions);
  }

  public record Broker(NodeId node, Optional<String> rack, BrokerDuty brokerDuty) {}

  /**
   * A partition.
   *
   * @param topic the name of the topic
   * @param replicas in preference order; the first leads when it can
   * @param wantedCopies the replication factor that it should have, if there are enough brokers
   */
  public record Partition(
      String topic,
      PartitionId id,
      List<NodeId> replicas,
      int wantedCopies,
      Hold hold,
      long bytes,
      long bytesPerSecond) {
    public Partition {
      replicas = List.copyOf(replicas);
    }
  }

  /** The moves that are allowed for a partition. */
  public enum Hold {
    /** All moves are allowed. */
    FREE,

    /** An operator placed the replicas: they stay, except on a broker that leaves. */
    PINNED,

    /** No moves: the partition is already changing, or cannot change now. */
    HELD
  }

  /**
   * The layout of the cluster in {@code image}.
   *
   * @param standings the duties of all registered brokers
   * @param defaultCopies replication factor of topics that do not have their own
   * @param movePinned whether replicas that an operator placed may be moved, too
   */
  public static Layout of(
      ClusterImage image,
      Map<NodeId, BrokerDuty> standings,
      PartitionWeights partitionWeights,
      int defaultCopies,
      boolean movePinned) {
    List<Broker> brokers = new ArrayList<>();
    int open = 0;
    for (BrokerImage broker : image.brokers()) {
      if (broker.controllerOnly()) {
        continue;
      }
      BrokerDuty brokerDuty = standings.getOrDefault(broker.node(), BrokerDuty.ABSENT);
      brokers.add(new Broker(broker.node(), broker.rack(), brokerDuty));
      open += brokerDuty == BrokerDuty.OPEN ? 1 : 0;
    }
    addUnknown(image, brokers);
    List<Partition> partitions = new ArrayList<>(image.partitionCount());
    for (TopicImage topic : image.topics()) {
      for (PartitionImage each : topic.partitions()) {
        List<NodeId> replicas = each.target().isEmpty() ? each.replicas() : each.target();
        Hold hold = hold(each, replicas, image, standings, movePinned);
        // An operator who placed the replicas also chose their number, which stays unless a broker
        // has left since.
        boolean byDefault = topic.copiesByDefault() && hold != Hold.PINNED;
        int copies = byDefault ? copiesByDefault(wanted(topic.internal(), defaultCopies), open) : 0;
        int wanted = Math.max(each.askedCopies(), copies);
        partitions.add(
            new Partition(
                topic.name(),
                each.id(),
                replicas,
                Math.max(replicas.size(), wanted),
                hold,
                partitionWeights.bytes(each.id()),
                partitionWeights.bytesPerSecond(each.id())));
      }
    }
    return new Layout(brokers, partitions);
  }

  /** Adds the founders that have not registered yet, as replicas may already be placed on them. */
  private static void addUnknown(ClusterImage image, List<Broker> brokers) {
    Set<NodeId> unknown = new TreeSet<>();
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        for (NodeId node : partition.members()) {
          if (image.broker(node).map(BrokerImage::controllerOnly).orElse(true)) {
            unknown.add(node);
          }
        }
      }
    }
    unknown.forEach(node -> brokers.add(new Broker(node, Optional.empty(), BrokerDuty.ABSENT)));
    brokers.sort(Comparator.comparing(Broker::node));
  }

  /**
   * The replication factor of a topic that was created without one. Internal topics have at least
   * three replicas, because groups and transactions depend on them.
   */
  public static int wanted(boolean internal, int defaultCopies) {
    return internal ? Math.max(INTERNAL_COPIES, defaultCopies) : defaultCopies;
  }

  /**
   * The replication factor while there are fewer brokers than wanted replicas: an odd number, since
   * with two replicas every write needs both, so they survive no failure that one would not.
   */
  static int copiesByDefault(int wanted, int brokers) {
    return brokers >= wanted ? wanted : Math.max(1, brokers - (brokers % 2 == 0 ? 1 : 0));
  }

  private static Hold hold(
      PartitionImage partition,
      List<NodeId> replicas,
      ClusterImage image,
      Map<NodeId, BrokerDuty> standings,
      boolean movePinned) {
    boolean led = partition.leader().filter(image::isLive).isPresent();
    boolean leaves = false;
    for (NodeId node : replicas) {
      BrokerDuty brokerDuty = standings.getOrDefault(node, BrokerDuty.ABSENT);
      if (brokerDuty == BrokerDuty.ABSENT) {
        return Hold.HELD;
      }
      leaves |= brokerDuty.isLeaving();
    }
    // A reassignment in progress is left alone, unless one of its brokers leaves, so that it cannot
    // complete.
    boolean changing = !partition.target().isEmpty() && !leaves;
    if (!led || changing || !partition.earlier().isEmpty()) {
      return Hold.HELD;
    }
    return partition.placedByHand() && !movePinned ? Hold.PINNED : Hold.FREE;
  }
}
