package io.dure.quorum;

import io.dure.base.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Learns the newest epoch from the other voters, after this voter's disk has lost its promises and
 * votes. This voter may have voted in an epoch, and acknowledged records in it, of which the first
 * leader that it hears from knows nothing. So it waits for answers of so many others that at least
 * one of them was in each majority that it was part of. Owned by its {@link Quorum}.
 *
 * <p>This is the recovery protocol of Viewstamped Replication Revisited (4.3), with epochs for
 * views.
 */
final class LostVoteRecovery {
  private final Set<NodeId> heard = new HashSet<>();
  private boolean over;
  private int newestEpoch = -1;

  /**
   * @param lost whether this voter has lost its votes
   */
  LostVoteRecovery(boolean lost) {
    over = !lost;
  }

  boolean areOver() {
    return over;
  }

  /** The newest epoch among the answers. */
  int newestEpoch() {
    return newestEpoch;
  }

  /** Counts an answer, and returns whether it was the last one needed. */
  boolean areOverWith(NodeId from, int epoch, NodeId self, List<NodeId> voters) {
    if (over) {
      return false;
    }
    heard.add(from);
    newestEpoch = Math.max(newestEpoch, epoch);
    long answered =
        voters.stream().filter(each -> !each.equals(self) && heard.contains(each)).count();
    int majority = voters.size() / 2 + 1;
    over = answered >= voters.size() - majority + 1;
    return over;
  }
}
