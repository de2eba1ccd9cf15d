package io.dure.mirror.copy;

import io.dure.memory.Budget;
import io.dure.memory.MemoryBudget;
import io.dure.memory.MemoryBudgets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Limits the memory of fetched records, whatever the number of partitions. A fetch reserves its
 * maximum size before it is sent, and keeps its actual size until its records are committed.
 */
final class FetchMemory {
  private static final int MIN_FETCH_BYTES = 64 << 10;
  private static final int MAX_FETCH_BYTES = 4 << 20;

  private final MemoryBudget budget;
  private final Set<Runnable> waiting = new LinkedHashSet<>();

  private int fetchers;

  FetchMemory(MemoryBudgets budgets) {
    this.budget = budgets.of(Budget.MIRRORS);
  }

  void addFetchers(int count) {
    fetchers += count;
  }

  /** Returns a size that lets each fetcher fetch while its previous response is being committed. */
  int fetchBytes() {
    long perFetch = budget.limitBytes() / (2L * Math.max(1, fetchers));
    return Math.clamp(perFetch, MIN_FETCH_BYTES, MAX_FETCH_BYTES);
  }

  /** Reserves memory, or returns empty and runs {@code retry} once some has been released. */
  Optional<Reservation> reserve(int bytes, Runnable retry) {
    if (!budget.fitsOrIsEmpty(bytes)) {
      waiting.add(retry);
      return Optional.empty();
    }
    var reservation = new Reservation();
    reservation.resize(bytes);
    return Optional.of(reservation);
  }

  /** The memory of one response. It is freed when it has been released as often as it was held. */
  final class Reservation {
    private long bytes;
    private int holders = 1;

    /** Sets the size. A source exceeds the requested size if its first batch is larger. */
    void resize(long newBytes) {
      long change = newBytes - bytes;
      bytes = newBytes;

      budget.add(change);
      if (change < 0 && !waiting.isEmpty()) {
        List<Runnable> woken = List.copyOf(waiting);
        waiting.clear();
        woken.forEach(Runnable::run);
      }
    }

    Reservation hold() {
      holders++;
      return this;
    }

    void release() {
      if (--holders == 0) {
        resize(0);
      }
    }
  }
}
