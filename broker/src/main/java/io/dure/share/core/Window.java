package io.dure.share.core;

import io.dure.base.Check;
import io.dure.rpc.ShareSummary;
import io.dure.share.core.PendingRecord.Flag;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The scanned part of a share-partition. It decides when a pending record is available: when the
 * scan has reached it, no earlier record of its key is pending, and it is due.
 *
 * <p>The records of a key form a chain, which the scan builds in offset order. Whatever cannot be
 * expressed as appending to a chain or removing its head restarts the scan at the first pending
 * record: loading stored state, changed settings, a redrive, or a completion out of order.
 */
public final class Window {
  final PendingRecords records;

  private final LastOffsets lastOffsets;

  /** The offset (exclusive) below which each record is pending or complete. */
  private long end;

  /** The offset (exclusive) below which the current scan has seen each pending record. */
  private long scanned;

  private long logStart;
  private long deleted;
  private long wallMs;

  Window(ShareSummary summary, PendingRecords records, long seed) {
    this.records = records;
    this.lastOffsets = new LastOffsets(seed);
    this.end = summary.end();
    this.deleted = summary.deleted();
  }

  /** Returns the offset of the first pending record, or the end. */
  long start() {
    PendingRecord first = records.next(0);
    return first == null ? end : first.offset();
  }

  public long end() {
    return end;
  }

  /** Returns the total number of offsets that were deleted before their completion. */
  public long deleted() {
    return deleted;
  }

  long sizeBytes(boolean keyOrder) {
    return records.sizeBytes(keyOrder)
        + Math.max(
            lastOffsets.sizeBytes(), keyOrder ? LastOffsets.maxBytes(records.counts.pending) : 0);
  }

  /** Advances the wall clock, and makes the records available that are due. */
  void setTime(long wallMs) {
    this.wallMs = wallMs;
    records.releaseDue(wallMs);
  }

  // ---- the scan

  /** Returns the offset at which the scan continues. */
  public long scanOffset() {
    if (scanned < end) {
      PendingRecord next = records.next(Math.max(scanned, logStart));
      scanned = next == null ? end : next.offset();
    }
    return scanned;
  }

  /** Returns whether the scan has yet to pass records that are already pending. */
  public boolean isRescanning() {
    return scanOffset() < end;
  }

  /** Reads the keys and delivery times of all pending records again before delivering them. */
  public void restartScan() {
    lastOffsets.clear();
    scanned = 0;
    records.forEach(
        0,
        end,
        record -> {
          record.clearFlags();
          if (record.state().isWaiting()) {
            record.setState(RecordState.UNSCANNED);
          }
        });
  }

  /**
   * Reports the next record in the log. Offsets that the scan has passed are ignored.
   *
   * @param key empty if the record has no key or the group does not order by key
   * @param dueMs the wall-clock time before which the record is hidden, or 0
   */
  public void onRecord(long offset, Optional<ByteBuffer> key, long dueMs) {
    if (offset < scanned) {
      return;
    }
    onNoRecords(offset, true);
    PendingRecord record = offset < end ? records.find(offset) : records.add(offset);
    scanned = offset + 1;
    end = Math.max(end, scanned);
    if (record == null) {
      return;
    }
    if (key.isPresent()) {
      chain(record, hash(key.get()));
    }
    if (record.failures() == 0) {
      record.setDueMs(dueMs);
    }
    if (record.state() == RecordState.UNSCANNED) {
      requeue(record);
    }
  }

  /**
   * Reports a transaction marker. As in Kafka, it is delivered, and the client acknowledges it as a
   * gap.
   */
  public void onMarker(long offset) {
    onRecord(offset, Optional.empty(), 0);
    PendingRecord record = records.find(offset);
    if (record != null) {
      record.set(Flag.MARKER, true);
    }
  }

  /**
   * Reports that the log has nothing to deliver from the scan offset up to {@code to} (exclusive).
   *
   * @param isDeletion whether compaction has removed the offsets, as opposed to aborted records
   */
  public void onNoRecords(long to, boolean isDeletion) {
    if (scanned < Math.min(to, end)) {
      records.forEach(
          scanned,
          to,
          record -> {
            if (record.state() == RecordState.ACQUIRED) {
              record.set(Flag.MISSING, true);
            } else if (record.state().isWaiting() && isDeletion) {
              completeAsDeleted(record);
            } else if (record.state().isWaiting()) {
              complete(record);
            }
          });
    }
    scanned = Math.max(scanned, to);
    end = Math.max(end, to);
  }

  /** Counts and drops the waiting records below the log start offset. */
  public void onLogStart(long offset) {
    if (offset <= logStart) {
      return;
    }
    records.forEach(
        logStart,
        offset,
        record -> {
          if (record.state().isWaiting()) {
            completeAsDeleted(record);
          }
        });
    logStart = offset;
    if (end < offset) {
      deleted += offset - end;
      end = offset;
      scanned = offset;
    }
  }

  /** Makes a completed offset pending again. Returns false if it is pending or not scanned yet. */
  boolean reopen(long offset) {
    if (offset >= end || records.find(offset) != null) {
      return false;
    }
    records.add(offset);
    return true;
  }

  // ---- transitions

  /** Lets a record that no member holds wait for its next delivery. */
  void requeue(PendingRecord record) {
    if (record.offset() < logStart) {
      completeAsDeleted(record);
    } else if (record.is(Flag.MISSING)) {
      complete(record);
    } else if (record.offset() >= scanned) {
      record.setState(RecordState.UNSCANNED);
    } else if (record.is(Flag.HAS_PREDECESSOR)) {
      record.setState(RecordState.BLOCKED);
    } else if (record.dueMs() > wallMs) {
      records.delay(record);
    } else {
      record.setState(RecordState.AVAILABLE);
    }
  }

  void completeAsDeleted(PendingRecord record) {
    deleted += record.is(Flag.MARKER) ? 0 : 1;
    complete(record);
  }

  /** Completes a record, and unblocks the next record of its key. */
  void complete(PendingRecord record) {
    Check.that(record.lock() == null, "a completed record is still locked");
    record.setState(RecordState.COMPLETE);
    if (record.is(Flag.HAS_PREDECESSOR)) {
      restartScan();
    } else if (record.is(Flag.HAS_SUCCESSOR)) {
      PendingRecord successor = records.get(record.successor());
      successor.set(Flag.HAS_PREDECESSOR, false);
      if (successor.state() == RecordState.BLOCKED) {
        requeue(successor);
      }
    } else if (record.is(Flag.CHAINED)) {
      lastOffsets.remove(record.key());
    }
  }

  private void chain(PendingRecord record, long key) {
    record.setKey(key);
    long previous = lastOffsets.put(key, record.offset());
    if (previous != LastOffsets.NONE) {
      records.get(previous).setSuccessor(record.offset());
      record.set(Flag.HAS_PREDECESSOR, true);
    }
  }

  /** Returns the 64-bit FNV-1a hash. Keys with the same hash are ordered as if they were one. */
  private static long hash(ByteBuffer key) {
    long hash = 0xCBF29CE484222325L;
    for (int i = key.position(); i < key.limit(); i++) {
      hash = (hash ^ (key.get(i) & 0xFF)) * 0x100000001B3L;
    }
    return hash;
  }
}
