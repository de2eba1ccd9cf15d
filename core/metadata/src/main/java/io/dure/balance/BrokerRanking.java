package io.dure.balance;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds pairs of a heavily and a lightly loaded broker as candidates for a move. Pairs that allow
 * no move are excluded.
 */
final class BrokerRanking {
  /** The ranking stops returning pairs once more than this many have been excluded. */
  private static final int MAX_EXCLUDED = 2_000;

  record Pair(int most, int least) {}

  /** A quick test that skips pairs without counting them as excluded. */
  interface Filter {
    boolean mayMove(int most, int least);
  }

  private final List<Integer> brokers;
  private final IntToLongFunction load;
  private final IntToLongFunction tieBreak;
  private final Filter filter;
  private final Set<Pair> excluded = new HashSet<>();

  BrokerRanking(BrokerGroup group, IntToLongFunction load, IntToLongFunction tieBreak) {
    this(group, load, tieBreak, (_, _) -> true);
  }

  /**
   * @param tieBreak orders brokers with the same load; a larger value counts as more load
   */
  BrokerRanking(
      BrokerGroup group, IntToLongFunction load, IntToLongFunction tieBreak, Filter filter) {
    this.filter = filter;
    this.load = load;
    this.tieBreak = tieBreak;
    brokers = group.brokers();
  }

  /**
   * Returns the pair with the largest load difference that is not excluded, or null if no pair
   * differs by more than {@code gap}.
   */
  @Nullable Pair next(long gap) {
    if (excluded.size() > MAX_EXCLUDED) {
      return null;
    }
    int most = extreme(1);
    int least = extreme(-1);
    if (most < 0 || load.applyAsLong(most) - load.applyAsLong(least) <= gap) {
      return null;
    }
    return excluded.isEmpty() && filter.mayMove(most, least) ? new Pair(most, least) : search(gap);
  }

  private @Nullable Pair search(long gap) {
    List<Integer> down = new ArrayList<>(brokers);
    down.sort((a, b) -> compare(b, a));
    long[] loads = down.stream().mapToLong(load::applyAsLong).toArray();
    for (int most = 0; most < loads.length; most++) {
      for (int least = loads.length - 1; loads[most] - loads[least] > gap; least--) {
        Pair pair = new Pair(down.get(most), down.get(least));
        if (filter.mayMove(pair.most, pair.least) && !excluded.contains(pair)) {
          return pair;
        }
      }
    }
    return null;
  }

  void exclude(Pair pair) {
    excluded.add(pair);
  }

  private int extreme(int sign) {
    int best = -1;
    for (int b : brokers) {
      if (best < 0 || sign * compare(b, best) > 0) {
        best = b;
      }
    }
    return best;
  }

  private int compare(int a, int b) {
    int byLoad = Long.compare(load.applyAsLong(a), load.applyAsLong(b));
    return byLoad != 0 ? byLoad : Long.compare(tieBreak.applyAsLong(a), tieBreak.applyAsLong(b));
  }
}
