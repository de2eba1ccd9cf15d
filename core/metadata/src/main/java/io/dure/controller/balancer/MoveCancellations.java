package io.dure.controller.balancer;

import io.dure.balance.BrokerDuty;
import io.dure.base.NodeId;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.DiskLimits;
import io.dure.metadata.DiskLimits.Mark;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Ends the reassignments that cannot complete, which frees their disk space and their places among
 * the concurrent moves.
 *
 * <p>A reassignment in progress is changed only if its target includes a decommissioned broker, or
 * lacks space. An automatic move whose target has a lost broker is also redirected or canceled.
 */
final class MoveCancellations {
  private record Cause(String reason, NodeId target) {}

  private MoveCancellations() {}

  /** Returns the first reassignments that cannot complete. Runs off the event loop. */
  static List<PartitionImage> find(PlanInput input, List<PartitionImage> reassigned) {
    return reassigned.stream()
        .filter(it -> cause(it, input).isPresent())
        .limit(MoveQueue.MAX_PER_STEP)
        .toList();
  }

  /** Cancels those of the found reassignments that still have a cause. */
  static void cancel(ControllerContext context, List<PartitionImage> found, PlanInput now) {
    Map<String, List<String>> entries = new TreeMap<>();
    for (PartitionImage partition :
        found.stream().flatMap(it -> now.image().partition(it.id()).stream()).toList()) {
      cause(partition, now)
          .ifPresent(cause -> {
            context.enqueue(new MetadataRecord.TargetSet(partition.id(), List.of()));
            entries
                .computeIfAbsent(cause.reason, _ -> new ArrayList<>())
                .add(
                    "canceled the move of %s-%d to broker %d"
                        .formatted(
                            now.image().topic(partition.id().topic()).orElseThrow().name(),
                            partition.id().index(),
                            cause.target.value()));
          });
    }
    if (!entries.isEmpty()) {
      context.flush();
      entries.forEach((reason, lines) -> context.emit(new ControllerEffect.Audit(reason, lines)));
    }
  }

  private static Optional<Cause> cause(PartitionImage partition, PlanInput input) {
    return learnerWithoutSpace(partition, input.disks())
        .map(node -> new Cause("a disk is nearly full", node))
        .or(() -> lostTarget(partition, input).map(node -> new Cause("a broker is lost", node)));
  }

  private static Optional<NodeId> learnerWithoutSpace(PartitionImage partition, DiskLimits disks) {
    // A move within one file system frees as much as it takes.
    return partition.learners().stream()
        .filter(node -> disks.isAbove(node, Mark.OVERFULL))
        .filter(node ->
            disks.isAbove(node, Mark.CRITICAL)
                || (!partition.manuallyAssigned()
                    && Collections.disjoint(disks.sharers(node), partition.removing())))
        .findFirst();
  }

  /**
   * A reassignment completes only when its whole target is in sync. A repair that waits for a lost
   * voter keeps its copy nevertheless, because the next plan would start it again.
   */
  private static Optional<NodeId> lostTarget(PartitionImage partition, PlanInput input) {
    if (partition.manuallyAssigned()
        || !input.settings().enabled()
        || !partition.earlier().isEmpty()) {
      return Optional.empty();
    }
    boolean isRepair =
        partition.target().size() > partition.replicas().size()
            || partition.removing().stream()
                .anyMatch(node -> input.duties().getOrDefault(node, BrokerDuty.ABSENT).isLeaving());
    return (isRepair ? partition.learners() : partition.target())
        .stream().filter(node -> input.duties().get(node) == BrokerDuty.LOST).findFirst();
  }
}
