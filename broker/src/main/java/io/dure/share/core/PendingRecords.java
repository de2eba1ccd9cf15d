package io.dure.share.core;

import io.dure.rpc.SharePage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The pending records of a share-partition, in pages that together cover all offsets. Each page
 * counts its records by state and knows its earliest due time, so a search skips whole pages and no
 * record needs a timer.
 */
final class PendingRecords {
  final StateCounts counts = new StateCounts();

  private List<Page> pages = new ArrayList<>(List.of(new Page(0, counts)));
  private long nextDueMs = Long.MAX_VALUE;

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
    return index < page.size
            && page.offsets[index] == offset
            && page.state(index) != RecordState.COMPLETE
        ? new PendingRecord(page, index)
        : null;
  }

  PendingRecord get(long offset) {
    return Objects.requireNonNull(find(offset), "the record is not pending");
  }

  /** Returns the first pending record at or after {@code offset}. */
  @Nullable PendingRecord next(long offset) {
    return next(offset, it -> it.pending > 0, it -> it != RecordState.COMPLETE);
  }

  @Nullable PendingRecord nextAvailable(long offset) {
    return next(offset, it -> it.available > 0, it -> it == RecordState.AVAILABLE);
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
        if (page.state(i) != RecordState.COMPLETE) {
          action.accept(new PendingRecord(page, i));
        }
      }
    }
  }

  /** Adds an unscanned record at an offset that is not pending. */
  PendingRecord add(long offset) {
    int p = indexOfPage(offset);
    Page page = pages.get(p);
    if (page.size < Page.MAX_RECORDS) {
      return page.add(offset);
    }
    boolean isLast = offset > page.offsets[page.size - 1];
    int kept = isLast ? page.size : page.size / 2;
    var upper = new Page(isLast ? offset : page.offsets[kept], counts);
    page.moveTo(upper, kept);
    pages.add(p + 1, upper);
    return (offset < upper.from ? page : upper).add(offset);
  }

  /** Delays a record until its due time. */
  void delay(PendingRecord record) {
    record.setState(RecordState.DELAYED);
    record.page().nextDueMs = Math.min(record.page().nextDueMs, record.dueMs());
    nextDueMs = Math.min(nextDueMs, record.dueMs());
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

  boolean isDirty() {
    return pages.stream().anyMatch(page -> page.isDirty);
  }

  /**
   * Encodes the pages that have changed since the last call, in descending order. A page replaces
   * the stored pages that start within its range, so the records that such a page had beyond that
   * range must be written first.
   */
  List<SharePage> takeChanges() {
    mergeSmallPages();
    List<SharePage> changes = new ArrayList<>();
    long to = Long.MAX_VALUE;
    for (Page page : pages.reversed()) {
      if (page.isDirty) {
        page.isDirty = false;
        changes.add(new SharePage(page.from, to, PageCodec.encode(page)));
      }
      to = page.from;
    }
    return changes;
  }

  private void mergeSmallPages() {
    List<Page> merged = new ArrayList<>(pages.size());
    for (Page page : pages) {
      page.compact();
      Page previous = merged.isEmpty() ? null : merged.getLast();
      if (previous != null
          && (previous.size == 0
              || page.size == 0
              || previous.size + page.size <= Page.MAX_RECORDS / 2)) {
        page.moveTo(previous, 0);
      } else {
        merged.add(page);
      }
    }
    pages = merged;
  }

  void trim() {
    pages.forEach(Page::trim);
  }

  /** Returns an upper bound of the memory for {@code count} more records at the end. */
  long growthBytes(int count, boolean keyOrder) {
    Page last = pages.getLast();
    int size = last.size + count;
    if (size <= last.offsets.length) {
      return 0;
    }
    long capacity = Math.clamp(4L * size, 8, size + Page.MAX_RECORDS);
    return (capacity - last.offsets.length) * Page.recordBytes(keyOrder || last.keys.length > 0)
        + (long) (size / Page.MAX_RECORDS) * Page.FIXED_BYTES;
  }

  long sizeBytes(boolean keyOrder) {
    long bytes = 0;
    for (Page page : pages) {
      bytes += page.sizeBytes(keyOrder);
    }
    return bytes;
  }
}
