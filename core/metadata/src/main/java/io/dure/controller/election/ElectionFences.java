package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.Work;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import java.util.Optional;

/** Sends the fences of an election to the replicas that have not responded. */
record ElectionFences(ControllerContext context, Appointments appointments) {
  /**
   * An intended leader in another rack is fenced only after the current leader has responded, so
   * that it still accepts the records in flight. Otherwise it would lack them in every election
   * while clients write.
   */
  void deferDistantSuccessor(PartitionElection partitionElection, PartitionImage partition) {
    context.backlog().spend(Work.ELECTION);
    ClusterImage image = context.image();
    NodeId successor =
        appointments
            .candidates(partitionElection, partition, VotingSetChanges.wanted(context, partition))
            .getFirst();
    if (partition
        .leader()
        .filter(leader -> !image.rack(leader).equals(image.rack(successor)))
        .isPresent()) {
      partitionElection.defer(successor);
    }
  }

  void fenceDeferred(PartitionElection partitionElection) {
    partitionElection
        .deferred()
        .ifPresent(node -> {
          partitionElection.endDeferral(context.nowMs());
          requestFence(partitionElection, node);
        });
  }

  void requestMissingFences(PartitionElection partitionElection, PartitionImage partition) {
    partitionElection.onFencesRequested(context.nowMs());
    partition.members().forEach(node -> requestFence(partitionElection, node));
  }

  void requestFence(PartitionElection partitionElection, NodeId node) {
    if (!partitionElection.deferred().equals(Optional.of(node))
        && context
            .image()
            .broker(node)
            .filter(broker -> broker.live() && !partitionElection.hasResponseFrom(broker, context))
            .isPresent()) {
      context.fence(
          node,
          new ControllerEffect.PartitionFence(
              partitionElection.partition(), partitionElection.epoch()));
    }
  }
}
