package io.dure.metadata;

import io.dure.base.Check;
import io.dure.base.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * The voters of one or more epochs of a partition. A record is committed when {@code commitQuorum}
 * of the {@link #voters} have stored it durably.
 *
 * @param replicas in preference order
 * @param soleVoter the one of two replicas that continues alone. The other is <em>suspended</em>:
 *     it stays assigned and replicates, but does not vote
 */
public record VotingSet(List<NodeId> replicas, int commitQuorum, Optional<NodeId> soleVoter) {
  public VotingSet {
    replicas = List.copyOf(replicas);
  }

  /** Creates a set in which all replicas vote. */
  public VotingSet(List<NodeId> replicas, int commitQuorum) {
    this(replicas, commitQuorum, Optional.empty());
  }

  /** Returns the set in which one of two replicas votes alone. */
  public static VotingSet alone(NodeId voter, List<NodeId> replicas) {
    Check.that(
        replicas.size() == 2 && replicas.contains(voter), "%s is not one of two replicas", voter);
    return new VotingSet(replicas, 1, Optional.of(voter));
  }

  public List<NodeId> voters() {
    return soleVoter.map(List::of).orElse(replicas);
  }

  /**
   * Returns the commit quorum of this many replicas: a majority, or {@code minInSync} if that is
   * larger, but never more than the number of replicas.
   */
  public static int quorumOf(int replicas, int minInSync) {
    return Math.min(replicas, Math.max(replicas / 2 + 1, minInSync));
  }

  /** Returns whether the node votes. */
  public boolean contains(NodeId node) {
    return voters().contains(node);
  }

  /** Returns the number of replicas that is guaranteed to intersect every commit quorum. */
  public int requiredResponses() {
    return voters().size() - commitQuorum + 1;
  }
}
