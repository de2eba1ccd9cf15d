package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.VotingSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * The result of an election with enough responses: the leader and the voting set of the epoch. The
 * {@code order} parameter of the methods sorts the preferred leaders first; it only chooses among
 * eligible replicas.
 */
record ElectionResult(NodeId leader, VotingSet votingSet) {
  /**
   * Returns the result of an unplanned election. After a leader failure, the most advanced replica
   * is elected. If the leader is live but has reported that it cannot lead, as the others in {@code
   * stuck} did earlier, it may be the most advanced only because of records that no other replica
   * has. In that case any other replica that is guaranteed to have all committed records is
   * elected. During a replica change, that replica may belong only to the old voting set, which is
   * then reinstated.
   */
  static ElectionResult unplanned(
      PartitionImage partition,
      FenceResponses responses,
      List<NodeId> stuck,
      UnaryOperator<List<NodeId>> order) {
    if (!stuck.isEmpty()) {
      Set<NodeId> candidates = new LinkedHashSet<>(order.apply(partition.voters()));
      partition.earlier().forEach(set -> candidates.addAll(order.apply(set.voters())));
      stuck.forEach(candidates::remove);
      stuck.stream().filter(partition.voters()::contains).forEach(candidates::add);
      for (NodeId candidate : candidates) {
        if (responses.hasAllCommitted(candidate)) {
          return new ElectionResult(candidate, newestSetOf(candidate, partition));
        }
      }
    }
    return mostAdvanced(partition, responses, order);
  }

  /**
   * Returns the result of a planned election: the leader is the first replica of the {@code wanted}
   * set that is guaranteed to have all committed records. If there is no such replica, the voting
   * set is unchanged.
   *
   * @param candidates all replicas of that set, the preferred leader first
   */
  static ElectionResult planned(
      PartitionImage partition,
      FenceResponses responses,
      VotingSet wanted,
      List<NodeId> candidates,
      UnaryOperator<List<NodeId>> order) {
    for (NodeId candidate : candidates) {
      if (responses.hasAllCommitted(candidate)) {
        return new ElectionResult(candidate, wanted);
      }
    }
    return mostAdvanced(partition, responses, order);
  }

  /**
   * Elects the most advanced replica. During a replica change, that replica may belong only to the
   * old voting set, which is then reinstated.
   */
  static ElectionResult mostAdvanced(
      PartitionImage partition, FenceResponses responses, UnaryOperator<List<NodeId>> order) {
    Set<NodeId> voters = new LinkedHashSet<>(partition.voters());
    partition.earlier().forEach(set -> voters.addAll(set.voters()));
    NodeId leader = responses.mostAdvanced(order.apply(List.copyOf(voters))).orElseThrow();
    return ledBy(leader, partition);
  }

  /**
   * Returns the result with this voter as the leader and the newest voting set that contains it.
   */
  static ElectionResult ledBy(NodeId leader, PartitionImage partition) {
    return new ElectionResult(leader, newestSetOf(leader, partition));
  }

  private static VotingSet newestSetOf(NodeId replica, PartitionImage partition) {
    return partition.votingSets().reversed().stream()
        .filter(each -> each.contains(replica))
        .findFirst()
        .orElseThrow();
  }

  /**
   * Returns whether this is the desired result, so that there is no need to wait for more
   * responses.
   */
  boolean isDesired(VotingSet wanted, NodeId wantedLeader) {
    return votingSet.equals(wanted) && leader.equals(wantedLeader);
  }

  /**
   * Returns whether an earlier voting set is reinstated, so that the replica change must be
   * restarted.
   */
  boolean isRollback(PartitionImage partition) {
    return partition.target().isEmpty()
        && !votingSet.replicas().equals(partition.replicas())
        && partition.earlier().contains(votingSet);
  }
}
