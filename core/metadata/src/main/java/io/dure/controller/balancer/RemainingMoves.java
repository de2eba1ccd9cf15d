package io.dure.controller.balancer;

import io.dure.balance.Move;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.BalanceKeys;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What the reassignments in progress and a complete plan have yet to do.
 *
 * @param bytes empty if the size of a partition that has to be copied is not reported
 * @param pausedLeaders the brokers that have to send a copy, but whose rate for copies is zero
 */
record RemainingMoves(int partitions, Optional<Long> bytes, List<Integer> pausedLeaders) {
  /** Reads all partitions, so it must not run on the event loop. */
  static RemainingMoves of(PlanInput input, List<Move> plan) {
    ReportedLoads loads = input.loads().latest();
    Map<PartitionId, List<NodeId>> planned =
        plan.stream().collect(Collectors.toMap(Move::partition, Move::to));
    Set<NodeId> senders = new TreeSet<>();
    int partitions = 0;
    long bytes = 0;
    boolean isKnown = true;
    for (TopicImage topic : input.image().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        List<NodeId> target = planned.getOrDefault(partition.id(), partition.target());
        partitions += !target.isEmpty() || partition.isChanging() ? 1 : 0;
        for (NodeId node : target) {
          if (!partition.replicas().contains(node) && !partition.inSync().contains(node)) {
            bytes += loads.bytesToCopy(partition, node);
            partition.leader().ifPresent(senders::add);
            isKnown &= loads.has(partition.id());
          }
        }
      }
    }
    List<Integer> paused =
        senders.stream()
            .filter(it ->
                input.image().configs().effective(it, BalanceKeys.COPY_RATE, Long.MAX_VALUE) == 0)
            .map(NodeId::value)
            .toList();
    return new RemainingMoves(partitions, isKnown ? Optional.of(bytes) : Optional.empty(), paused);
  }
}
