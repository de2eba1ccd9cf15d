package io.dure.metadata.backup;

import java.util.ArrayList;
import java.util.List;

/**
 * An entry in the sparse index of a span's timestamps. It begins where the previous one ends, and
 * the first one begins with its span. Each has its own maximum, so timestamps may be in any order.
 *
 * @param end exclusive
 * @param maxTimestampMs not below the timestamp of any record in the section
 * @param chunks an estimate of the number of its chunks, which only keeps the sections even
 */
public record TimeSection(long end, long maxTimestampMs, long chunks) {
  private static final int MIN_SECTIONS = 4;
  private static final int MAX_SECTIONS = 128;

  /** One page of a listing. Up to {@link #MAX_SECTIONS}, a section grows to at most twice this. */
  private static final int AVERAGE_CHUNKS = 1_000;

  /** Returns the index of adjacent offsets, in which the smallest neighbors are united. */
  static List<TimeSection> join(List<TimeSection> earlier, List<TimeSection> later) {
    List<TimeSection> all = new ArrayList<>(earlier);
    all.addAll(later);
    if (!earlier.isEmpty()
        && !later.isEmpty()
        && earlier.getLast().maxTimestampMs == later.getFirst().maxTimestampMs) {
      uniteWithNext(all, earlier.size() - 1); // such as the parts of a section that was divided
    }
    long chunks = all.stream().mapToLong(TimeSection::chunks).sum();
    while (all.size()
        > Math.clamp(MIN_SECTIONS + chunks / AVERAGE_CHUNKS, MIN_SECTIONS, MAX_SECTIONS)) {
      int smallest = 0;
      for (int i = 1; i + 1 < all.size(); i++) {
        smallest = chunksWithNext(all, i) < chunksWithNext(all, smallest) ? i : smallest;
      }
      uniteWithNext(all, smallest);
    }
    return List.copyOf(all);
  }

  private static long chunksWithNext(List<TimeSection> all, int index) {
    return all.get(index).chunks + all.get(index + 1).chunks;
  }

  private static void uniteWithNext(List<TimeSection> all, int index) {
    TimeSection first = all.remove(index);
    TimeSection next = all.get(index);
    all.set(
        index,
        new TimeSection(
            next.end,
            Math.max(first.maxTimestampMs, next.maxTimestampMs),
            first.chunks + next.chunks));
  }

  /**
   * Returns the index of the offsets from {@code from} (inclusive) to {@code end}.
   *
   * @param base the offset at which the first section begins
   */
  static List<TimeSection> within(List<TimeSection> all, long base, long from, long end) {
    List<TimeSection> kept = new ArrayList<>();
    long next = base;
    for (TimeSection it : all) {
      long limit = Math.min(it.end, end);
      long offsets = limit - Math.max(next, from);
      if (offsets > 0) {
        kept.add(
            new TimeSection(
                limit,
                it.maxTimestampMs,
                Math.round((double) it.chunks * offsets / (it.end - next))));
      }
      next = it.end;
    }
    return List.copyOf(kept);
  }
}
