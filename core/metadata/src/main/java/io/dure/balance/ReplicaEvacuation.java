package io.dure.balance;

import io.dure.metadata.DiskLimits.Mark;
import java.util.stream.IntStream;

/**
 * Moves replicas off leaving brokers, adds missing replicas, separates replicas that share a rack
 * unnecessarily, and gives each partition a replica in the rack that should lead it. Each replica
 * is assigned to the broker that currently has the fewest. A replica that fits on no disk waits.
 *
 * <p>A partition that grows toward the default replication factor keeps an odd number of replicas,
 * because a majority of two tolerates no failure.
 */
final class ReplicaEvacuation {
  private final LayoutDraft draft;

  ReplicaEvacuation(LayoutDraft draft) {
    this.draft = draft;
  }

  void run() {
    for (int p = 0; p < draft.partitions() && !draft.isFull(); p++) {
      if (draft.isMovable(p)) {
        leave(p);
      }
    }
    for (int p = 0; p < draft.partitions() && !draft.isFull(); p++) {
      if (draft.isMovable(p)) {
        grow(p);
      }
      if (draft.isFree(p)) {
        separate(p);
        enterLeaderRack(p);
      }
    }
  }

  private void leave(int p) {
    for (int from : draft.replicas(p)) {
      if (draft.duty(from).isLeaving()) {
        int to = best(p, from, Mark.REPAIR);
        if (to >= 0) {
          boolean isLost = draft.duty(from) == BrokerDuty.LOST;
          draft.replace(
              p,
              from,
              to,
              Reason.of(
                  isLost ? Reason.Code.LOST : Reason.Code.DECOMMISSIONED, draft.brokerId(from)));
        } else if (draft.duty(from) == BrokerDuty.DECOMMISSIONED
            && draft.replicas(p).length > 1
            && !hasSpareBroker(p)) {
          // A lost broker may return with its replica; a decommissioned one will not.
          draft.drop(
              p, from, Reason.of(Reason.Code.DECOMMISSIONED_WITHOUT_TARGET, draft.brokerId(from)));
        }
      }
    }
  }

  /**
   * Returns whether a broker could take a replica later, although it is full, drained or restarting
   * now.
   */
  private boolean hasSpareBroker(int p) {
    return IntStream.range(0, draft.brokers())
        .anyMatch(b -> !draft.duty(b).isLeaving() && !draft.isOn(p, b));
  }

  private void grow(int p) {
    int wanted = draft.partition(p).targetReplicationFactor();
    while (draft.replicas(p).length < wanted) {
      int to = best(p, -1, Mark.REPAIR);
      if (to < 0) {
        return;
      }
      draft.add(p, to, Reason.of(Reason.Code.COPIES_MISSING, draft.replicas(p).length, wanted));
    }
  }

  private void separate(int p) {
    for (int from : draft.replicas(p)) {
      if (draft.isOn(p, from) && draft.sharesRack(p, from, from)) {
        int to = best(p, from, Mark.BALANCE);
        if (to >= 0 && !draft.sharesRack(p, from, to)) {
          draft.replace(p, from, to, Reason.of(Reason.Code.RACK, draft.rackName(from)));
        }
      }
    }
  }

  /** Moves the replica with the worst leader rank if the partition has none with the best rank. */
  private void enterLeaderRack(int p) {
    int bestRank = draft.leaderRank(draft.leaderGroups().getFirst().brokers().getFirst());
    if (draft.bestLeaderRank(p, -1) > bestRank) {
      int from = draft.replicas(p)[0];
      for (int b : draft.replicas(p)) {
        from = draft.leaderRank(b) >= draft.leaderRank(from) ? b : from;
      }
      int to = best(p, from, Mark.BALANCE);
      if (to >= 0 && draft.leaderRank(to) == bestRank) {
        draft.replace(p, from, to, Reason.of(Reason.Code.LEADER_RACK, draft.rackName(to)));
      }
    }
  }

  /**
   * Returns the best broker for an additional replica, or for a replacement of {@code from}, or -1
   * if no broker qualifies.
   */
  private int best(int p, int from, Mark limit) {
    int topic = draft.topicOf(p);
    int best = -1;
    for (int b = 0; b < draft.brokers(); b++) {
      if (draft.isOpen(b)
          && !draft.isOn(p, b)
          && draft.hasRoom(p, from, b, limit)
          && (best < 0 || isBetter(p, topic, from, b, best))) {
        best = b;
      }
    }
    return best;
  }

  private boolean isBetter(int p, int topic, int from, int one, int other) {
    boolean shares = draft.sharesRack(p, from, one);
    if (shares != draft.sharesRack(p, from, other)) {
      return !shares;
    }
    int othersRank = draft.bestLeaderRank(p, from);
    int rankWithOne = Math.min(othersRank, draft.leaderRank(one));
    int rankWithOther = Math.min(othersRank, draft.leaderRank(other));
    if (rankWithOne != rankWithOther) {
      return rankWithOne < rankWithOther;
    }
    boolean isRoomy = draft.hasRoom(p, from, one, Mark.BALANCE);
    if (isRoomy != draft.hasRoom(p, from, other, Mark.BALANCE)) {
      return isRoomy;
    }
    if (draft.replicaCount(one) != draft.replicaCount(other)) {
      return draft.replicaCount(one) < draft.replicaCount(other);
    }
    int onOne = draft.topicReplicaCount(topic, one);
    int onOther = draft.topicReplicaCount(topic, other);
    return onOne != onOther ? onOne < onOther : draft.disk(one) < draft.disk(other);
  }
}
