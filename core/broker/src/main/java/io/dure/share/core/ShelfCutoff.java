package io.dure.share.core;

import io.dure.rpc.ShareSummary;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the records that a {@link Window} shelves: the delayed ones that are due at or after a
 * cutoff time, and the later records of their keys. Times are wall-clock times.
 */
final class ShelfCutoff {
  /** The number of delayed records from which half are shelved, even if there is memory. */
  private static final int MAX_DELAYED = 1 << 17;

  private static final int RETRY_MS = 1_000;

  private final PendingRecords records;
  private final KeyChains chains;
  private long cutoffMs;
  private long nextAttemptMs;

  ShelfCutoff(PendingRecords records, KeyChains chains, ShareSummary summary, boolean keyOrder) {
    this.records = records;
    this.chains = chains;
    // Reading many delayed records ahead of their time would hold up the due ones.
    this.cutoffMs = summary.delayed() > KnownRecords.MAX_STORED && !keyOrder ? 0 : Long.MAX_VALUE;
  }

  /** Returns the latest due time (inclusive) of a record that is not shelved. */
  long lastKeptMs(long wallMs) {
    return Math.max(cutoffMs - 1, wallMs);
  }

  /** Returns whether a record with this due time belongs on the shelf. */
  boolean shelves(long dueMs, long wallMs) {
    return dueMs > lastKeptMs(wallMs);
  }

  /** Removes the cutoff, for a scan that reads the shelved records again. */
  void reset() {
    cutoffMs = Long.MAX_VALUE;
  }

  /**
   * Moves the cutoff to the median of the records that wait for a time, their own or that of an
   * earlier record of their key, if they are many and most of the waiting records. Returns their
   * number, or 0 if the cutoff stays.
   *
   * @param isFull whether there is no memory for more records
   */
  int moveToMedian(boolean isFull, long wallMs) {
    StateCounts counts = records.counts;
    if (counts.delayed < (isFull ? 1 : MAX_DELAYED) || wallMs < nextAttemptMs) {
      return 0;
    }
    LongStream.Builder found = LongStream.builder();
    records.forEachHead(head -> {
      long dueMs = 0;
      for (PendingRecord each = head; each != null; each = chains.successor(each)) {
        dueMs = Math.max(dueMs, waitsUntil(each, wallMs));
        if (dueMs > 0) {
          found.add(dueMs);
        }
      }
    });
    long[] times = found.build().sorted().toArray();
    if (times.length == 0 || 2L * times.length < counts.delayed + counts.blocked) {
      nextAttemptMs = wallMs + RETRY_MS;
      return 0;
    }
    cutoffMs = times[times.length / 2];
    return times.length;
  }

  /** Returns the last record of a chain that is not shelved, or null if even its head is. */
  @Nullable PendingRecord lastKept(PendingRecord head, long wallMs) {
    PendingRecord kept = null;
    PendingRecord next = head;
    while (next != null && waitsUntil(next, wallMs) < cutoffMs) {
      kept = next;
      next = chains.successor(next);
    }
    return kept;
  }

  private static long waitsUntil(PendingRecord record, long wallMs) {
    return record.state().isWaiting() && record.dueMs() > wallMs ? record.dueMs() : 0;
  }
}
