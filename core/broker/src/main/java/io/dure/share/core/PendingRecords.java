package io.dure.share.core;

import io.dure.base.Identity;
import io.dure.rpc.SharePage;
import io.dure.share.core.PendingRecord.Flag;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The pending records of a share-partition, in pages that together cover all offsets. Each page
 * counts its records by state and knows its earliest due time, so a search skips whole pages and no
 * record needs a timer. Methods ignore {@linkplain Page shelved} records unless they say otherwise.
 *
 * <p>A page has about 512 records. Due times use the brokers' agreed clock, and locks a monotonic
 * one. A transaction marker is acquired like a record, as in Kafka, but never becomes a dead
 * letter.
 */
final class PendingRecords {
  final StateCounts counts = new StateCounts();

  /** What the stored pages have said about their records, until none of these is shelved. */
  KnownRecords known = KnownRecords.NONE;

  private List<Page> pages = new ArrayList<>(List.of(new Page(0, counts)));
  private long nextDueMs = Long.MAX_VALUE;

  /** No shelved record that the scan has passed is due before this wall-clock time. */
  private long wakeMs = Long.MAX_VALUE;

  /** The only page whose shelved records may be in its arrays. */
  private @Nullable Page opened;

  /** Appends a stored page with records, which are not due before {@code dueMs}. */
  void restore(long from, Runs runs, long dueMs) {
    if (from > 0) {
      pages.add(new Page(from, counts));
    }
    Page page = pages.getLast();
    page.shelf = runs;
    page.unreadWakeMs = dueMs;
    int archiving = runs.size() - runs.waiting() - runs.dead();
    for (StateCounts each : List.of(page.counts, counts)) {
      each.add(RecordState.UNSCANNED, runs.waiting());
      each.add(RecordState.DEAD, runs.dead());
      each.add(RecordState.REJECTED, archiving);
    }
    if (archiving > 0) {
      open(page);
    }
  }

  private int indexOfPage(long offset) {
    int low = 0;
    int high = pages.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (pages.get(middle).from <= offset) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** Returns the record at {@code offset} if it is pending. */
  @Nullable PendingRecord find(long offset) {
    Page page = pages.get(indexOfPage(offset));
    int index = page.ceiling(offset);
    return index < page.size && page.offsets[index] == offset && page.state(index).isPending()
        ? new PendingRecord(page, index)
        : null;
  }

  /**
   * Returns the pending or dead record at {@code offset}, even if it is shelved. Invalidates other
   * {@link PendingRecord}s, and must be followed by {@link #settle}.
   */
  @Nullable PendingRecord open(long offset) {
    Page page = pages.get(indexOfPage(offset));
    open(page);
    int index = page.ceiling(offset);
    return index < page.size
            && page.offsets[index] == offset
            && page.state(index) != RecordState.COMPLETE
        ? new PendingRecord(page, index)
        : null;
  }

  private void open(Page page) {
    if (opened != null && !Identity.same(opened, page)) {
      opened.compact();
    }
    opened = page;
    if (page.shelf.size() > 0) {
      page.unshelve();
    }
  }

  /** Returns the offset of the first pending record, even if it is shelved. */
  long firstOffset() {
    return firstOffset(page -> page.counts.pending > 0, RecordState::isPending);
  }

  /** Returns the offset of the first record that is available or blocked, or may be. */
  long firstDueOffset(long wallMs) {
    return Math.min(
        firstOffset(page -> page.shelfDueMs() <= wallMs, it -> it == RecordState.UNSCANNED),
        Optional.ofNullable(
                next(
                    0,
                    it -> it.available + it.blocked > 0,
                    it -> it == RecordState.AVAILABLE || it == RecordState.BLOCKED))
            .map(PendingRecord::offset)
            .orElse(Long.MAX_VALUE));
  }

  private long firstOffset(Predicate<Page> hasAny, Predicate<RecordState> matches) {
    for (Page page : pages) {
      if (hasAny.test(page)) {
        int index = 0;
        while (index < page.size && !matches.test(page.state(index))) {
          index++;
        }
        return Math.min(
            page.shelf.nextWaiting(0), index < page.size ? page.offsets[index] : Long.MAX_VALUE);
      }
    }
    return Long.MAX_VALUE;
  }

  PendingRecord get(long offset) {
    return Objects.requireNonNull(find(offset), "the record is not pending");
  }

  /** Returns the first pending record at or after {@code offset}. */
  @Nullable PendingRecord next(long offset) {
    return next(offset, it -> it.pending > 0, RecordState::isPending);
  }

  @Nullable PendingRecord nextAvailable(long offset) {
    return next(offset, it -> it.available > 0, it -> it == RecordState.AVAILABLE);
  }

  /** Returns the first available record after another. */
  @Nullable PendingRecord nextAvailable(PendingRecord previous) {
    Page page = previous.page();
    int index = previous.index() + 1;
    return index < page.size && page.state(index) == RecordState.AVAILABLE
        ? new PendingRecord(page, index)
        : nextAvailable(previous.offset() + 1);
  }

  @Nullable PendingRecord nextArchiving(long offset) {
    return next(offset, it -> it.archiving > 0, RecordState::isArchiving);
  }

  private @Nullable PendingRecord next(
      long offset, Predicate<StateCounts> hasAny, Predicate<RecordState> matches) {
    if (!hasAny.test(counts)) {
      return null;
    }
    for (int p = indexOfPage(offset); p < pages.size(); p++) {
      Page page = pages.get(p);
      if (hasAny.test(page.counts)) {
        for (int i = page.ceiling(offset); i < page.size; i++) {
          if (matches.test(page.state(i))) {
            return new PendingRecord(page, i);
          }
        }
      }
    }
    return null;
  }

  /** Visits the pending records from {@code from} (inclusive) to {@code to} (exclusive). */
  void forEach(long from, long to, Consumer<PendingRecord> action) {
    for (int p = indexOfPage(from); p < pages.size() && pages.get(p).from < to; p++) {
      Page page = pages.get(p);
      for (int i = page.ceiling(from); i < page.size && page.offsets[i] < to; i++) {
        if (page.state(i).isPending()) {
          action.accept(new PendingRecord(page, i));
        }
      }
    }
  }

  /** Visits the scanned records that no earlier record of their key blocks. */
  void forEachHead(Consumer<PendingRecord> action) {
    forEach(
        0,
        Long.MAX_VALUE,
        record -> {
          if (record.is(Flag.SCANNED) && !record.is(Flag.HAS_PREDECESSOR)) {
            action.accept(record);
          }
        });
  }

  /** Like {@link #forEach}, but includes dead and shelved records; see {@link #open(long)}. */
  void forEachOpened(long from, long to, Consumer<PendingRecord> action) {
    visit(
        from,
        to,
        _ -> true,
        record -> {
          action.accept(record);
          return true;
        });
  }

  /** Like {@link #forEachOpened}, for the selected pages and while the visitor returns true. */
  void visit(
      long from, long to, Predicate<StateCounts> selected, Predicate<PendingRecord> visitor) {
    for (int p = indexOfPage(from); p < pages.size() && pages.get(p).from < to; p++) {
      Page page = pages.get(p);
      if (selected.test(page.counts)) {
        open(page);
        for (int i = page.ceiling(from); i < page.size && page.offsets[i] < to; i++) {
          if (page.state(i) != RecordState.COMPLETE && !visitor.test(new PendingRecord(page, i))) {
            return;
          }
        }
      }
    }
  }

  /** Adds an unscanned record at an offset that is above all others, or that was opened. */
  PendingRecord add(long offset) {
    int p = indexOfPage(offset);
    Page page = pages.get(p);
    if (page.total() < Page.MAX_RECORDS) {
      return page.add(offset);
    }
    if (page.size == 0 || offset > page.offsets[page.size - 1]) {
      var last = new Page(offset, counts);
      pages.add(p + 1, last);
      page.isDirty = true; // its range has changed
      return last.add(offset);
    }
    var upper = new Page(page.offsets[page.size / 2], counts);
    page.moveTo(upper, page.size / 2);
    pages.add(p + 1, upper);
    PendingRecord record = (offset < upper.from ? page : upper).add(offset);
    // Only the page of the record remains open.
    (offset < upper.from ? upper : page).compact();
    opened = record.page();
    return record;
  }

  // ---- the shelf

  long wakeMs() {
    return wakeMs;
  }

  /** Makes a scan read a record again at {@code dueMs}: the next one, if this one has passed it. */
  void wakeAt(PendingRecord record, long dueMs, boolean isPassed) {
    Page page = record.page();
    if (isPassed) {
      page.wakeMs = Math.min(page.wakeMs, dueMs);
      wakeMs = Math.min(wakeMs, dueMs);
    } else {
      page.unreadWakeMs = Math.min(page.unreadWakeMs, dueMs);
    }
  }

  /** Begins a scan at the first page. */
  void rewind() {
    wakeMs = Long.MAX_VALUE;
    for (Page page : pages) {
      page.unreadWakeMs = Math.min(page.unreadWakeMs, page.wakeMs);
      page.wakeMs = Long.MAX_VALUE;
    }
  }

  void forgetDueTimes() {
    pages.forEach(page -> page.unreadWakeMs = 0);
  }

  /**
   * Returns the first record from {@code offset} on that must be scanned, even if it is shelved, or
   * {@link Long#MAX_VALUE}. Skips the pages that have nothing due by their {@code keptMs}.
   *
   * @param previous the last result in this scan
   */
  long nextToRead(long previous, long offset, ToLongFunction<Page> keptMs) {
    for (int p = indexOfPage(previous); p < pages.size(); p++) {
      Page page = pages.get(p);
      long dueMs = keptMs.applyAsLong(page);
      if (page.unreadWakeMs > dueMs) {
        page.wakeMs = Math.min(page.wakeMs, page.unreadWakeMs);
        wakeMs = Math.min(wakeMs, page.wakeMs);
      } else {
        long next = page.nextUnscanned(offset);
        if (next < Long.MAX_VALUE) {
          return next;
        }
        // The stored page should have the time, so that the next owner need not read it.
        page.isDirty |=
            page.unreadWakeMs == 0
                && dueMs < Long.MAX_VALUE
                && page.counts.delayed + page.counts.unscanned > 0;
      }
      page.unreadWakeMs = Long.MAX_VALUE;
    }
    return Long.MAX_VALUE;
  }

  /** Leaves the pages with these offsets to the first scan that begins after {@code dueMs}. */
  void wakeAt(long from, long to, long dueMs) {
    for (int p = indexOfPage(from); p < pages.size() && pages.get(p).from < to; p++) {
      pages.get(p).wakeMs = Math.min(pages.get(p).wakeMs, dueMs);
    }
    wakeMs = Math.min(wakeMs, dueMs);
  }

  /** Returns the offset at which the next page begins, or {@link Long#MAX_VALUE}. */
  long endOfPage(long offset) {
    int next = indexOfPage(offset) + 1;
    return next < pages.size() ? pages.get(next).from : Long.MAX_VALUE;
  }

  /** Returns the number of shelved records in pages that have nothing due at {@code wallMs}. */
  int shelvedUntilAfter(long wallMs) {
    int count = 0;
    for (int p = 0; counts.unscanned > 0 && p < pages.size(); p++) {
      count += pages.get(p).shelfDueMs() > wallMs ? pages.get(p).counts.unscanned : 0;
    }
    return count;
  }

  /**
   * Returns the offset below which dead records must be forgotten to fit {@code maxBytes}, or 0.
   */
  long deadBeyond(long maxBytes) {
    long bytes = 0;
    for (int p = pages.size() - 1; counts.dead > 0 && p >= 0; p--) {
      Page page = pages.get(p);
      bytes += page.counts.dead > page.counts.pending ? page.sizeBytes(false) : 0;
      if (bytes > maxBytes) {
        return page.shelf.end();
      }
    }
    return 0;
  }

  // ---- time

  /** Delays a record until its due time, which its page checks at {@code checkMs} at the latest. */
  void delay(PendingRecord record, long checkMs) {
    record.setState(RecordState.DELAYED);
    record.page().nextDueMs = Math.min(record.page().nextDueMs, checkMs);
    nextDueMs = Math.min(nextDueMs, checkMs);
  }

  /** Makes the next {@link #releaseDue} check the page of this offset. */
  void checkAgain(long offset) {
    pages.get(indexOfPage(offset)).nextDueMs = 0;
    nextDueMs = 0;
  }

  /** Returns a wall-clock time before which no delayed record is due. */
  long nextDueMs() {
    return nextDueMs;
  }

  /** Makes the delayed records available that are due at {@code wallMs}. */
  void releaseDue(long wallMs) {
    if (wallMs < nextDueMs) {
      return;
    }
    nextDueMs = Long.MAX_VALUE;
    for (Page page : pages) {
      if (page.nextDueMs <= wallMs) {
        page.nextDueMs = Long.MAX_VALUE;
        for (int i = 0; i < page.size; i++) {
          if (page.state(i) == RecordState.DELAYED && page.dueMs[i] <= wallMs) {
            new PendingRecord(page, i).setState(RecordState.AVAILABLE);
          } else if (page.state(i) == RecordState.DELAYED) {
            page.nextDueMs = Math.min(page.nextDueMs, page.dueMs[i]);
          }
        }
      }
      nextDueMs = Math.min(nextDueMs, page.nextDueMs);
    }
  }

  // ---- storage and memory

  /**
   * Encodes the pages that have changed since the last call, in descending order. A page replaces
   * the stored pages that start within its range, so the records that such a page had beyond that
   * range must be written first.
   */
  List<SharePage> takeChanges(Function<Page, ByteBuffer> encoder) {
    settle();
    List<SharePage> changes = new ArrayList<>();
    long to = Long.MAX_VALUE;
    for (Page page : pages.reversed()) {
      if (page.isDirty) {
        page.isDirty = false;
        changes.add(new SharePage(page.from, to, encoder.apply(page)));
      }
      to = page.from;
    }
    return changes;
  }

  /** Compacts and merges the pages. Invalidates all {@link PendingRecord}s. */
  void settle() {
    List<Page> merged = new ArrayList<>(pages.size());
    for (Page page : pages) {
      page.compact();
      Page last = page;
      while (!merged.isEmpty() && shouldMerge(merged.getLast(), last)) {
        merged.getLast().absorb(last);
        last = merged.removeLast();
      }
      merged.add(last);
    }
    pages = merged;
    opened = null;
    known = counts.unscanned > 0 ? known : KnownRecords.NONE;
  }

  /** A large page absorbs only a similar one, so that a record is encoded only a few times. */
  private static boolean shouldMerge(Page first, Page second) {
    int total = first.total() + second.total();
    return first.total() == 0
        || total <= Page.MAX_RECORDS / 2
        || (first.isMostlyShelved()
            && second.isMostlyShelved()
            && total <= Page.MAX_SHELVED
            && first.total() <= 2 * second.total());
  }

  /** Returns the memory that remains if all records are shelved. */
  long shelfBytes() {
    long bytes = 0;
    for (Page page : pages) {
      bytes += page.shelf.size() > 0 ? Page.FIXED_BYTES + page.shelf.bytes().length : 0;
    }
    return bytes;
  }

  boolean isDirty() {
    return pages.stream().anyMatch(page -> page.isDirty);
  }

  /** Returns an upper bound of the memory for {@code count} more records at the end. */
  long growthBytes(int count, boolean keyOrder) {
    Page last = pages.getLast();
    int size = last.size + count;
    if (size <= last.offsets.length && last.total() + count <= Page.MAX_RECORDS) {
      return 0;
    }
    // Shelved records end the last page early, which leaves capacity unused.
    int total = size + Math.min(last.shelf.size(), Page.MAX_RECORDS);
    long capacity =
        Math.clamp(4L * size + 8L * (total / Page.MAX_RECORDS), 8, total + Page.MAX_RECORDS);
    return Math.max(0, capacity - last.offsets.length)
            * Page.recordBytes(keyOrder || last.keys.length > 0)
        + (long) (total / Page.MAX_RECORDS) * Page.FIXED_BYTES;
  }

  long sizeBytes(boolean keyOrder) {
    long bytes = known.sizeBytes();
    for (Page page : pages) {
      bytes += page.sizeBytes(keyOrder);
    }
    return bytes;
  }
}
