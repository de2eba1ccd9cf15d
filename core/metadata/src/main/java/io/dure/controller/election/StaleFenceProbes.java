package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.Job;
import io.dure.controller.state.Work;
import io.dure.metadata.PartitionImage;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds replicas that were fenced for an election that a controller did not finish. In the image
 * their partition has a leader, but they reject it, and would do so until the next election.
 *
 * <p>A fence with the epoch in the image has no effect on a replica, and a replica that knows a
 * higher epoch responds with that epoch. A new controller probes every replica, and a replica is
 * probed again when its broker becomes live. A probe is retried until a response arrives.
 */
final class StaleFenceProbes {
  private final ControllerContext context;

  /**
   * For each node, the partitions with a pending probe and the time of the first request, in
   * milliseconds.
   */
  private final Map<NodeId, Map<PartitionId, Long>> waiting = new LinkedHashMap<>();

  private long requestedMs;

  StaleFenceProbes(ControllerContext context) {
    this.context = context;
    requestedMs = context.nowMs();
  }

  /** Probes the replicas on the live nodes among {@code nodes}. */
  void requestFences(PartitionImage partition, Collection<NodeId> nodes) {
    if (partition.epoch() < 0) {
      return;
    }
    for (NodeId node : nodes) {
      if (context.image().isLive(node)) {
        await(partition, List.of(node));
        context.fence(
            node, new ControllerEffect.PartitionFence(partition.id(), partition.epoch(), false));
      }
    }
  }

  /**
   * Records that an election is querying the replicas on the live nodes among {@code nodes}. If it
   * ends before some of them respond, they are probed afterward.
   */
  void await(PartitionImage partition, Collection<NodeId> nodes) {
    for (NodeId node : nodes) {
      if (context.image().isLive(node)) {
        context.backlog().spend(Work.LOOKUP);
        waiting
            .computeIfAbsent(node, _ -> new LinkedHashMap<>())
            .putIfAbsent(partition.id(), context.nowMs());
      }
    }
  }

  /**
   * Returns the time in milliseconds since which a probe of the node for this partition has been
   * pending; empty if no probe is pending.
   */
  Optional<Long> pendingSinceMs(NodeId node, PartitionId partition) {
    return Optional.ofNullable(waiting.getOrDefault(node, Map.of()).get(partition));
  }

  /** Ends the probe of a replica that has responded or no longer exists. */
  void end(NodeId node, PartitionId partition) {
    Map<PartitionId, Long> partitions = waiting.get(node);
    if (partitions != null && partitions.remove(partition) != null && partitions.isEmpty()) {
      waiting.remove(node);
    }
  }

  void forget(Collection<NodeId> nodes) {
    waiting.keySet().removeAll(nodes);
  }

  /**
   * Returns the job that resends pending probes to nodes that still have a replica. Partitions that
   * are {@code beingElected} are skipped, because the election queries their replicas, but their
   * probes remain pending: an election may end before all replicas have responded.
   */
  Job resend(Set<PartitionId> beingElected) {
    if (waiting.isEmpty()
        || context.nowMs() - requestedMs
            < context.responseTimeoutMs(context.settings().fenceResendMs())) {
      return Job.none();
    }
    return Job.nested(
            List.copyOf(waiting.keySet()),
            node ->
                Job.forEach(
                    List.copyOf(waiting.getOrDefault(node, Map.of()).keySet()),
                    id -> resend(node, id, beingElected)))
        .whenDone(() -> requestedMs = context.nowMs());
  }

  private void resend(NodeId node, PartitionId id, Set<PartitionId> beingElected) {
    context.backlog().spend(Work.LOOKUP);
    Optional<PartitionImage> partition =
        context.image().partition(id).filter(each -> each.hasMember(node));
    if (partition.isEmpty()) {
      end(node, id);
    } else if (!beingElected.contains(id)) {
      context.fence(node, new ControllerEffect.PartitionFence(id, partition.get().epoch(), false));
    }
  }
}
