package io.dure.admin;

import io.dure.admin.DeadLetter.Source;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Keeps a value for the last dead letter of each of the records that died last, up to a limit. */
public final class MostRecent<T> {
  private record Entry<T>(long timeMs, long sequence, Source source, T value) {}

  private final NavigableSet<Entry<T>> entries =
      new TreeSet<>(
          Comparator.<Entry<T>>comparingLong(Entry::timeMs).thenComparingLong(Entry::sequence));
  private final Map<Source, Entry<T>> bySource = new HashMap<>();
  private final int limit;
  private long sequence;
  private long omitted;

  public MostRecent(int limit) {
    this.limit = limit;
  }

  public void add(long timeMs, Source source, T value) {
    var entry = new Entry<>(timeMs, sequence++, source, value);
    Entry<T> earlier = bySource.put(source, entry);
    if (earlier != null) {
      entries.remove(earlier);
    }
    entries.add(entry);
    if (entries.size() > limit) {
      bySource.remove(entries.removeFirst().source());
      omitted++;
    }
  }

  /** Returns the number of values that exceeded the limit. */
  long omitted() {
    return omitted;
  }

  /** Returns the kept values, oldest first. */
  public List<T> values() {
    return entries.stream().map(Entry::value).toList();
  }
}
