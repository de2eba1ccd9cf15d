package io.dure.controller.balancer;

import io.dure.balance.PartitionWeights;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.HashMap;
import java.util.Map;

/**
 * The sizes and traffic of partitions, as reported by their leaders. Kept in memory only, because
 * leaders report again to a new controller. A report is accepted only from the current leader of a
 * partition, so delayed or duplicate reports are harmless, and the image bounds the number of
 * entries.
 */
final class ReportedLoads implements PartitionWeights {
  /**
   * Planning requires reports for at least this many out of every ten partitions that a broker
   * leads.
   */
  private static final int MIN_REPORTED_TENTHS = 9;

  /**
   * Omits the report's partition ID, which would be retained in memory in addition to the image's
   * instance.
   */
  private record Load(long bytes, long bytesPerSecond) {}

  private final Map<PartitionId, Load> loads;

  ReportedLoads() {
    this(new HashMap<>());
  }

  private ReportedLoads(Map<PartitionId, Load> loads) {
    this.loads = loads;
  }

  void onLoadsReported(ControllerContext context, ControllerEvent.LoadsReported report) {
    for (ControllerEvent.Load load : report.loads()) {
      context
          .image()
          .partition(load.partition())
          .filter(partition -> partition.leader().filter(report.from()::equals).isPresent())
          .ifPresent(partition ->
              loads.put(partition.id(), new Load(load.bytes(), load.bytesPerSecond())));
    }
  }

  /** Returns a copy that is not affected by later reports. */
  ReportedLoads snapshot() {
    return new ReportedLoads(new HashMap<>(loads));
  }

  /**
   * Returns whether every live leader has reported nearly all partitions that it leads. Also
   * discards the loads of deleted partitions.
   */
  boolean pruneAndCheckCoverage(ControllerContext context) {
    loads.keySet().removeIf(id -> context.image().partition(id).isEmpty());
    Map<NodeId, int[]> knownAndAll = new HashMap<>();
    for (TopicImage topic : context.image().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        partition
            .leader()
            .filter(context.image()::isLive)
            .ifPresent(leader -> {
              int[] counts = knownAndAll.computeIfAbsent(leader, _ -> new int[2]);
              counts[0] += loads.containsKey(partition.id()) ? 1 : 0;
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
    Load load = loads.get(partition);
    return load == null ? 0 : load.bytes();
  }

  @Override
  public long bytesPerSecond(PartitionId partition) {
    Load load = loads.get(partition);
    return load == null ? 0 : load.bytesPerSecond();
  }
}
