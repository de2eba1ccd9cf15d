package io.dure.share.core;

import io.dure.base.Check;
import io.dure.rpc.ShareSummary;
import io.dure.share.core.PendingRecord.Flag;
import io.dure.share.core.ShelvedKeys.Answer;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The scanned part of a share-partition. It decides when a pending record is available: when the
 * scan has reached it, no earlier record of its key is pending, and it is due.
 *
 * <p>The records of a key form a chain, which the scan builds in offset order. Whatever cannot be
 * expressed as appending to a chain or removing its head restarts the scan at the first pending
 * record: loading stored state, changed settings, a redrive, or a completion out of order.
 *
 * <p>If too many records are delayed, those that are due last are {@linkplain Page shelved}. When
 * the first of them is due, the scan rewinds and reads them from the log again. {@link ShelfCutoff}
 * chooses these records, and {@link RewindTimer} limits the rate of rewinds.
 */
public final class Window {
  final PendingRecords records;
  private final KeyChains chains;
  private final long seed;
  private final ShelfCutoff cutoff;
  private final RewindTimer rewinds = new RewindTimer();
  private ShelvedKeys shelvedKeys;
  private ShelvedCounts shelvedCounts = new ShelvedCounts();
  private boolean keyOrder;

  /** The offset (exclusive) below which each record is pending or complete. */
  private long end;

  /** The offset (exclusive) below which the current scan has seen or skipped each record. */
  private long scanned;

  /** The last result of the search for the next record to read again, or -1. */
  private long searched = -1;

  private boolean isRescanning = true;

  /** The number of records that the scan may still track, and of those, make pending. */
  private int room = Integer.MAX_VALUE;

  private int roomForNew = Integer.MAX_VALUE;
  private boolean lacksRoom;
  private long logStart;
  private long localStart;
  private long deleted;

  /** The dead records below the log start offset. */
  private int deletedDead;

  private long wallMs;

  Window(ShareSummary summary, PendingRecords records, boolean keyOrder, long seed) {
    this.records = records;
    this.chains = new KeyChains(records, seed);
    this.shelvedKeys = new ShelvedKeys(seed);
    this.seed = seed;
    this.keyOrder = keyOrder;
    this.end = summary.end();
    this.deleted = summary.deleted();
    this.cutoff = new ShelfCutoff(records, chains, summary, keyOrder);
  }

  /** Returns the offset of the first pending record, or the end. */
  long start() {
    return Math.min(end, records.firstOffset());
  }

  public long end() {
    return end;
  }

  long logStart() {
    return logStart;
  }

  /** Returns the total number of offsets that were deleted before their completion. */
  public long deleted() {
    return deleted;
  }

  /** Returns the number of dead records that the log still has. */
  int deadRecords() {
    return records.counts.dead - deletedDead;
  }

  long sizeBytes() {
    return records.sizeBytes(keyOrder)
        + chains.sizeBytes(keyOrder)
        + (keyOrder ? shelvedKeys.sizeBytes() : 0);
  }

  int delayedRecords() {
    int shelved = keyOrder ? shelvedCounts.delayed() : records.shelvedUntilAfter(wallMs);
    return records.counts.delayed + Math.min(shelved, records.counts.unscanned);
  }

  int blockedRecords() {
    return records.counts.blocked + Math.min(shelvedCounts.blocked(), records.counts.unscanned);
  }

  /** Returns the offset of the first record that is available or blocked or may be, or the end. */
  long firstDueOffset() {
    return Math.min(Math.min(end, shelvedCounts.firstBlocked()), records.firstDueOffset(wallMs));
  }

  // ---- time

  /** Advances the wall clock, and makes the records available or unscanned that are due. */
  void setTime(long wallMs) {
    this.wallMs = wallMs;
    records.releaseDue(wallMs);
    rewinds.onTime(wallMs);
    if (records.counts.unscanned > 0 && wallMs >= records.wakeMs() && mayRewind()) {
      rewind();
    }
  }

  private boolean mayRewind() {
    return isRescanning()
        ? records.counts.available + records.counts.acquired > 0 && rewinds.isRescanSlow(wallMs)
        : wallMs >= rewinds.nextRewindMs();
  }

  /** Returns the wall-clock time before which no delayed record becomes available. */
  Optional<Long> nextDueMs() {
    scanOffset(); // passes the pages that have nothing due
    long tracked = records.counts.delayed > 0 ? records.nextDueMs() : Long.MAX_VALUE;
    long shelved =
        records.counts.unscanned > 0
            ? Math.max(records.wakeMs(), rewinds.nextRewindMs())
            : Long.MAX_VALUE;
    return Optional.of(Math.min(tracked, shelved)).filter(it -> it < Long.MAX_VALUE);
  }

  // ---- the scan

  /** Returns the offset at which the scan continues. */
  public long scanOffset() {
    if (isRescanning && scanned != searched) {
      long from = Math.max(scanned, logStart);
      scanned = Math.min(end, records.nextToRead(searched, from, this::keptMs));
      searched = scanned;
      if (scanned == end) {
        isRescanning = false;
        rewinds.onRescanEnd(wallMs);
      }
    }
    return scanned;
  }

  /** Returns the latest due time for which the scan reads a page. */
  private long keptMs(Page page) {
    if (keyOrder) {
      return Long.MAX_VALUE; // the scan must see the keys of the records that stay shelved
    }
    return page.from < localStart ? wallMs : cutoff.lastKeptMs(wallMs);
  }

  /**
   * Leaves the pending records up to {@code to} (exclusive) to a later scan, because the log cannot
   * provide them now. Returns false if later records depend on them, or are not pending yet.
   */
  public boolean passOver(long to, long untilMs) {
    boolean isPossible = !keyOrder && isRescanning();
    if (isPossible) {
      records.wakeAt(scanned, to, untilMs);
      scanned = Math.min(end, to);
    }
    return isPossible;
  }

  /** Returns the end (exclusive) of the pending records that share a page with an offset. */
  public long endOfPage(long offset) {
    return records.endOfPage(offset);
  }

  /** Returns whether the scan has yet to pass records that are already pending. */
  public boolean isRescanning() {
    return scanOffset() < end;
  }

  /** Reads the shelved records again. The others keep their state. */
  private void rewind() {
    scanned = 0;
    searched = -1;
    isRescanning = true;
    rewinds.onRewind(wallMs);
    cutoff.reset();
    lacksRoom = false;
    shelvedCounts = new ShelvedCounts();
    shelvedKeys.rewind();
    records.rewind();
  }

  /** Shelves all waiting records, so that they are read again before they are delivered. */
  void restartScan() {
    chains.clear();
    shelvedKeys = new ShelvedKeys(seed);
    rewind();
    records.forEach(
        0,
        end,
        record -> {
          if (record.state() == RecordState.UNSCANNED) {
            return;
          }
          boolean holdsKey = record.state() == RecordState.ACQUIRED && record.is(Flag.CHAINED);
          shelve(record, record.state() == RecordState.DELAYED ? record.dueMs() : 0);
          if (holdsKey && keyOrder) {
            chains.reserve(record);
          }
        });
  }

  /** Reads all records again, because a setting has changed their keys, times or visibility. */
  void invalidate() {
    restartScan();
    records.forgetDueTimes();
  }

  void setKeyOrder(boolean value) {
    keyOrder = value;
  }

  /** Limits the records that the next calls may track, and how many of them may be new. */
  public void allow(int tracked, int added) {
    room = tracked;
    roomForNew = added;
    lacksRoom = false;
  }

  /** Returns whether the scan has stopped at a record for which it had no room. */
  public boolean lacksRoom() {
    return lacksRoom;
  }

  /**
   * Reports the next record in the log. Offsets that the scan has passed are ignored. Returns false
   * if there is no room for the record, which must then be reported again.
   *
   * @param key empty if the record has no key or the group does not order by key
   * @param deliveryMs the wall-clock time before which the record is hidden, or 0
   */
  public boolean onRecord(long offset, Optional<ByteBuffer> key, long deliveryMs) {
    OptionalLong hash =
        key.isPresent() ? OptionalLong.of(KeyChains.hash(key.get())) : OptionalLong.empty();
    boolean isReadAgain = offset < end;
    boolean fits = onHashedRecord(offset, hash, deliveryMs);
    PendingRecord record = isReadAgain ? records.find(offset) : null;
    if (record != null && records.known.wouldStore(record)) {
      record.page().isDirty = true; // the next owner need not read it
    }
    return fits;
  }

  boolean onHashedRecord(long offset, OptionalLong key, long deliveryMs) {
    onNoRecords(offset, true);
    if (offset < scanOffset()) {
      return true;
    }
    PendingRecord known = offset < end ? records.open(offset) : null;
    if (offset < end && (known == null || !known.state().isPending())) {
      scanned = offset + 1; // completed since the scan found it
      return true;
    }
    boolean isHeld = known != null && known.state() != RecordState.UNSCANNED;
    boolean hasOwnTime = known != null && (known.failures() > 0 || known.is(Flag.EXPEDITED));
    long dueMs = known != null && hasOwnTime ? known.dueMs() : deliveryMs;
    long hash = key.orElse(0);
    Answer follows = key.isPresent() ? shelvedKeys.find(hash) : Answer.NO;
    boolean stays = follows != Answer.NO || (!isHeld && cutoff.shelves(dueMs, wallMs));
    if (known == null || !(stays || isHeld)) {
      lacksRoom = room == 0 || (known == null && roomForNew == 0);
      if (lacksRoom) {
        return false;
      }
      room--;
      roomForNew -= known == null ? 1 : 0;
    }
    PendingRecord record = known == null ? records.add(offset) : known;
    if (isRescanning) {
      rewinds.onRecordRescanned();
    }
    scanned = offset + 1;
    end = Math.max(end, scanned);
    record.setDueMs(dueMs);
    if (!stays) {
      record.set(Flag.SCANNED, true);
      if (key.isPresent()) {
        chains.append(record, hash);
      }
      if (!isHeld) {
        requeue(record);
      }
      return true;
    }
    // A record that follows a shelved one is read again together with it.
    records.wakeAt(record, follows == Answer.YES ? Long.MAX_VALUE : dueMs, true);
    if (!isHeld && (follows == Answer.YES || dueMs > wallMs)) {
      shelvedCounts.add(offset, follows == Answer.YES);
    }
    if (follows == Answer.UNKNOWN && dueMs <= wallMs) {
      shelvedKeys.ask(hash, offset);
    } else if (key.isPresent()) {
      shelvedKeys.add(hash);
    }
    return true;
  }

  /**
   * Reports a transaction marker, like {@link #onRecord}. As in Kafka, it is delivered, and the
   * client acknowledges it as a gap.
   */
  public boolean onMarker(long offset) {
    boolean fits = onRecord(offset, Optional.empty(), 0);
    PendingRecord record = records.find(offset);
    if (record != null) {
      record.set(Flag.MARKER, true);
    }
    return fits;
  }

  /**
   * Reports that the log has nothing to deliver from the scan offset up to {@code to} (exclusive).
   *
   * @param isDeletion whether compaction has removed the offsets, as opposed to aborted records
   */
  public void onNoRecords(long to, boolean isDeletion) {
    if (scanOffset() < Math.min(to, end)) {
      records.forEachOpened(
          scanned,
          to,
          record -> {
            if (record.state() == RecordState.ACQUIRED && !record.is(Flag.SCANNED)) {
              record.set(Flag.MISSING, true);
            } else if (record.state() == RecordState.UNSCANNED && isDeletion) {
              completeAsDeleted(record);
            } else if (record.state() == RecordState.UNSCANNED) {
              complete(record);
            }
          });
    }
    scanned = Math.max(scanned, to);
    end = Math.max(end, to);
  }

  /** Sets the first offset on the disk. Earlier records are read only when they are due. */
  public void onLocalStart(long offset) {
    localStart = offset > logStart ? offset : 0;
  }

  /**
   * Counts and drops the waiting records below the log start offset. The dead ones remain, because
   * they could otherwise not be told from those that a redrive has completed.
   */
  public void onLogStart(long offset) {
    if (offset <= logStart) {
      return;
    }
    records.forEachOpened(
        logStart,
        offset,
        record -> {
          if (record.state().isWaiting()) {
            completeAsDeleted(record);
          } else if (record.state() == RecordState.DEAD) {
            deletedDead++;
          }
        });
    records.settle();
    logStart = offset;
    searched = -1;
    if (end < offset) {
      deleted += offset - end;
      end = offset;
      scanned = offset;
    }
  }

  /** Forgets the dead records before an offset. */
  void forgetDead(long offset) {
    records.visit(
        0,
        offset,
        it -> it.dead > 0,
        record -> {
          if (record.state() == RecordState.DEAD) {
            deletedDead -= record.offset() < logStart ? 1 : 0;
            record.setState(RecordState.COMPLETE);
          }
          return true;
        });
  }

  /** Makes a completed offset pending again. Returns false if it is pending or not scanned yet. */
  boolean reopen(long offset) {
    PendingRecord known = offset < end ? records.open(offset) : null;
    if (offset >= end || (known != null && known.state().isPending())) {
      return false;
    }
    if (known != null) {
      deletedDead -= offset < logStart ? 1 : 0;
      known.setState(RecordState.COMPLETE);
    }
    records.wakeAt(records.add(offset), 0, false);
    return true;
  }

  // ---- the shelf

  /** Forgets what the scan has found out about a record, until {@code dueMs} at the latest. */
  private void shelve(PendingRecord record, long dueMs) {
    record.clearScanFlags();
    if (record.state().isWaiting()) {
      record.setState(RecordState.UNSCANNED);
    }
    records.wakeAt(record, dueMs, record.offset() < scanned);
  }

  /**
   * Shelves the later half of the delayed records, if that is worthwhile. Returns whether it did.
   *
   * @param isFull whether there is no memory for more records
   */
  public boolean shelveDelayed(boolean isFull) {
    int waiting = cutoff.moveToMedian(isFull, wallMs);
    if (waiting == 0) {
      return false;
    }
    shelvedKeys.growTo(waiting / 6);
    records.forEachHead(this::shelveFromCutoff);
    chains.trim();
    records.settle();
    lacksRoom = false;
    return true;
  }

  private void shelveFromCutoff(PendingRecord head) {
    PendingRecord kept = cutoff.lastKept(head, wallMs);
    PendingRecord next = kept == null ? head : chains.successor(kept);
    if (next != null && next.is(Flag.CHAINED)) {
      chains.cut(next.key(), kept);
      if (next.offset() < scanned) {
        shelvedKeys.add(next.key());
      }
    }
    for (long dueMs = next == null ? 0 : next.dueMs(); next != null; dueMs = Long.MAX_VALUE) {
      PendingRecord record = next;
      next = chains.successor(record);
      if (record.offset() < scanned && record.state().isWaiting()) {
        shelvedCounts.add(record.offset(), record.state() == RecordState.BLOCKED);
      }
      shelve(record, dueMs);
    }
  }

  // ---- transitions

  /** Lets a record that no member holds wait for its next delivery. */
  void requeue(PendingRecord record) {
    if (record.offset() < logStart || record.is(Flag.MISSING)) {
      completeAsDeleted(record);
    } else if (record.is(Flag.OVERTAKEN)) {
      record.setState(RecordState.BLOCKED);
      restartScan();
    } else if (!record.is(Flag.SCANNED)) {
      chains.removeHead(record);
      record.setState(RecordState.UNSCANNED);
      shelve(record, record.dueMs());
    } else if (record.is(Flag.HAS_PREDECESSOR)) {
      record.setState(RecordState.BLOCKED);
    } else if (record.dueMs() > wallMs) {
      records.delay(record, record.dueMs());
    } else {
      record.setState(RecordState.AVAILABLE);
    }
  }

  void completeAsDead(PendingRecord record) {
    complete(record);
    record.setState(RecordState.DEAD);
    deletedDead += record.offset() < logStart ? 1 : 0;
  }

  void completeAsDeleted(PendingRecord record) {
    deleted += record.is(Flag.MARKER) ? 0 : 1;
    complete(record);
  }

  /** Completes a record, and unblocks the next record of its key. */
  void complete(PendingRecord record) {
    Check.that(record.lock() == null, "a completed record is still locked");
    record.setState(RecordState.COMPLETE);
    if (record.is(Flag.HAS_PREDECESSOR) || record.is(Flag.OVERTAKEN)) {
      restartScan();
      return;
    }
    if (keyOrder && !record.is(Flag.SCANNED) && record.offset() < scanned) {
      records.wakeAt(record, 0, true); // shelved records may have waited for it
    }
    PendingRecord successor = chains.removeHead(record);
    if (successor != null && successor.state() == RecordState.BLOCKED) {
      requeue(successor);
    }
  }
}
