package io.dure.quorum;

import io.dure.base.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Obtains the newest epoch from the other voters after this voter's disk has lost its promises and
 * votes. This voter may have voted, and acknowledged records, in an epoch that is unknown to the
 * first leader that contacts it. It therefore waits for responses from enough other voters that at
 * least one of them was in every majority that this voter was part of. Owned by its {@link Quorum}.
 *
 * <p>This is the recovery protocol of Viewstamped Replication Revisited (4.3), with epochs instead
 * of views.
 */
final class LostVoteRecovery {
  private final Set<NodeId> responders = new HashSet<>();
  private boolean complete;
  private int newestEpoch = -1;

  /**
   * @param lost whether this voter has lost its votes
   */
  LostVoteRecovery(boolean lost) {
    complete = !lost;
  }

  boolean isComplete() {
    return complete;
  }

  /** Returns the newest epoch among the responses. */
  int newestEpoch() {
    return newestEpoch;
  }

  /** Counts a response, and returns whether it completed the recovery. */
  boolean recordResponse(NodeId from, int epoch, NodeId self, List<NodeId> voters) {
    if (complete) {
      return false;
    }
    responders.add(from);
    newestEpoch = Math.max(newestEpoch, epoch);
    long responded =
        voters.stream().filter(each -> !each.equals(self) && responders.contains(each)).count();
    int majority = voters.size() / 2 + 1;
    complete = responded >= voters.size() - majority + 1;
    return complete;
  }
}
