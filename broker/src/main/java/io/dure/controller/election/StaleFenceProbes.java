package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.PartitionImage;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds replicas that were fenced for an election which its controller did not finish. In the image
 * their partition has a leader, but they refuse it, and would do so until the next election.
 *
 * <p>A fence of the epoch that the image contains changes nothing at a replica, and a replica that
 * knows a higher epoch answers with that. A new controller asks every replica, and a replica is
 * asked again when its broker becomes live. The question is repeated until it is answered.
 */
final class StaleFenceProbes {
  private final ControllerContext context;

  /**
   * Per node the partitions it has not answered for, with the time of the first question, in ms.
   */
  private final Map<NodeId, Map<PartitionId, Long>> waiting = new LinkedHashMap<>();

  private long askedMs;

  StaleFenceProbes(ControllerContext context) {
    this.context = context;
    askedMs = context.nowMs();
  }

  /** Asks the replicas on those of {@code nodes} that are live. */
  void requestFences(PartitionImage partition, Collection<NodeId> nodes) {
    if (partition.epoch() < 0) {
      return;
    }
    for (NodeId node : nodes) {
      if (context.image().isLive(node)) {
        await(partition, List.of(node));
        context.fence(node, new ControllerEffect.FenceOf(partition.id(), partition.epoch()));
      }
    }
  }

  /**
   * An election asks the replicas on those of {@code nodes} that are live. Should it end without
   * the answers of some, these are asked afterwards.
   */
  void await(PartitionImage partition, Collection<NodeId> nodes) {
    for (NodeId node : nodes) {
      if (context.image().isLive(node)) {
        waiting
            .computeIfAbsent(node, _ -> new LinkedHashMap<>())
            .putIfAbsent(partition.id(), context.nowMs());
      }
    }
  }

  /**
   * Since when the node has not answered for this partition, in ms; empty: no answer is awaited.
   */
  Optional<Long> unansweredSinceMs(NodeId node, PartitionId partition) {
    return Optional.ofNullable(waiting.getOrDefault(node, Map.of()).get(partition));
  }

  void onFenceResponse(NodeId node, PartitionId partition) {
    Map<PartitionId, Long> partitions = waiting.get(node);
    if (partitions != null && partitions.remove(partition) != null && partitions.isEmpty()) {
      waiting.remove(node);
    }
  }

  void forget(Collection<NodeId> nodes) {
    waiting.keySet().removeAll(nodes);
  }

  /**
   * Repeats unanswered questions to nodes that still have a replica. Partitions that are {@code
   * beingElected} are left out, as the election asks their replicas, but their questions stay open:
   * an election may end before all have answered.
   */
  void tick(Set<PartitionId> beingElected) {
    if (waiting.isEmpty() || context.nowMs() - askedMs < context.settings().fenceResendMs()) {
      return;
    }
    askedMs = context.nowMs();
    waiting.forEach((node, partitions) ->
        partitions
            .keySet()
            .removeIf(id -> {
              Optional<PartitionImage> partition =
                  context.image().partition(id).filter(each -> each.hasMember(node));
              if (partition.isPresent() && !beingElected.contains(id)) {
                context.fence(node, new ControllerEffect.FenceOf(id, partition.get().epoch()));
              }
              return partition.isEmpty();
            }));
    waiting.values().removeIf(Map::isEmpty);
  }
}
