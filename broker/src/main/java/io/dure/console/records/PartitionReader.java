package io.dure.console.records;

import io.dure.base.PartitionId;
import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.console.records.LocalRecordReader.Look;
import io.dure.rpc.ConsoleRequest.Records;
import io.dure.rpc.PartitionPage;
import io.dure.rpc.PartitionPage.Ends;
import io.dure.rpc.PartitionPage.Found;
import io.dure.rpc.PartitionPage.Stretch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Reads one partition from one end, step by step, for a page of records. Not thread-safe. */
final class PartitionReader {
  private static final int OFFSETS_A_SEARCH = 8_192;

  private final LocalRecordReader localRecordReader;
  private final PartitionId partition;
  private final Ends ends;
  private final PageOrder order;
  private final int limit;
  private final Optional<SearchText> sought;

  private final long size;
  private final List<Found> found = new ArrayList<>();
  private Stretch left;
  private long reachedMs;
  private boolean whole = true;
  private boolean led = true;

  /**
   * @param left the range to read, within {@code ends}
   * @param reachedMs timestamp of the last record that was read before, or {@link
   *     PartitionPage#NOWHERE}
   */
  PartitionReader(
      LocalRecordReader localRecordReader,
      PartitionId partition,
      Ends ends,
      Records query,
      Stretch left,
      long reachedMs) {
    this.localRecordReader = localRecordReader;
    this.partition = partition;
    this.ends = ends;
    this.order = PageOrder.of(query.from());
    this.limit = query.limit();
    this.sought = Optional.of(query.find()).filter(text -> !text.isEmpty()).map(SearchText::new);
    this.size = left.to() - left.from();
    this.left = left;
    this.reachedMs = reachedMs;
  }

  boolean hasMore() {
    return led && left.from() < left.to() && found.size() < limit;
  }

  /** Returns the rank of the last record that was read. Later records are shown after it. */
  long rank() {
    return reachedMs == PartitionPage.NOWHERE ? Long.MIN_VALUE : order.rank(reachedMs);
  }

  /** Reads the next records, and returns how many bytes were read for them. */
  int look() {
    var finds = new Finds();
    int most = sought.isPresent() ? OFFSETS_A_SEARCH : limit;
    boolean fromEnd = order == PageOrder.NEWEST_FIRST;
    switch (localRecordReader.look(partition, left, fromEnd, most, finds::read)) {
      case Look.Seen(Stretch seen, int bytes, boolean all) -> {
        left =
            finds.next.isPresent()
                ? order.beginningWith(finds.next.get(), left)
                : order.without(seen, left);
        reachedMs = finds.reachedMs;
        whole &= all;
        found.addAll(finds.found);
        return bytes;
      }
      case Look.Damaged _ -> {
        left = new Stretch(left.to(), left.to());
        whole = false;
      }
      case Look.NotLed _ -> led = false;
    }
    return 0;
  }

  /** Returns the records found so far, in display order. */
  List<Found> found() {
    return found;
  }

  /** Returns this partition's part of the page; empty if another node leads it now. */
  Optional<PartitionPage> part() {
    return led
        ? Optional.of(
            new PartitionPage(partition.index(), ends, size, left, reachedMs, whole, found))
        : Optional.empty();
  }

  /** The records found in one step, at most a page full. */
  private final class Finds {
    private final Deque<Found> found = new ArrayDeque<>();

    /** The first record of the next step; empty if all that were found fit on the page. */
    private Optional<Found> next = Optional.empty();

    private long reachedMs = PartitionReader.this.reachedMs;
    private boolean begun;

    void read(Entry entry) {
      // Records come oldest first, even if the page shows the newest first.
      if ((order == PageOrder.OLDEST_FIRST && next.isEmpty()) || !begun) {
        reachedMs = entry.timestampMs();
      }
      begun = true;
      int valueAt = entry.value().flatMap(value -> sought.map(text -> text.in(value))).orElse(-1);
      if (sought.isEmpty() || valueAt >= 0 || isBeside(entry, sought.get())) {
        keep(entry, valueAt);
      }
    }

    private void keep(Entry entry, int valueAt) {
      if (order == PageOrder.OLDEST_FIRST && next.isPresent()) {
        return;
      }
      var one =
          new Found(
              entry.offset(),
              entry.timestampMs(),
              RecordJson.excerpt(partition.index(), entry, valueAt));
      if (order == PageOrder.NEWEST_FIRST) {
        found.addFirst(one);
        if (found.size() > limit) {
          giveBack(found.removeLast());
        }
      } else if (found.size() < limit) {
        found.addLast(one);
      } else {
        giveBack(one);
      }
    }

    private void giveBack(Found one) {
      next = Optional.of(one);
      reachedMs = one.timestampMs();
    }
  }

  /** Returns whether a record's key or headers contain the text. */
  private static boolean isBeside(Entry entry, SearchText sought) {
    return entry.key().filter(key -> sought.in(key) >= 0).isPresent()
        || entry.headers().stream()
            .anyMatch(header ->
                sought.isIn(header.key())
                    || header.value().filter(value -> sought.in(value) >= 0).isPresent());
  }
}
