package io.dure.balance;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Balances the disk usage of a group of brokers if it is clearly out of proportion to their
 * capacities. A large replica is swapped with a small one so that replica counts do not change, or
 * is moved alone if its broker has one more replica than the other. Small differences are ignored,
 * because sizes change constantly and a move would cost more than it gains. Exchanges that copy a
 * lot of data for little gain are also skipped.
 *
 * <p>A new broker is filled with the smallest replicas that bring its disk usage within 10 % of its
 * proportion. A swap must reduce the imbalance by an eighth of the bytes that it copies, without
 * worsening counts or racks.
 */
final class DiskUsageBalancer {
  /** The maximum number of broker pairs to try. Each pair costs a pass over all their replicas. */
  private static final int MAX_PAIRS = 200;

  /** The maximum number of partners to try for one replica, starting with the best fitting size. */
  private static final int MAX_PARTNERS = 24;

  /** An exchange must gain at least the tolerated bytes divided by this number. */
  private static final int MIN_GAIN_DIVISOR = 8;

  /** An exchange must gain at least the bytes that it copies divided by this number. */
  private static final int COST_DIVISOR = 8;

  /** The partner of a replica that moves alone. */
  private static final int ALONE = -1;

  private final LayoutDraft draft;
  private final BrokerGroup group;
  private final double[] capacities;

  /**
   * The mean disk usage. Neither it nor {@link #toleranceBytes} is affected by the moves made here.
   */
  private final double mean;

  private final long toleranceBytes;
  private final Map<Integer, int[]> bySize = new HashMap<>();

  DiskUsageBalancer(LayoutDraft draft, BrokerGroup group) {
    this.group = group;
    this.draft = draft;
    mean = group.mean(draft::disk);
    toleranceBytes = draft.tolerance().disk().aboveMean(mean);
    capacities = draft.space().relativeCapacities(group);
  }

  /** Returns the bytes that would make a disk of the mean capacity as full as this broker's. */
  private long usage(int broker) {
    return (long) (draft.disk(broker) / capacities[broker]);
  }

  /**
   * An exchange of two replicas between two brokers.
   *
   * @param there the partition that moves to the emptier broker
   * @param back the partition that moves to the fuller broker, or {@link #ALONE}
   * @param gain the minimum number of bytes by which the difference between the brokers shrinks
   */
  private record Exchange(int there, int back, long gain) {}

  /** Returns whether anything was moved. */
  boolean run() {
    boolean moved = false;
    var brokerRanking = new BrokerRanking(group, this::usage, draft::replicaCount);
    for (int i = 0; i < MAX_PAIRS && !draft.isFull(); i++) {
      var pair = brokerRanking.next(toleranceBytes);
      if (pair == null || usage(pair.most()) <= mean + toleranceBytes) {
        return moved;
      }
      // If both are above the mean, the second broker would only have to pass on what it receives.
      Exchange best = usage(pair.least()) < mean ? best(pair.most(), pair.least()) : null;
      if (best == null) {
        brokerRanking.exclude(pair);
      } else {
        exchange(best, pair.most(), pair.least());
        moved = true;
      }
    }
    return moved;
  }

  private void exchange(Exchange exchange, int full, int empty) {
    Reason reason =
        Reason.of(
            Reason.Code.DISK_UNEVEN,
            draft.brokerId(full),
            draft.disk(full) >> 20,
            draft.brokerId(empty),
            draft.disk(empty) >> 20);
    bySize.remove(full);
    bySize.remove(empty);
    draft.replace(exchange.there, full, empty, reason);
    if (exchange.back != ALONE) {
      draft.replace(exchange.back, empty, full, reason);
    }
  }

  /** Returns the exchange with the largest gain found, or null if no exchange is worth its cost. */
  private @Nullable Exchange best(int full, int empty) {
    int[] there = bySize(full);
    int[] back = bySize(empty);
    // Shifting half of this makes both disks equally full.
    long gap =
        (long) (2 * (usage(full) - usage(empty)) / (1 / capacities[full] + 1 / capacities[empty]));
    boolean mayGoAlone = draft.replicaCount(full) > draft.replicaCount(empty);
    Exchange best = null;
    // An exchange gains at most the size of the replica.
    for (int i = there.length - 1; i >= 0 && bytes(there[i]) > minGain(best); i--) {
      int p = there[i];
      if (draft.isFree(p) && draft.fits(p, full, empty)) {
        if (mayGoAlone && isWorthwhile(p, ALONE, gap, best) && isAllowed(p, ALONE, full, empty)) {
          best = new Exchange(p, ALONE, gain(p, ALONE, gap));
        }
        best = bestFor(p, back, gap, full, empty, best);
      }
    }
    return best;
  }

  /**
   * Finds the best partner for partition {@code p}. Ideally their sizes differ by half the gap, so
   * the closest candidates are tried first.
   */
  private @Nullable Exchange bestFor(
      int p, int[] back, long gap, int full, int empty, @Nullable Exchange best) {
    int above = firstOf(back, bytes(p) - gap / 2);
    int below = above - 1;
    for (int tried = 0; tried < MAX_PARTNERS && (below >= 0 || above < back.length); tried++) {
      boolean up =
          below < 0
              || (above < back.length
                  && bytes(back[above]) + bytes(back[below]) <= 2 * bytes(p) - gap);
      int q = back[up ? above++ : below--];
      if (gain(p, q, gap) <= minGain(best)) {
        return best;
      }
      if (isWorthwhile(p, q, gap, best)
          && draft.isFree(q)
          && draft.fits(q, empty, full)
          && isAllowed(p, q, full, empty)) {
        return new Exchange(p, q, gain(p, q, gap));
      }
    }
    return best;
  }

  private long minGain(@Nullable Exchange best) {
    return best == null ? draft.tolerance().disk().amount() / MIN_GAIN_DIVISOR : best.gain;
  }

  private long gain(int p, int q, long gap) {
    long shifted = bytes(p) - (q == ALONE ? 0 : bytes(q));
    return Math.min(shifted, gap - shifted);
  }

  private boolean isWorthwhile(int p, int q, long gap, @Nullable Exchange best) {
    long copied = bytes(p) + (q == ALONE ? 0 : bytes(q));
    long gain = gain(p, q, gap);
    return gain > minGain(best) && gain >= copied / COST_DIVISOR;
  }

  private long bytes(int p) {
    return draft.partition(p).bytes();
  }

  private int[] bySize(int broker) {
    return bySize.computeIfAbsent(
        broker,
        b ->
            Arrays.stream(draft.hosted(b))
                .boxed()
                .sorted((p, q) -> Long.compare(bytes(p), bytes(q)))
                .mapToInt(Integer::intValue)
                .toArray());
  }

  /** Returns the index of the first partition with at least {@code wantedBytes}. */
  private int firstOf(int[] bySize, long wantedBytes) {
    int low = 0;
    int high = bySize.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (bytes(bySize[middle]) < wantedBytes) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * Returns whether the exchange keeps the replica counts of each topic at least as even as they
   * are.
   */
  private boolean isAllowed(int p, int q, int full, int empty) {
    int one = draft.topicOf(p);
    if (q == ALONE) {
      return draft.topicReplicaCount(one, full) > draft.topicReplicaCount(one, empty);
    }
    int other = draft.topicOf(q);
    return one == other
        || (draft.topicReplicaCount(one, full) > draft.topicReplicaCount(one, empty)
            && draft.topicReplicaCount(other, empty) > draft.topicReplicaCount(other, full));
  }
}
