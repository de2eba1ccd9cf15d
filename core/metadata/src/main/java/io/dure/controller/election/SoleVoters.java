package io.dure.controller.election;

import io.dure.base.Assurance;
import io.dure.base.NodeId;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.Work;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicSettings;
import io.dure.metadata.VotingSet;
import java.util.List;

/**
 * Decides when one of two replicas votes alone. While both vote, each has every committed record,
 * so either can continue without the other. The metadata quorum is the third vote: it commits only
 * one of those two appointments.
 *
 * <p>These decisions affect only availability. As for every change of the voting set, {@link
 * FenceResponses} determines which replica may lead.
 *
 * <p>The leader keeps its writes while the other replica is being suspended, so clients receive no
 * error. A suspended replica is shown in the ISR only when the epoch that restores its vote is
 * known to be open, because until then an election still needs the sole voter. A sole voter rejects
 * writes as soon as its topic no longer allows it. An election then restores the other replica's
 * vote, even if that is offline.
 *
 * <p>The other replica is suspended when its broker is fenced, when it responds as incomplete, or
 * when its leader is stuck. It stays in the list of replicas, so the balancer and Kafka's tools see
 * no reassignment. It catches up without a throttle.
 */
record SoleVoters(ControllerContext context) {
  /** Returns whether the topic of a partition lets one replica of this set continue alone. */
  boolean isAllowed(PartitionImage partition, VotingSet set) {
    if (set.replicas().size() != 2) {
      return false;
    }
    context.backlog().spend(Work.LOOKUP);
    ClusterImage image = context.image();
    return image
        .topic(partition.id().topic())
        .filter(topic ->
            TopicSettings.effective(
                    topic, image, context.self(), context.settings().staticDefaults())
                .allowsSoleVoter(2))
        .isPresent();
  }

  /**
   * Returns a set of the partition's replicas, less one of two that is offline or has not caught up
   * since.
   */
  VotingSet withoutAbsent(PartitionImage partition, VotingSet set) {
    if (set.replicas().size() != 2) {
      return set;
    }
    context.backlog().spend(Work.LOOKUP);
    List<NodeId> present = set.replicas().stream().filter(it -> isPresent(partition, it)).toList();
    return present.size() == 1 && isAllowed(partition, set)
        ? VotingSet.alone(present.getFirst(), set.replicas())
        : set;
  }

  private boolean isPresent(PartitionImage partition, NodeId node) {
    boolean isLive = context.image().isLive(node);
    return partition
        .soleVoter()
        .map(sole -> sole.equals(node) || (isLive && partition.reportedInSync().contains(node)))
        .orElse(isLive);
  }

  /**
   * Returns the set to appoint. The winner votes alone if the other replica is offline or has lost
   * its log, or if the two could not commit together.
   */
  VotingSet after(PartitionElection election, PartitionImage partition, ElectionResult result) {
    VotingSet set = result.votingSet();
    if (!isAllowed(partition, set)) {
      return set;
    }
    NodeId other = set.replicas().get(1 - set.replicas().indexOf(result.leader()));
    boolean hasFailed =
        !context.image().isLive(other)
            || election.assurances(context, partition).get(other) == Assurance.INCOMPLETE
            || !election.stuck().isEmpty();
    return hasFailed ? VotingSet.alone(result.leader(), set.replicas()) : set;
  }
}
