package io.dure.quorum;

import io.dure.base.NodeId;
import java.util.Optional;

/**
 * This node's vote in its current epoch. It is not sent until it is durable. Owned by its {@link
 * Quorum}.
 */
final class OwnVote {
  private Optional<NodeId> granted;
  private Optional<NodeId> durable;
  private boolean responsePending;

  OwnVote(Optional<NodeId> restored) {
    this.granted = restored;
    this.durable = restored;
  }

  Optional<NodeId> candidate() {
    return granted;
  }

  Optional<NodeId> durable() {
    return durable;
  }

  /** Starts a newer epoch, with the given vote, if any. */
  void newEpoch(Optional<NodeId> vote) {
    granted = vote;
    durable = Optional.empty();
    responsePending = false;
  }

  void voteFor(NodeId candidate) {
    granted = Optional.of(candidate);
  }

  void markDurable(NodeId candidate) {
    durable = Optional.of(candidate);
  }

  /** Records a request from the candidate that has this vote; the request needs a response. */
  void onRequested() {
    responsePending = true;
  }

  /** Returns the candidate to respond to, if the vote is durable; once for each request. */
  Optional<NodeId> pollResponse() {
    if (!responsePending || durable.isEmpty()) {
      return Optional.empty();
    }
    responsePending = false;
    return durable;
  }
}
