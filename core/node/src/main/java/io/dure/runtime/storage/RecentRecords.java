package io.dure.runtime.storage;

import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import io.dure.memory.MemoryBudget;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An in-memory cache of the newest records that a leader appended, so that they can be sent to
 * followers without reading the file. Followers that lag further behind are served from the file.
 * The size is limited per partition and, except for the newest batch, across all partitions of the
 * event loop. Accessed only from that loop.
 */
public final class RecentRecords {
  /** The maximum size per partition. The oldest records are dropped first. */
  private static final int MAX_BYTES = 2 << 20;

  private static final BatchSpan[] NO_SPANS = {};

  private final MemoryBudget loopBudget;
  private BatchSpan[] ring = NO_SPANS;
  private int head;
  private int size;
  private long bytes;
  // The last result merged from several spans. It is cached because all followers of a partition
  // request the same records.
  private Optional<BatchSpan> merged = Optional.empty();

  public RecentRecords(MemoryBudget loopBudget) {
    this.loopBudget = loopBudget;
  }

  public void add(BatchSpan span) {
    if (size > 0 && at(size - 1).end() != span.from()) {
      clear();
    }
    if (size == ring.length) {
      grow();
    }
    ring[(head + size) & (ring.length - 1)] = span;
    size++;
    bytes += span.sizeBytes();
    loopBudget.add(span.sizeBytes());
    while (size > 1 && (bytes > MAX_BYTES || loopBudget.isExceeded())) {
      dropOldest();
    }
  }

  /** Drops the records below {@code end}, so that the garbage collector need not copy them. */
  public void dropBefore(long end) {
    while (size > 0 && at(0).end() <= end) {
      dropOldest();
    }
    if (merged.isPresent() && merged.get().end() <= end) {
      keepMerged(Optional.empty());
    }
  }

  private void dropOldest() {
    bytes -= at(0).sizeBytes();
    loopBudget.release(at(0).sizeBytes());
    ring[head] = NOTHING;
    head = (head + 1) & (ring.length - 1);
    size--;
  }

  private static final BatchSpan NOTHING =
      new BatchSpan(ByteBuffer.allocate(0), 0, 1, List.of(new EpochHistory.Entry(0, 0)));

  public void clear() {
    ring = NO_SPANS;
    head = 0;
    size = 0;
    loopBudget.release(bytes);
    bytes = 0;
    keepMerged(Optional.empty());
  }

  private void keepMerged(Optional<BatchSpan> now) {
    merged.ifPresent(before -> loopBudget.release(before.sizeBytes()));
    merged = now;
    merged.ifPresent(kept -> loopBudget.add(kept.sizeBytes()));
  }

  /**
   * Returns complete batches that start exactly at {@code from} and end at or before {@code upTo}.
   * The result has at least one batch, and otherwise at most {@code maxBytes}. Empty if the batches
   * are not in memory.
   */
  public Optional<BatchSpan> read(long from, int maxBytes, long upTo) {
    int first = indexOf(from);
    if (first < 0 || at(first).end() > upTo) {
      return Optional.empty();
    }
    int total = at(first).sizeBytes();
    int last = first;
    while (last + 1 < size
        && at(last + 1).end() <= Math.min(upTo, from + Integer.MAX_VALUE) // a span fits one segment
        && total + at(last + 1).sizeBytes() <= maxBytes) {
      last++;
      total += at(last).sizeBytes();
    }
    if (last == first) {
      return Optional.of(at(first));
    }
    long end = at(last).end();
    if (merged.isEmpty() || merged.get().from() != from || merged.get().end() != end) {
      BatchSpan run = merge(first, last, total);
      keepMerged(loopBudget.isExceeded() ? Optional.empty() : Optional.of(run));
      return Optional.of(run);
    }
    return merged;
  }

  private BatchSpan merge(int first, int last, int total) {
    ByteBuffer all = ByteBuffer.allocate(total);
    var epochs = new ArrayList<EpochHistory.Entry>(1);
    for (int i = first; i <= last; i++) {
      all.put(at(i).bytes().duplicate());
      for (EpochHistory.Entry entry : at(i).epochs()) {
        if (epochs.isEmpty() || epochs.getLast().epoch() != entry.epoch()) {
          epochs.add(entry);
        }
      }
    }
    return new BatchSpan(all.flip().asReadOnlyBuffer(), at(first).from(), at(last).end(), epochs);
  }

  private int indexOf(long from) {
    int low = 0;
    int high = size - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      long there = at(middle).from();
      if (there == from) {
        return middle;
      } else if (there < from) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1;
  }

  private BatchSpan at(int index) {
    return ring[(head + index) & (ring.length - 1)];
  }

  private void grow() {
    BatchSpan[] larger = new BatchSpan[Math.max(8, ring.length * 2)];
    for (int i = 0; i < size; i++) {
      larger[i] = at(i);
    }
    ring = larger;
    head = 0;
  }
}
