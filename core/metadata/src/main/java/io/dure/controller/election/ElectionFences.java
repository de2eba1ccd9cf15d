package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.PartitionImage;

/**
 * Sends the fences of an election to the replicas that have not responded.
 *
 * <p>A planned election fences the current leader first, and the others only after its response.
 * Until then they accept its records, so it can commit and acknowledge all that it has appended.
 * The intended successor also receives the records in flight, without which it could not win while
 * clients write.
 */
record ElectionFences(ControllerContext context) {
  /** How long the others wait for a live leader, which ends its own wait after three seconds. */
  private static final long MAX_LEADER_WAIT_MS = 4_000;

  /** Fences the remaining replicas, if they have waited for the leader. */
  void fenceFollowers(PartitionElection partitionElection, PartitionImage partition) {
    if (partitionElection.awaitedLeader().isPresent()) {
      partitionElection.endLeaderWait(context.nowMs());
      partition.members().stream()
          .filter(node -> partition.leader().filter(node::equals).isEmpty())
          .forEach(node -> requestFence(partitionElection, node));
    }
  }

  /** Stops waiting for a leader that has failed, or does not respond. */
  void fenceFollowersIfDue(PartitionElection partitionElection, PartitionImage partition) {
    if (partitionElection.awaitedLeader().isPresent()
        && (!hasLiveLeader(partition)
            || context.nowMs() - partitionElection.waitStartMs() >= MAX_LEADER_WAIT_MS)) {
      fenceFollowers(partitionElection, partition);
    }
  }

  /** Returns whether the process that was appointed as the leader is still live. */
  boolean hasLiveLeader(PartitionImage partition) {
    return partition
        .leader()
        .flatMap(context.image()::broker)
        .filter(it -> it.live() && it.incarnation().equals(partition.leaderIncarnation()))
        .isPresent();
  }

  void requestMissingFences(PartitionElection partitionElection, PartitionImage partition) {
    partitionElection.onFencesRequested(context.nowMs());
    partition.members().forEach(node -> requestFence(partitionElection, node));
  }

  void requestFence(PartitionElection partitionElection, NodeId node) {
    if (partitionElection.awaitedLeader().orElse(node).equals(node)
        && context
            .image()
            .broker(node)
            .filter(broker -> broker.live() && !partitionElection.hasResponseFrom(broker, context))
            .isPresent()) {
      context.fence(
          node,
          new ControllerEffect.PartitionFence(
              partitionElection.partition(),
              partitionElection.epoch(),
              partitionElection.isPlanned()));
    }
  }
}
