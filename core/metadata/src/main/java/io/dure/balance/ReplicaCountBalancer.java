package io.dure.balance;

import io.dure.metadata.DiskLimits.Mark;

/**
 * Balances replica counts so that brokers differ by at most one replica, in total and, where both
 * are possible, per topic. Where racks prevent this, the counts are even within each rack. A broker
 * without room keeps fewer.
 *
 * <p>Every step either reduces the sum of squares of the brokers' total counts, or leaves it
 * unchanged and reduces that of one topic. The algorithm therefore terminates, and its result is
 * stable.
 *
 * <p>If balancing one topic would unbalance the totals, a replica of another topic moves in the
 * opposite direction. A plan without moves takes time linear in the number of replicas.
 */
final class ReplicaCountBalancer {
  private static final int ANY_GAP = Integer.MIN_VALUE;

  private final LayoutDraft draft;
  private final BrokerGroup open;
  private final CandidateIndex candidates;
  private final double[] capacities;
  private boolean moved;

  ReplicaCountBalancer(LayoutDraft draft) {
    this.draft = draft;
    open = draft.openBrokers();
    capacities = draft.space().relativeCapacities(open);
    candidates = CandidateIndex.ofAll(draft);
  }

  /** Returns whether anything was moved. */
  boolean run() {
    moved = false;
    topics();
    overall();
    return moved;
  }

  // ---- per topic ----

  private void topics() {
    int[] counts = new int[draft.brokers()];
    for (int topic = 0; topic < draft.topics() && !draft.isFull(); topic++) {
      if (isUneven(draft.topicStart(topic), draft.topicStart(topic + 1), counts)) {
        topic(topic);
      }
    }
  }

  /**
   * Returns whether the replica counts of a topic differ by more than one between brokers. All
   * {@code counts} are 0 before and after the call.
   */
  private boolean isUneven(int first, int end, int[] counts) {
    int most = 0;
    int brokers = 0;
    for (int p = first; p < end; p++) {
      for (int b : draft.replicas(p)) {
        if (draft.isOpen(b)) {
          brokers += counts[b] == 0 ? 1 : 0;
          most = Math.max(most, ++counts[b]);
        }
      }
    }
    int least = brokers < draft.openCount() ? 0 : most;
    for (int p = first; p < end; p++) {
      for (int b : draft.replicas(p)) {
        if (counts[b] > 0) {
          least = Math.min(least, counts[b]);
          counts[b] = 0;
        }
      }
    }
    return most - least > 1;
  }

  private void topic(int topic) {
    var offered = CandidateIndex.ofTopic(draft, topic);
    var brokerRanking =
        new BrokerRanking(
            open,
            b -> draft.topicReplicaCount(topic, b),
            draft::replicaCount,
            (from, to) ->
                hasRoom(from, to)
                    && !offered.of(from, to).isEmpty()
                    && (draft.replicaCount(from) > draft.replicaCount(to)
                        || hasCandidates(to, from)));
    for (var pair = brokerRanking.next(1);
        pair != null && !draft.isFull();
        pair = brokerRanking.next(1)) {
      int from = pair.most();
      int to = pair.least();
      int p = offered.of(from, to).take(to, wantedBytes(to), 2, -1);
      if (p < 0
          || !(draft.replicaCount(from) > draft.replicaCount(to) || exchange(to, from, topic))) {
        offered.invalidate(from); // a candidate taken for this pair may fit another pair
        brokerRanking.exclude(pair);
        continue;
      }
      Reason reason =
          Reason.of(
              Reason.Code.TOPIC_UNEVEN,
              draft.partition(p).topic(),
              draft.brokerId(from),
              draft.topicReplicaCount(topic, from),
              draft.brokerId(to),
              draft.topicReplicaCount(topic, to));
      move(p, from, to, reason);
      offered.invalidate(to);
    }
  }

  /**
   * Moves a replica of another topic in the opposite direction, so that the total counts stay even.
   */
  private boolean exchange(int from, int to, int topic) {
    int p = candidates.of(from, to).take(to, wantedBytes(to), 1, topic);
    if (p < 0) {
      return false;
    }
    move(p, from, to, Reason.of(Reason.Code.TOPIC_EXCHANGE, draft.brokerId(to)));
    return true;
  }

  // ---- in total ----

  private void overall() {
    var brokerRanking =
        new BrokerRanking(open, draft::replicaCount, draft::disk, this::hasCandidates);
    for (var pair = brokerRanking.next(1);
        pair != null && !draft.isFull();
        pair = brokerRanking.next(1)) {
      int from = pair.most();
      int to = pair.least();
      int p = -1;
      // A broker that lacks replicas because of its disk must not get all partitions of a new
      // topic.
      boolean isCrowded = draft.space().room(from, to, Mark.CROWDED) < 0;
      for (int gap : isCrowded ? new int[] {1} : new int[] {1, 0, ANY_GAP}) {
        p = p >= 0 ? p : candidates.of(from, to).take(to, wantedBytes(to), gap, -1);
      }
      if (p < 0) {
        brokerRanking.exclude(pair);
        continue;
      }
      move(
          p,
          from,
          to,
          Reason.of(
              Reason.Code.COPIES_UNEVEN,
              draft.brokerId(from),
              draft.replicaCount(from),
              draft.brokerId(to),
              draft.replicaCount(to)));
    }
  }

  private void move(int p, int from, int to, Reason reason) {
    draft.replace(p, from, to, reason);
    candidates.invalidate(to);
    moved = true;
  }

  private boolean hasCandidates(int from, int to) {
    return hasRoom(from, to) && !candidates.of(from, to).isEmpty();
  }

  private boolean hasRoom(int from, int to) {
    return draft.space().room(from, to, Mark.BALANCE) >= 0;
  }

  /**
   * Returns the desired size of each additional replica for this broker, which is as small as
   * possible without making disk usage uneven.
   */
  private long wantedBytes(int broker) {
    long copies = 0;
    for (int b = 0; b < draft.brokers(); b++) {
      copies += draft.isOpen(b) ? draft.replicaCount(b) : 0;
    }
    double mean = open.mean(draft::disk) * capacities[broker];
    long missing = Math.max(1, copies / draft.openCount() - draft.replicaCount(broker));
    long wanted = (long) mean - draft.tolerance().aim().disk().aboveMean(mean);
    return Math.max(0, wanted - draft.disk(broker)) / missing;
  }
}
