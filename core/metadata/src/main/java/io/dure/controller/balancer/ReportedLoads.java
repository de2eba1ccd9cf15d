package io.dure.controller.balancer;

import io.dure.balance.PartitionWeights;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.SortedTree;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEvent;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The sizes and traffic of partitions, as reported by their leaders. Immutable, so that plans can
 * read it off the event loop. Kept in memory only, because leaders report again to a new
 * controller. A report is accepted only from the current leader of a partition, so delayed or
 * duplicate reports are harmless, and the image bounds the number of entries.
 */
final class ReportedLoads implements PartitionWeights {
  /**
   * Planning requires reports for at least this many out of every ten partitions that a broker
   * leads.
   */
  private static final int MIN_REPORTED_TENTHS = 9;

  /** Refers to the image's instance of the ID, so that the report's instance is not retained. */
  private record Load(PartitionId partition, long bytes, long bytesPerSecond) {}

  static final ReportedLoads EMPTY =
      new ReportedLoads(
          SortedTree.empty(
              Comparator.comparing((PartitionId id) -> id.topic().value())
                  .thenComparingInt(PartitionId::index)));

  private final SortedTree<PartitionId, Load> loads;

  private ReportedLoads(SortedTree<PartitionId, Load> loads) {
    this.loads = loads;
  }

  ReportedLoads with(ControllerEvent.LoadsReported report, ClusterImage image) {
    SortedTree<PartitionId, Load> updated = loads;
    for (ControllerEvent.Load load : report.loads()) {
      Optional<PartitionId> led =
          image
              .partition(load.partition())
              .filter(partition -> partition.leader().filter(report.from()::equals).isPresent())
              .map(PartitionImage::id);
      if (led.isPresent()) {
        updated = updated.with(led.get(), new Load(led.get(), load.bytes(), load.bytesPerSecond()));
      }
    }
    return new ReportedLoads(updated);
  }

  ReportedLoads without(PartitionId partition) {
    return new ReportedLoads(loads.without(partition));
  }

  /** Returns the reported partitions that no longer exist. */
  List<PartitionId> erased(ClusterImage image) {
    return loads.values().stream()
        .map(Load::partition)
        .filter(id -> image.partition(id).isEmpty())
        .toList();
  }

  /** Returns whether every live leader has reported nearly all partitions that it leads. */
  boolean covers(ClusterImage image) {
    Map<NodeId, int[]> knownAndAll = new HashMap<>();
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        partition
            .leader()
            .filter(image::isLive)
            .ifPresent(leader -> {
              int[] counts = knownAndAll.computeIfAbsent(leader, _ -> new int[2]);
              counts[0] += loads.get(partition.id()).isPresent() ? 1 : 0;
              counts[1]++;
            });
      }
    }
    return knownAndAll.values().stream()
        .allMatch(counts -> counts[0] * 10L >= counts[1] * (long) MIN_REPORTED_TENTHS);
  }

  /** Returns the load of every registered broker. */
  Map<NodeId, CommandResult.BrokerLoad> brokerLoads(ClusterImage image) {
    Map<NodeId, CommandResult.BrokerLoad> sums = new HashMap<>();
    image.brokers().forEach(broker -> sums.put(broker.node(), new CommandResult.BrokerLoad(0, 0)));
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        long bytes = bytes(partition.id());
        partition.replicas().forEach(node -> add(sums, node, bytes, 0));
        partition
            .leader()
            .ifPresent(leader -> add(sums, leader, 0, bytesPerSecond(partition.id())));
      }
    }
    return sums;
  }

  private static void add(
      Map<NodeId, CommandResult.BrokerLoad> sums, NodeId node, long bytes, long bytesPerSecond) {
    sums.computeIfPresent(
        node,
        (_, sum) ->
            new CommandResult.BrokerLoad(
                sum.bytes() + bytes, sum.bytesPerSecond() + bytesPerSecond));
  }

  @Override
  public long bytes(PartitionId partition) {
    return loads.get(partition).map(Load::bytes).orElse(0L);
  }

  @Override
  public long bytesPerSecond(PartitionId partition) {
    return loads.get(partition).map(Load::bytesPerSecond).orElse(0L);
  }
}
