package io.dure.balance;

import java.util.Arrays;
import java.util.Comparator;

/** Reorders replicas so that the first has the best leader rank. No data is copied. */
final class LeaderRackMoves {
  private LeaderRackMoves() {}

  /** Returns whether anything was changed. */
  static boolean run(LayoutDraft draft) {
    boolean changed = false;
    for (int p = 0; p < draft.partitions() && !draft.isFull(); p++) {
      int rank = draft.leaderRank(draft.replicas(p)[0]);
      if (draft.bestLeaderRank(p, -1) < rank && draft.isFree(p)) {
        changed |= moveLeader(draft, p, rank);
      }
    }
    return changed;
  }

  private static boolean moveLeader(LayoutDraft draft, int p, int rank) {
    var best =
        Arrays.stream(draft.replicas(p))
            .filter(b -> draft.isOpen(b) && draft.leaderRank(b) < rank)
            .boxed()
            .min(
                Comparator.comparingInt(draft::leaderRank)
                    .thenComparingInt(b -> draft.topicLeaderCount(draft.topicOf(p), b))
                    .thenComparingInt(draft::leaderCount));
    best.ifPresent(b -> draft.lead(p, b, Reason.of(Reason.Code.LEADER_RACK, draft.rackName(b))));
    return best.isPresent();
  }
}
