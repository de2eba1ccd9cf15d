package io.dure.log.format;

import io.dure.base.Check;
import java.util.ArrayList;
import java.util.List;

/**
 * Maps the offsets of a log to the leader epochs that wrote them; the equivalent of Kafka's leader
 * epoch cache. Immutable.
 *
 * <p>Each epoch has a single leader, which never writes the same offset twice. Two logs that
 * contain a record with the same epoch and offset are therefore identical up to that record; {@link
 * #commonEndWith} relies on this.
 *
 * @param entries ascending by epoch and start offset; the first starts at or before {@code start}
 * @param start the first retained offset (inclusive)
 * @param end the offset after the last record (exclusive)
 */
public record EpochHistory(List<Entry> entries, long start, long end) {
  /** Records from {@code start} (inclusive) to the next entry's start belong to {@code epoch}. */
  public record Entry(int epoch, long start) {}

  public static final EpochHistory EMPTY = new EpochHistory(List.of(), 0, 0);

  public EpochHistory {
    entries = List.copyOf(entries);
    Check.that(
        start <= end, "log start offset %d is greater than the log end offset %d", start, end);
  }

  /**
   * Returns whether the entries are ascending and consistent with the start and end offsets. Used
   * to validate input from another broker.
   */
  public boolean isWellFormed() {
    return start >= 0
        && (entries.isEmpty() || entries.getFirst().start() <= start)
        && isAscending(entries, end);
  }

  /**
   * Returns whether epochs and start offsets are non-negative and ascending, and all entries start
   * before {@code end}.
   */
  static boolean isAscending(List<Entry> entries, long end) {
    var previous = new Entry(-1, -1);
    for (Entry entry : entries) {
      if (entry.epoch() <= previous.epoch() || entry.start() <= previous.start()) {
        return false;
      }
      previous = entry;
    }
    return previous.start() < end;
  }

  /** Returns the history of an empty log whose next record has offset {@code start}. */
  public static EpochHistory emptyAt(long start) {
    return new EpochHistory(List.of(), start, start);
  }

  /** Returns the epoch of the last record, or -1 if the log is empty. */
  public int lastEpoch() {
    return entries.isEmpty() ? -1 : entries.getLast().epoch();
  }

  public LogPosition position() {
    return new LogPosition(lastEpoch(), end);
  }

  /**
   * Returns the history after appending records of {@code epoch} up to {@code newEnd} (exclusive).
   */
  public EpochHistory append(int epoch, long newEnd) {
    Check.that(
        newEnd > end, "new end offset %d is not greater than the log end offset %d", newEnd, end);
    if (epoch == lastEpoch()) {
      return new EpochHistory(entries, start, newEnd);
    }
    Check.that(epoch > lastEpoch(), "epoch %d is lower than the last epoch %d", epoch, lastEpoch());
    var longer = new ArrayList<Entry>(entries);
    longer.add(new Entry(epoch, end));
    return new EpochHistory(longer, start, newEnd);
  }

  /** Returns this history with the later offsets of another, which must continue it. */
  public EpochHistory extendedBy(EpochHistory later) {
    EpochHistory all = this;
    for (Entry entry : later.entries) {
      long entryEnd = later.endOf(entry.epoch()).end();
      all = entryEnd > all.end ? all.append(entry.epoch(), entryEnd) : all;
    }
    return all;
  }

  /**
   * Returns the history after truncating the log to {@code newEnd} (exclusive), or this history if
   * the log is already shorter.
   */
  public EpochHistory truncateTo(long newEnd) {
    if (newEnd >= end) {
      return this;
    }
    Check.that(
        newEnd >= start,
        "cannot truncate to offset %d, which is below the log start offset %d",
        newEnd,
        start);
    if (newEnd == start) {
      return emptyAt(start);
    }
    return new EpochHistory(
        entries.stream().filter(e -> e.start() < newEnd).toList(), start, newEnd);
  }

  /** Returns the history after deleting the records before {@code newStart}. */
  public EpochHistory startAt(long newStart) {
    if (newStart <= start) {
      return this;
    }
    Check.that(
        newStart <= end, "start offset %d is greater than the log end offset %d", newStart, end);
    if (newStart == end) {
      return emptyAt(end);
    }
    int first = indexAt(newStart);
    return new EpochHistory(entries.subList(first, entries.size()), newStart, end);
  }

  /** Returns the epoch of the record at {@code offset}, or -1 if the offset is not in the log. */
  public int epochAt(long offset) {
    return offset < start || offset >= end ? -1 : entries.get(indexAt(offset)).epoch();
  }

  /**
   * Returns whether this log continues one that ends at {@code position}: it has that log's last
   * record, or begins after it. A position without an epoch is compared only by its offset.
   */
  public boolean continues(LogPosition position) {
    return position.end() <= start
        || (position.end() <= end
            && (position.lastEpoch() < 0 || epochAt(position.end() - 1) == position.lastEpoch()));
  }

  /**
   * Returns the end offset (exclusive) of the largest epoch at or below {@code epoch}, as required
   * by OffsetForLeaderEpoch (KIP-320). Returns epoch -1 and the log start offset if all records
   * have later epochs.
   */
  public LogPosition endOf(int epoch) {
    if (epoch >= lastEpoch()) {
      return position();
    }
    for (int i = entries.size() - 2; i >= 0; i--) {
      if (entries.get(i).epoch() <= epoch) {
        return new LogPosition(entries.get(i).epoch(), entries.get(i + 1).start());
      }
    }
    return new LogPosition(-1, start);
  }

  /**
   * Returns the largest offset (exclusive) up to which both logs contain the same records. If they
   * share no epoch, records below either log's start offset are assumed to be equal because they
   * were committed, so the result is at least the larger start offset if both logs reach it.
   */
  public long commonEndWith(EpochHistory other) {
    for (int i = entries.size() - 1; i >= 0; i--) {
      int epoch = entries.get(i).epoch();
      for (int j = other.entries.size() - 1; j >= 0 && other.entries.get(j).epoch() >= epoch; j--) {
        if (other.entries.get(j).epoch() == epoch) {
          return Math.min(entryEnd(i), other.entryEnd(j));
        }
      }
    }
    return Math.min(Math.max(start, other.start), Math.min(end, other.end));
  }

  private long entryEnd(int i) {
    return i + 1 < entries.size() ? entries.get(i + 1).start() : end;
  }

  /**
   * Returns the index of the last entry that starts at or before {@code offset}, or 0 if no entry
   * does.
   */
  private int indexAt(long offset) {
    int low = 0;
    int high = entries.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (entries.get(middle).start() <= offset) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }
}
