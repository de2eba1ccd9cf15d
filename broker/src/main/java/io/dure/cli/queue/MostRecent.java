package io.dure.cli.queue;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Keeps a value for each of the most recent dead letters, up to a limit. */
final class MostRecent<T> {
  private record Entry<T>(long timeMs, long sequence, T value) {}

  private final Comparator<Entry<T>> oldestFirst =
      Comparator.<Entry<T>>comparingLong(Entry::timeMs).thenComparingLong(Entry::sequence);
  private final PriorityQueue<Entry<T>> entries = new PriorityQueue<>(oldestFirst);
  private final int limit;
  private long added;

  MostRecent(int limit) {
    this.limit = limit;
  }

  void add(long timeMs, T value) {
    entries.add(new Entry<>(timeMs, added++, value));
    if (entries.size() > limit) {
      entries.remove();
    }
  }

  /** Returns the number of values that were added, including those that were not kept. */
  long added() {
    return added;
  }

  /** Returns the kept values, oldest first. */
  List<T> values() {
    return entries.stream().sorted(oldestFirst).map(Entry::value).toList();
  }
}
