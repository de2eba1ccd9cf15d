package io.dure.metadata;

import io.dure.base.NodeId;
import java.util.List;

/**
 * The voters of some epochs of a partition: a record is committed when {@code commitQuorum} of
 * {@code replicas} hold it durably.
 *
 * @param replicas in preference order
 */
public record VotingSet(List<NodeId> replicas, int commitQuorum) {
  public VotingSet {
    replicas = List.copyOf(replicas);
  }

  public boolean contains(NodeId node) {
    return replicas.contains(node);
  }

  /** So many replicas include at least one of every commit quorum. */
  public int answersNeeded() {
    return replicas.size() - commitQuorum + 1;
  }
}
