package io.dure.controller.balancer;

import io.dure.balance.Move;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.model.BalanceOutlook;
import io.dure.model.BalanceOutlook.Rates;
import io.dure.model.DiskReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The disk and the traffic of each broker, now and after a plan. Reads all partitions, off the
 * event loop.
 */
final class BrokerOutlooks {
  private BrokerOutlooks() {}

  static Map<Integer, BalanceOutlook.Broker> of(
      PlanInput input, List<Move> moves, DiskForecast forecast) {
    ReportedLoads loads = input.loads().latest();
    Map<PartitionId, List<NodeId>> planned =
        moves.stream().collect(Collectors.toMap(Move::partition, Move::to));
    Map<NodeId, Rates> now = new HashMap<>();
    Map<NodeId, Rates> then = new HashMap<>();
    Map<NodeId, Long> added = new HashMap<>();
    for (TopicImage topic : input.image().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        PartitionId id = partition.id();
        List<NodeId> replicas =
            planned.getOrDefault(
                id, partition.target().isEmpty() ? partition.replicas() : partition.target());
        boolean changes = !replicas.equals(partition.replicas());
        partition
            .leader()
            .ifPresent(leader -> {
              now.merge(leader, loads.rates(id, partition.replicas().size()), Rates::plus);
              then.merge(
                  changes ? replicas.getFirst() : leader,
                  loads.rates(id, replicas.size()),
                  Rates::plus);
            });
        if (changes) {
          replicas.forEach(node -> added.merge(node, loads.bytes(id), Long::sum));
          for (NodeId node : partition.members()) {
            long lacking = partition.isLearner(node) ? loads.bytesToCopy(partition, node) : 0;
            added.merge(node, lacking - loads.bytes(id), Long::sum);
          }
        }
      }
    }
    boolean hasSizes = loads.covers(input.image());
    boolean hasRates = loads.coversFetches(input.image());
    Map<Integer, BalanceOutlook.Broker> brokers = new TreeMap<>();
    for (NodeId node : input.duties().keySet()) {
      Optional<DiskReport> disk = input.disks().report(node);
      brokers.put(
          node.value(),
          new BalanceOutlook.Broker(
              disk,
              disk.filter(_ -> hasSizes)
                  .map(it -> Math.max(0, it.usedBytes() + input.disks().onVolumeOf(node, added))),
              disk.flatMap(forecast::fullInMs),
              Optional.of(now.getOrDefault(node, Rates.NONE)).filter(_ -> hasRates),
              Optional.of(then.getOrDefault(node, Rates.NONE)).filter(_ -> hasRates)));
    }
    return brokers;
  }
}
