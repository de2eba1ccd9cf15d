package io.dure.quorum;

import io.dure.base.NodeId;
import java.util.Set;

/** The state of a voter in an election. Once a leader is known, see the role of the replica. */
sealed interface CandidateState {
  /** Not a candidate: a leader is known, or the election timeout has not expired. */
  record Idle() implements CandidateState {}

  /** Checks whether the node would win {@code epoch}; no vote is persisted. */
  record PreVote(int epoch, Set<NodeId> granted) implements CandidateState {}

  /**
   * A candidate in the epoch in which it has voted for itself.
   *
   * @param requested whether its own vote is durable, so that it counts and vote requests have been
   *     sent
   */
  record Vote(boolean requested, Set<NodeId> granted) implements CandidateState {}
}
