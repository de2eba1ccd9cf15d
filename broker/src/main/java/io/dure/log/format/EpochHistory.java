package io.dure.log.format;

import io.dure.base.Check;
import java.util.ArrayList;
import java.util.List;

/**
 * Which leader epoch wrote which offsets of a log; Kafka's leader epoch cache. Immutable.
 *
 * <p>One leader writes an epoch, and never writes an offset of it twice. So two logs that hold a
 * record of the same epoch at the same offset are equal up to there; {@link #commonEndWith} relies
 * on that.
 *
 * @param entries ascending in epoch and start; the first starts at or before {@code start}
 * @param start the first offset kept (inclusive)
 * @param end the offset after the last record (exclusive)
 */
public record EpochHistory(List<Entry> entries, long start, long end) {
  /** Records from {@code start} (inclusive) to the next entry's start belong to {@code epoch}. */
  public record Entry(int epoch, long start) {}

  public static final EpochHistory EMPTY = new EpochHistory(List.of(), 0, 0);

  public EpochHistory {
    entries = List.copyOf(entries);
    Check.that(start <= end, "log start %d past its end %d", start, end);
  }

  /** Whether the entries ascend and fit the start and the end; for input from another node. */
  public boolean isWellFormed() {
    return start >= 0
        && (entries.isEmpty() || entries.getFirst().start() <= start)
        && ascend(entries, end);
  }

  /** Whether epochs and starts ascend from 0, and all entries start before {@code end}. */
  static boolean ascend(List<Entry> entries, long end) {
    var previous = new Entry(-1, -1);
    for (Entry entry : entries) {
      if (entry.epoch() <= previous.epoch() || entry.start() <= previous.start()) {
        return false;
      }
      previous = entry;
    }
    return previous.start() < end;
  }

  /** An empty log whose next record has offset {@code start}. */
  public static EpochHistory emptyAt(long start) {
    return new EpochHistory(List.of(), start, start);
  }

  /** The epoch of the last record, or -1 when there is none. */
  public int lastEpoch() {
    return entries.isEmpty() ? -1 : entries.getLast().epoch();
  }

  public LogPosition position() {
    return new LogPosition(lastEpoch(), end);
  }

  /** The history after records of {@code epoch} were appended up to {@code newEnd} (exclusive). */
  public EpochHistory append(int epoch, long newEnd) {
    Check.that(newEnd > end, "append ends at %d, not past %d", newEnd, end);
    if (epoch == lastEpoch()) {
      return new EpochHistory(entries, start, newEnd);
    }
    Check.that(epoch > lastEpoch(), "epoch %d after epoch %d", epoch, lastEpoch());
    var longer = new ArrayList<Entry>(entries);
    longer.add(new Entry(epoch, end));
    return new EpochHistory(longer, start, newEnd);
  }

  /**
   * The history after the log was cut to {@code newEnd} (exclusive); unchanged if it ends before.
   */
  public EpochHistory truncateTo(long newEnd) {
    if (newEnd >= end) {
      return this;
    }
    Check.that(newEnd >= start, "cut to %d before the start %d", newEnd, start);
    if (newEnd == start) {
      return emptyAt(start);
    }
    return new EpochHistory(
        entries.stream().filter(e -> e.start() < newEnd).toList(), start, newEnd);
  }

  /** The history after the records before {@code newStart} were deleted. */
  public EpochHistory startAt(long newStart) {
    if (newStart <= start) {
      return this;
    }
    Check.that(newStart <= end, "start %d past the end %d", newStart, end);
    if (newStart == end) {
      return emptyAt(end);
    }
    int first = indexAt(newStart);
    return new EpochHistory(entries.subList(first, entries.size()), newStart, end);
  }

  /** The epoch of the record at {@code offset}, or -1 when that offset is not in the log. */
  public int epochAt(long offset) {
    return offset < start || offset >= end ? -1 : entries.get(indexAt(offset)).epoch();
  }

  /**
   * The end (exclusive) of the last epoch at or below {@code epoch}, as OffsetForLeaderEpoch asks
   * (KIP-320); epoch -1 and the log's start when all records are of later epochs.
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
   * The largest end (exclusive) up to which both logs hold the same records. Where they share no
   * epoch, records from before either log's start are taken as equal (they were committed), so the
   * answer is at least the larger start whenever both reach it.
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

  /** The last entry that starts at or before {@code offset}, or the first one. */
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
