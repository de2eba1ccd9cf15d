package io.dure.quorum;

import io.dure.base.NodeId;
import java.util.Optional;

/**
 * This node's vote in its present epoch. It is not sent before it is durable. Owned by its {@link
 * Quorum}.
 */
final class OwnVote {
  private Optional<NodeId> given;
  private Optional<NodeId> durable;
  private boolean unanswered;

  OwnVote(Optional<NodeId> restored) {
    this.given = restored;
    this.durable = restored;
  }

  Optional<NodeId> candidate() {
    return given;
  }

  Optional<NodeId> durable() {
    return durable;
  }

  /** A newer epoch begins, with this vote or with none yet. */
  void newEpoch(Optional<NodeId> vote) {
    given = vote;
    durable = Optional.empty();
    unanswered = false;
  }

  void voteFor(NodeId candidate) {
    given = Optional.of(candidate);
  }

  void isDurable(NodeId candidate) {
    durable = Optional.of(candidate);
  }

  /** The candidate that has this vote asked for it, and must be answered. */
  void onRequested() {
    unanswered = true;
  }

  /** The candidate to answer, if the vote is durable; once for each request. */
  Optional<NodeId> pollResponse() {
    if (!unanswered || durable.isEmpty()) {
      return Optional.empty();
    }
    unanswered = false;
    return durable;
  }
}
