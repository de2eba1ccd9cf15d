package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.VotingSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * The result of an election with enough answers: the leader, and the voting set of the epoch. The
 * {@code order} of the methods puts the replicas first that should lead; it decides only among
 * replicas that may lead.
 */
record ElectionResult(NodeId leader, VotingSet votingSet) {
  /**
   * The result of an election that was not planned. After the death of a leader, the most advanced
   * replica leads. If the leader is live but has reported that it cannot lead, as others in {@code
   * stuck} did before, it may be the most advanced one only by records that no other replica has.
   * Then any other replica leads that certainly holds everything committed. While the replicas
   * change, that may be one of the old voting set only, which votes again then.
   */
  static ElectionResult unplanned(
      PartitionImage partition,
      FenceResponses responses,
      List<NodeId> stuck,
      UnaryOperator<List<NodeId>> order) {
    if (!stuck.isEmpty()) {
      Set<NodeId> candidates = new LinkedHashSet<>(order.apply(partition.replicas()));
      partition.earlier().forEach(set -> candidates.addAll(order.apply(set.replicas())));
      stuck.forEach(candidates::remove);
      stuck.stream().filter(partition.replicas()::contains).forEach(candidates::add);
      for (NodeId candidate : candidates) {
        if (responses.holdsAllCommitted(candidate)) {
          return new ElectionResult(candidate, newestSetOf(candidate, partition));
        }
      }
    }
    return furthest(partition, responses, order);
  }

  /**
   * The result of a planned election: the leader is the first replica of the {@code wanted} set
   * that certainly holds everything committed. If none does, the voting set stays as it was.
   *
   * @param candidates all replicas of that set, the one that should lead first
   */
  static ElectionResult planned(
      PartitionImage partition,
      FenceResponses responses,
      VotingSet wanted,
      List<NodeId> candidates,
      UnaryOperator<List<NodeId>> order) {
    for (NodeId candidate : candidates) {
      if (responses.holdsAllCommitted(candidate)) {
        return new ElectionResult(candidate, wanted);
      }
    }
    return furthest(partition, responses, order);
  }

  /**
   * Elects the most advanced replica. While the replicas change, that may be a replica of the old
   * voting set only; then the old set votes again.
   */
  private static ElectionResult furthest(
      PartitionImage partition, FenceResponses responses, UnaryOperator<List<NodeId>> order) {
    Set<NodeId> voters = new LinkedHashSet<>(partition.replicas());
    partition.earlier().forEach(set -> voters.addAll(set.replicas()));
    NodeId leader = responses.furthest(order.apply(List.copyOf(voters))).orElseThrow();
    return ledBy(leader, partition);
  }

  /** The result with this voter as the leader, and the newest voting set that contains it. */
  static ElectionResult ledBy(NodeId leader, PartitionImage partition) {
    return new ElectionResult(leader, newestSetOf(leader, partition));
  }

  private static VotingSet newestSetOf(NodeId replica, PartitionImage partition) {
    return partition.votingSets().reversed().stream()
        .filter(each -> each.contains(replica))
        .findFirst()
        .orElseThrow();
  }

  /** Whether the result is what was wanted, so that there is no need to wait for more answers. */
  boolean isAsWished(VotingSet wanted, NodeId wantedLeader) {
    return votingSet.equals(wanted) && leader.equals(wantedLeader);
  }

  /**
   * Whether an earlier voting set votes again, so that the change of replicas has to begin anew.
   */
  boolean isStepBack(PartitionImage partition) {
    return partition.target().isEmpty()
        && !votingSet.replicas().equals(partition.replicas())
        && partition.earlier().contains(votingSet);
  }
}
