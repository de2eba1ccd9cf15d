package io.dure.balance;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Balances disk usage where it is clearly uneven. A large replica changes places with a small one,
 * so that replica counts stay as they are, or moves alone if its broker has one more than the
 * other. Small differences are left alone, since sizes change all the time and a move costs more
 * than it gains. So are exchanges that copy much and gain little.
 */
final class DiskUsageBalancer {
  /** Limit of broker pairs that are tried, as each costs a pass over all their replicas. */
  private static final int MAX_PAIRS = 200;

  /** Limit of partners that are tried for one replica; those whose size fits best come first. */
  private static final int MAX_PARTNERS = 24;

  /** An exchange must gain at least the tolerated bytes divided by this number. */
  private static final int LEAST_GAIN = 8;

  /** An exchange must gain at least the bytes that it copies divided by this number. */
  private static final int WORTH = 8;

  /** Stands for the partner of a replica that moves alone. */
  private static final int ALONE = -1;

  private final LayoutDraft draft;

  /** This mean and {@link #slack} stay the same, whatever is moved here. */
  private final double mean;

  private final long slack;
  private final Map<Integer, int[]> bySize = new HashMap<>();

  DiskUsageBalancer(LayoutDraft draft) {
    this.draft = draft;
    mean = draft.meanDisk();
    slack = draft.slack().aboveMean(mean);
  }

  /**
   * An exchange of two replicas between two brokers.
   *
   * @param there the partition that moves to the emptier broker
   * @param back the partition that moves to the fuller one, or {@link #ALONE}
   * @param gain how many bytes the difference between the two shrinks by, at least
   */
  private record Exchange(int there, int back, long gain) {}

  /** Returns whether anything was moved. */
  boolean run() {
    boolean moved = false;
    var brokerRanking = new BrokerRanking(draft, draft::disk, draft::copies);
    for (int i = 0; i < MAX_PAIRS && !draft.isFull(); i++) {
      var pair = brokerRanking.next(slack);
      if (pair == null || draft.disk(pair.most()) <= mean + slack) {
        return moved;
      }
      // If both are fuller than the mean, the second one would have to give away again what it
      // gets.
      Exchange best = draft.disk(pair.least()) < mean ? best(pair.most(), pair.least()) : null;
      if (best == null) {
        brokerRanking.putAside(pair);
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
            draft.number(full),
            draft.disk(full) >> 20,
            draft.number(empty),
            draft.disk(empty) >> 20);
    bySize.remove(full);
    bySize.remove(empty);
    draft.replace(exchange.there, full, empty, reason);
    if (exchange.back != ALONE) {
      draft.replace(exchange.back, empty, full, reason);
    }
  }

  /** An exchange with the largest gain found; null if none is worth its cost. */
  private @Nullable Exchange best(int full, int empty) {
    int[] there = bySize(full);
    int[] back = bySize(empty);
    long gap = draft.disk(full) - draft.disk(empty);
    boolean mayGoAlone = draft.copies(full) > draft.copies(empty);
    Exchange best = null;
    // An exchange gains at most the size of the replica.
    for (int i = there.length - 1; i >= 0 && bytes(there[i]) > leastGain(best); i--) {
      int p = there[i];
      if (draft.isFree(p) && draft.fits(p, full, empty)) {
        if (mayGoAlone && isWorth(p, ALONE, gap, best) && isAllowed(p, ALONE, full, empty)) {
          best = new Exchange(p, ALONE, gain(p, ALONE, gap));
        }
        best = bestFor(p, back, gap, full, empty, best);
      }
    }
    return best;
  }

  /**
   * Finds the best partner for partition {@code p}. The sizes of the two should differ by half the
   * gap, so those closest to that come first.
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
      if (gain(p, q, gap) <= leastGain(best)) {
        return best;
      }
      if (isWorth(p, q, gap, best)
          && draft.isFree(q)
          && draft.fits(q, empty, full)
          && isAllowed(p, q, full, empty)) {
        return new Exchange(p, q, gain(p, q, gap));
      }
    }
    return best;
  }

  private long leastGain(@Nullable Exchange best) {
    return best == null ? draft.slack().bytes() / LEAST_GAIN : best.gain;
  }

  private long gain(int p, int q, long gap) {
    long shifted = bytes(p) - (q == ALONE ? 0 : bytes(q));
    return Math.min(shifted, gap - shifted);
  }

  private boolean isWorth(int p, int q, long gap, @Nullable Exchange best) {
    long copied = bytes(p) + (q == ALONE ? 0 : bytes(q));
    long gain = gain(p, q, gap);
    return gain > leastGain(best) && gain >= copied / WORTH;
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

  /** Index of the first partition with at least {@code wantedBytes}. */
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

  /** Whether the replica counts of each topic stay as even as they are. */
  private boolean isAllowed(int p, int q, int full, int empty) {
    int one = draft.topicOf(p);
    if (q == ALONE) {
      return draft.topicCopies(one, full) > draft.topicCopies(one, empty);
    }
    int other = draft.topicOf(q);
    return one == other
        || (draft.topicCopies(one, full) > draft.topicCopies(one, empty)
            && draft.topicCopies(other, empty) > draft.topicCopies(other, full));
  }
}
