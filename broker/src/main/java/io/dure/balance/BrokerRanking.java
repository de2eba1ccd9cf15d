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

  private final List<Integer> brokers;
  private final IntToLongFunction load;
  private final IntToLongFunction tieBreak;
  private final Set<Pair> excluded = new HashSet<>();

  /**
   * @param tieBreak orders brokers with the same load; a larger value counts as more load
   */
  BrokerRanking(BrokerGroup group, IntToLongFunction load, IntToLongFunction tieBreak) {
    this.load = load;
    this.tieBreak = tieBreak;
    brokers = group.brokers();
  }

  /**
   * Returns the pair with the largest load difference that is not excluded, or null if no pair
   * differs by more than {@code gap}.
   */
  @Nullable Pair next(long gap) {
    if (excluded.isEmpty()) {
      int most = extreme(1);
      int least = extreme(-1);
      return most >= 0 && isApart(most, least, gap) ? new Pair(most, least) : null;
    }
    if (excluded.size() > MAX_EXCLUDED) {
      return null;
    }
    List<Integer> down = new ArrayList<>(brokers);
    down.sort((a, b) -> compare(b, a));
    for (int most : down) {
      for (int i = down.size() - 1; i >= 0 && isApart(most, down.get(i), gap); i--) {
        Pair pair = new Pair(most, down.get(i));
        if (!excluded.contains(pair)) {
          return pair;
        }
      }
    }
    return null;
  }

  void exclude(Pair pair) {
    excluded.add(pair);
  }

  private boolean isApart(int most, int least, long gap) {
    return load.applyAsLong(most) - load.applyAsLong(least) > gap;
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
