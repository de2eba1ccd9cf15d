package io.dure.runtime.durability;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Limits the bytes past the recovery points of all logs of one event loop, which a restart after an
 * unclean shutdown must read and rewrite. Above the limit, the log that is furthest behind advances
 * its recovery point, because that costs the same for every log. Accessed only from that loop.
 */
public final class RecoveryBacklog {
  /** A log, compared by identity. */
  interface Log {
    /** Returns the bytes past the log's recovery point. */
    long bytesToRecover();

    /** Requests a flush that writes a recovery point. */
    void advanceRecoveryPoint();
  }

  private static final class Entry {
    private final Log log;

    /** Orders entries of equal rank. */
    private final long sequence;

    /** The bytes when the entry was sorted. Sorting it at each append would be expensive. */
    private final long rank;

    private long bytes;

    Entry(Log log, long bytes, long sequence) {
      this.log = log;
      this.sequence = sequence;
      this.rank = bytes;
      this.bytes = bytes;
    }
  }

  private final long limitBytes;
  private final Map<Log, Entry> entries = new HashMap<>();
  private final TreeSet<Entry> bySize =
      new TreeSet<>(
          Comparator.comparingLong((Entry it) -> it.rank).thenComparingLong(it -> it.sequence));

  /** The logs that were told to advance. They are not counted until a flush completes. */
  private final Set<Log> advancing = new HashSet<>();

  private long totalBytes;
  private long sequence;

  public RecoveryBacklog(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /**
   * Like {@link #update}, after an append. The log is sorted again once it has grown by a quarter.
   */
  void onAppended(Log log, int bytes) {
    Entry entry = entries.get(log);
    if (entry == null
        || entry.bytes + bytes > entry.rank + entry.rank / 4
        || totalBytes + bytes > limitBytes) {
      update(log);
    } else {
      entry.bytes += bytes;
      totalBytes += bytes;
    }
  }

  /** Counts the log's current bytes, and enforces the limit. */
  void update(Log log) {
    if (advancing.contains(log)) {
      return;
    }
    remove(log);
    var entry = new Entry(log, log.bytesToRecover(), sequence++);
    if (entry.bytes > 0) {
      entries.put(log, entry);
      bySize.add(entry);
      totalBytes += entry.bytes;
    }
    while (totalBytes > limitBytes) {
      Log furthest = bySize.last().log;
      remove(furthest);
      advancing.add(furthest);
      furthest.advanceRecoveryPoint();
    }
  }

  /** Like {@link #update}, after a flush, which may have started too early to advance the log. */
  void onFlushed(Log log) {
    advancing.remove(log);
    update(log);
  }

  /** Stops counting a log. */
  void remove(Log log) {
    advancing.remove(log);
    Entry entry = entries.remove(log);
    if (entry != null) {
      bySize.remove(entry);
      totalBytes -= entry.bytes;
    }
  }
}
