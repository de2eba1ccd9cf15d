package io.dure.console.records;

import io.dure.base.PartitionId;
import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.console.records.LocalRecordReader.ReadResult;
import io.dure.rpc.ConsoleRequest.Records;
import io.dure.rpc.PartitionPage;
import io.dure.rpc.PartitionPage.Ends;
import io.dure.rpc.PartitionPage.Found;
import io.dure.rpc.PartitionPage.Range;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Reads one partition incrementally from one end, for a page of records. Not thread-safe. */
final class PartitionReader {
  private static final int OFFSETS_PER_SEARCH = 8_192;

  private final LocalRecordReader localRecordReader;
  private final PartitionId partition;
  private final Ends ends;
  private final PageOrder order;
  private final int limit;
  private final Optional<SearchText> searchText;

  private final long size;
  private final List<Found> found = new ArrayList<>();
  private Range left;
  private long reachedMs;
  private boolean whole = true;
  private boolean led = true;

  /**
   * @param left the range to read, within {@code ends}
   * @param reachedMs the timestamp of the last record read previously, or {@link
   *     PartitionPage#NO_TIMESTAMP}
   */
  PartitionReader(
      LocalRecordReader localRecordReader,
      PartitionId partition,
      Ends ends,
      Records query,
      Range left,
      long reachedMs) {
    this.localRecordReader = localRecordReader;
    this.partition = partition;
    this.ends = ends;
    this.order = PageOrder.of(query.from());
    this.limit = query.limit();
    this.searchText =
        Optional.of(query.find()).filter(text -> !text.isEmpty()).map(SearchText::new);
    this.size = left.to() - left.from();
    this.left = left;
    this.reachedMs = reachedMs;
  }

  boolean hasMore() {
    return led && left.from() < left.to() && found.size() < limit;
  }

  /** Returns the rank of the last record that was read. Later records are shown after it. */
  long rank() {
    return reachedMs == PartitionPage.NO_TIMESTAMP ? Long.MIN_VALUE : order.rank(reachedMs);
  }

  /** Reads the next records, and returns how many bytes were read for them. */
  int readNext() {
    var finds = new Matches();
    int most = searchText.isPresent() ? OFFSETS_PER_SEARCH : limit;
    boolean fromEnd = order == PageOrder.NEWEST_FIRST;
    switch (localRecordReader.readLocal(partition, left, fromEnd, most, finds::read)) {
      case ReadResult.Success(Range seen, int bytes, boolean all) -> {
        left =
            finds.next.isPresent()
                ? order.beginningWith(finds.next.get(), left)
                : order.without(seen, left);
        reachedMs = finds.reachedMs;
        whole &= all;
        found.addAll(finds.found);
        return bytes;
      }
      case ReadResult.Damaged _ -> {
        left = new Range(left.to(), left.to());
        whole = false;
      }
      case ReadResult.NotLeader _ -> led = false;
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

  /** The records found in one step, up to one page. */
  private final class Matches {
    private final Deque<Found> found = new ArrayDeque<>();

    /** The first record of the next step; empty if all matches fit on the page. */
    private Optional<Found> next = Optional.empty();

    private long reachedMs = PartitionReader.this.reachedMs;
    private boolean begun;

    void read(Entry entry) {
      // Records are read oldest first, even if the page shows the newest first.
      if ((order == PageOrder.OLDEST_FIRST && next.isEmpty()) || !begun) {
        reachedMs = entry.timestampMs();
      }
      begun = true;
      int valueAt =
          entry.value().flatMap(value -> searchText.map(text -> text.in(value))).orElse(-1);
      if (searchText.isEmpty() || valueAt >= 0 || matchesKeyOrHeaders(entry, searchText.get())) {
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
          deferToNextStep(found.removeLast());
        }
      } else if (found.size() < limit) {
        found.addLast(one);
      } else {
        deferToNextStep(one);
      }
    }

    private void deferToNextStep(Found one) {
      next = Optional.of(one);
      reachedMs = one.timestampMs();
    }
  }

  /** Returns whether a record's key or headers contain the text. */
  private static boolean matchesKeyOrHeaders(Entry entry, SearchText searchText) {
    return entry.key().filter(key -> searchText.in(key) >= 0).isPresent()
        || entry.headers().stream()
            .anyMatch(header ->
                searchText.isIn(header.key())
                    || header.value().filter(value -> searchText.in(value) >= 0).isPresent());
  }
}
