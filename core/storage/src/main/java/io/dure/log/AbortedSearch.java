package io.dure.log;

import io.dure.log.files.Load;
import io.dure.log.segment.AbortedIndex;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.Segment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Collects the aborted transactions of a read. If entries are not in the cache, a load continues
 * the search through that segment, and leaves it in the log for the repeated read. A search
 * therefore ends even if it needs more pages than the cache holds.
 */
final class AbortedSearch {
  private final long from;
  private long end;
  private final int limit;

  /** The offset after the marker with which the search reached its limit. */
  private long limitEnd = Long.MAX_VALUE;

  private final List<AbortedTxn> found = new ArrayList<>(0);

  /** The segments that have been searched, each with its {@link Segment#changes}. */
  private final Map<Segment, Integer> searched = new HashMap<>();

  /** All markers below this offset have been examined. */
  private long next;

  private long lastStable = -1;

  /** The lowest first offset of the examined transactions that begin after the read. */
  private long firstOmitted = Long.MAX_VALUE;

  private AbortedSearch(long from, int limit) {
    this.from = from;
    this.limit = limit;
    this.next = from;
  }

  /** See {@link PartitionLog#abortedIn(long, long, int)}. */
  static List<AbortedTxn> run(LogState log, long from, long end, int limit) {
    // A repeated read may end later, because more records have been committed.
    AbortedSearch search =
        log.abortedSearch
            .filter(it ->
                it.from == from
                    && it.limit == limit
                    && Math.min(end, it.limitEnd) <= it.firstOmitted
                    && it.isCurrent())
            .orElseGet(() -> new AbortedSearch(from, limit));
    log.abortedSearch = Optional.empty();
    search.end = Math.min(end, search.limitEnd);
    for (int i = log.indexOf(search.next);
        i < log.segments.size() && search.lastStable < search.end;
        i++) {
      if (log.segments.get(i).mayHaveAborted() && search.next < log.endOf(i)) {
        search.searchIn(log, i);
      }
    }
    search.found.removeIf(it -> it.firstOffset() >= search.end);
    search.found.sort(Comparator.comparingLong(AbortedTxn::firstOffset));
    return search.found;
  }

  private boolean isCurrent() {
    return searched.entrySet().stream().allMatch(it -> it.getKey().changes() == it.getValue());
  }

  private void searchIn(LogState log, int i) {
    Segment segment = log.segments.get(i);
    AbortedIndex index = log.aborted(i);
    searched.put(segment, segment.changes());
    if (!index.scanCached(next, this::add)) {
      log.files.loader().require(new Continuation(log, i, index));
      // The load has run here. A later one may fail after it has added unverified entries.
      log.abortedSearch = Optional.empty();
    }
  }

  /** Returns whether a transaction with a later marker may also be part of the read. */
  private boolean add(AbortedTxn aborted) {
    if (aborted.firstOffset() < end) {
      found.add(aborted);
    } else {
      firstOmitted = Math.min(firstOmitted, aborted.firstOffset());
    }
    next = aborted.lastOffset() + 1;
    if (found.size() == limit && next < limitEnd) {
      limitEnd = next;
      end = Math.min(end, next);
    }
    lastStable = aborted.lastStable();
    return lastStable < end;
  }

  /** Owns the search until it completes. The search of a failed load is not used again. */
  private final class Continuation implements Load {
    private final LogState log;
    private final Object key;
    private final long segmentEnd;
    private final Supplier<Runnable> scan;
    private Runnable cache = () -> {};

    Continuation(LogState log, int i, AbortedIndex index) {
      this.log = log;
      this.key = List.of(index, from);
      this.segmentEnd = log.endOf(i);
      this.scan = index.scanLater(next, AbortedSearch.this::add);
    }

    @Override
    public Object key() {
      return key;
    }

    @Override
    public boolean step() {
      cache = scan.get();
      return true;
    }

    @Override
    public void complete() {
      if (isCurrent()) {
        cache.run();
        next = lastStable < end ? segmentEnd : next;
        log.abortedSearch = Optional.of(AbortedSearch.this);
      }
    }
  }
}
