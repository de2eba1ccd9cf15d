package io.dure.log.index;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongConsumer;

/**
 * The recently used index pages of all logs of an event loop. The descriptions of their closed
 * segments count against the same budget, and displace pages. Confined to that loop.
 *
 * <p>A page has 256 entries.
 */
public final class IndexCache {
  /** The heap that a closed segment needs while it is not read. */
  public static final int SEGMENT_BYTES = 400;

  /** The cached pages of one version of a file, ordered by their first entry. */
  static final class Pages {
    private final List<IndexPage> sorted = new ArrayList<>(0);
  }

  private final long limitBytes;
  private final LongConsumer budget;
  private final SequencedMap<IndexPage, Pages> leastRecentFirst = new LinkedHashMap<>();
  private long pageBytes;
  private long segmentBytes;

  /**
   * @param budget receives each change of the used bytes
   */
  public IndexCache(long limitBytes, LongConsumer budget) {
    this.limitBytes = limitBytes;
    this.budget = budget;
  }

  /** Counts segments that were added or, if the number is negative, removed. */
  public void addSegments(int count) {
    segmentBytes += (long) count * SEGMENT_BYTES;
    budget.accept((long) count * SEGMENT_BYTES);
    evict();
  }

  /** Takes over the contents of a cache without a budget, which must not be used afterward. */
  void takeOver(IndexCache other) {
    leastRecentFirst.putAll(other.leastRecentFirst);
    pageBytes += other.pageBytes;
    segmentBytes += other.segmentBytes;
    budget.accept(other.pageBytes + other.segmentBytes);
    evict();
  }

  /** Returns the last page that starts at or before a value. */
  Optional<IndexPage> floor(Pages pages, IndexField field, long wanted) {
    int at =
        IndexPage.lastMatch(
            0, pages.sorted.size(), i -> pages.sorted.get(i).startsBefore(field, wanted));
    if (at < 0) {
      return Optional.empty();
    }
    leastRecentFirst.putLast(pages.sorted.get(at), pages);
    return Optional.of(pages.sorted.get(at));
  }

  /**
   * Adds a page in place of those that start within it, which would hide it from {@link #floor}.
   */
  void put(Pages pages, IndexPage page) {
    List<IndexPage> sorted = pages.sorted;
    int at = IndexPage.lastMatch(0, sorted.size(), i -> sorted.get(i).first() < page.first()) + 1;
    while (at < sorted.size()
        && sorted.get(at).first() < Math.max(page.end() - 1, page.first() + 1)) {
      release(sorted.remove(at));
    }
    sorted.add(at, page);
    leastRecentFirst.putLast(page, pages);
    pageBytes += page.heapBytes();
    budget.accept(page.heapBytes());
    evict();
  }

  void clear(Pages pages) {
    pages.sorted.forEach(this::release);
    pages.sorted.clear();
  }

  /**
   * Leaves a quarter of the budget free, so that only too many segments make it appear full. Pages
   * may always use a quarter.
   */
  private void evict() {
    long quarter = limitBytes / 4;
    while (leastRecentFirst.size() > 1
        && pageBytes > quarter
        && pageBytes + segmentBytes > 3 * quarter) {
      Map.Entry<IndexPage, Pages> oldest = leastRecentFirst.firstEntry();
      oldest.getValue().sorted.remove(oldest.getKey());
      release(oldest.getKey());
    }
  }

  private void release(IndexPage page) {
    leastRecentFirst.remove(page);
    pageBytes -= page.heapBytes();
    budget.accept(-page.heapBytes());
  }
}
