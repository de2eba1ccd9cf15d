package io.dure.share.core;

import io.dure.share.core.PendingRecord.Flag;
import io.dure.text.ProgramName;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Describes and changes single records of a share-partition, on behalf of operators. */
public final class RecordRemedies {
  /** Where a record stands. */
  public enum Standing {
    /** The scan has not reached the offset. */
    NOT_READ,
    /** It is pending, but its key and delivery time are only in the log. */
    SHELVED,
    BLOCKED,
    DELAYED,
    AVAILABLE,
    IN_FLIGHT,
    /** Its dead letter is not committed yet. */
    ARCHIVING,
    DEAD,
    /** It was accepted or skipped. */
    COMPLETED,
    /** It is completed or dead, but older than the known dead records. */
    UNKNOWN,
    DELETED
  }

  /**
   * One record.
   *
   * @param failures the deliveries that have ended without an acceptance; 0 unless it is pending
   * @param dueMs the wall-clock time at which it is or was due, or 0; empty if its delivery time
   *     applies and is only in the log
   * @param blocksKey whether a later record is known to wait for it
   */
  public record Entry(
      long offset,
      Standing standing,
      int failures,
      Optional<Long> dueMs,
      Optional<String> holder,
      boolean blocksKey) {
    /** Returns the entry of a record that is not pending. */
    public static Entry of(long offset, Standing standing) {
      return new Entry(offset, standing, 0, Optional.empty(), Optional.empty(), false);
    }
  }

  private final SharePartition core;
  private final Window window;
  private final PendingRecords records;
  private final Locks locks;
  private final long deadFrom;

  RecordRemedies(SharePartition core, Window window, Locks locks, long deadFrom) {
    this.core = core;
    this.window = window;
    this.records = window.records;
    this.locks = locks;
    this.deadFrom = deadFrom;
  }

  /** Describes each of the offsets, which should be in ascending order. */
  public List<Entry> describe(List<Long> offsets) {
    return describe(offsets, Set.of());
  }

  /**
   * @param removed the offsets from the log start offset on at which the log has no record
   */
  public List<Entry> describe(List<Long> offsets, Set<Long> removed) {
    List<Entry> entries =
        offsets.stream().map(it -> removed.contains(it) ? describeGone(it) : describe(it)).toList();
    records.settle();
    return entries;
  }

  private Entry describe(long offset) {
    PendingRecord record = records.open(offset);
    if (offset < window.logStart() && (record == null || record.state() == RecordState.DEAD)) {
      return describeGone(offset);
    } else if (record != null) {
      return entry(record);
    } else if (offset >= window.end()) {
      return Entry.of(offset, Standing.NOT_READ);
    }
    return Entry.of(offset, offset < deadFrom ? Standing.UNKNOWN : Standing.COMPLETED);
  }

  /**
   * Describes a record that the log no longer has. Pending records that were deleted are only
   * counted, so a completion is certain only while that count is zero.
   */
  private Entry describeGone(long offset) {
    boolean isCompleted =
        offset >= deadFrom
            && offset < window.end()
            && window.deleted() == 0
            && records.open(offset) == null;
    return Entry.of(offset, isCompleted ? Standing.COMPLETED : Standing.DELETED);
  }

  /**
   * Describes a record that is retried beyond the delivery limit, with the remedy. To be cheap, it
   * examines only the oldest pending record and the one that has failed last.
   */
  Optional<String> failingRecord(Optional<Long> lastFailing) {
    if (core.settings().isLimitFinal() || records.counts.pending == 0) {
      return Optional.empty();
    }
    return describe(List.of(window.start(), lastFailing.orElse(window.start()))).stream()
        .filter(it -> it.standing() != Standing.ARCHIVING)
        .filter(it -> core.settings().isBeyondLimit(it.failures()))
        .findFirst()
        .map(it ->
            ("The record at offset %d has failed %d times, and is retried until it succeeds."
                    + " Repair its workers, skip it with %s queue skip, or give the group a"
                    + " dead-letter topic with %3$s queue create.")
                .formatted(it.offset(), it.failures(), ProgramName.DURE));
  }

  /** Returns the value by which key order identifies a key. */
  public static long keyHash(ByteBuffer key) {
    return KeyChains.hash(key);
  }

  /** Returns the first pending records from {@code offset} on. */
  public List<Entry> pending(long offset, int max) {
    return list(offset, max, it -> it.pending > 0, it -> it.state().isPending());
  }

  /** Returns the first dead records from {@code offset} on, without the deleted ones. */
  public List<Entry> dead(long offset, int max) {
    return list(
        Math.max(offset, window.logStart()),
        max,
        it -> it.dead > 0,
        it -> it.state() == RecordState.DEAD);
  }

  /** Returns the first records that block their key and are not blocked themselves. */
  public List<Entry> blocking(int max) {
    return list(0, max, it -> it.tracked() > it.blocked, RecordRemedies::blocksKey);
  }

  private List<Entry> list(
      long from, int max, Predicate<StateCounts> pages, Predicate<PendingRecord> matches) {
    List<Entry> entries = new ArrayList<>();
    records.visit(
        from,
        Long.MAX_VALUE,
        pages,
        record -> {
          if (matches.test(record)) {
            entries.add(entry(record));
          }
          return entries.size() < max;
        });
    records.settle();
    return entries;
  }

  private static boolean blocksKey(PendingRecord record) {
    return record.state().isPending()
        && record.is(Flag.HAS_SUCCESSOR)
        && !record.is(Flag.HAS_PREDECESSOR);
  }

  private Entry entry(PendingRecord record) {
    Standing standing =
        switch (record.state()) {
          case UNSCANNED -> Standing.SHELVED;
          case BLOCKED -> Standing.BLOCKED;
          case DELAYED -> Standing.DELAYED;
          case AVAILABLE -> Standing.AVAILABLE;
          case ACQUIRED -> Standing.IN_FLIGHT;
          case REJECTED, EXHAUSTED, DISCARDED -> Standing.ARCHIVING;
          case DEAD -> Standing.DEAD;
          case COMPLETE -> Standing.COMPLETED;
        };
    return new Entry(
        record.offset(),
        standing,
        record.state().isPending() ? record.failures() : 0,
        standing != Standing.SHELVED || record.failures() > 0 || record.is(Flag.EXPEDITED)
            ? Optional.of(record.dueMs())
            : Optional.empty(),
        Optional.ofNullable(record.lock()).map(it -> it.memberId),
        blocksKey(record));
  }

  /** Returns the first records that wait, beginning with the first that may be due. */
  public List<Entry> due(int max) {
    return list(window.firstDueOffset(), max, it -> it.pending > 0, it -> it.state().isWaiting());
  }

  // Each remedy ends the record's lock, and returns false unless it is waiting or in flight.

  /** Ends a record's delay. It still waits for earlier records of its key. */
  public boolean retry(long offset) {
    return change(
        offset,
        record -> {
          record.setDueMs(0);
          record.set(Flag.EXPEDITED, true);
          record.page().isDirty = true;
          window.requeue(record);
        });
  }

  /** Completes a record as if it had been accepted. */
  public boolean skip(long offset) {
    return change(offset, window::complete);
  }

  /** Counts a record that the log no longer has as deleted. */
  public boolean dropDeleted(long offset) {
    return change(offset, window::completeAsDeleted);
  }

  /** Archives a record as if it had been rejected. */
  public boolean discard(long offset) {
    return change(
        offset,
        record -> {
          record.setFailures(record.failures() + (record.state() == RecordState.ACQUIRED ? 1 : 0));
          core.archive(record, RecordState.DISCARDED);
        });
  }

  private boolean change(long offset, Consumer<PendingRecord> action) {
    PendingRecord record = records.open(offset);
    boolean applies =
        record != null && (record.state().isWaiting() || record.state() == RecordState.ACQUIRED);
    if (record != null && applies) {
      locks.unlock(record);
      action.accept(record);
    }
    records.settle();
    return applies;
  }
}
