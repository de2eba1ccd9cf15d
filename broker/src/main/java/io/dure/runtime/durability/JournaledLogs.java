package io.dure.runtime.durability;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * The logs of one event loop whose newest records are durable only in the journal. Nobody waits for
 * their flushes, so they are flushed one at a time, the oldest first, and one in a tick unless the
 * journal needs room. So they seldom delay a write to the journal, and their cost does not grow
 * with the number of logs. Accessed only from that loop.
 */
public final class JournaledLogs {
  /** A log is flushed after this time, also if the journal has room. */
  static final long AGE_MS = 1_000;

  /** A log that waits for its turn. */
  @FunctionalInterface
  interface Log {
    /** Flushes the log, and runs {@code done} when that has ended, with or without success. */
    void flush(Runnable done);
  }

  /**
   * @param file the journal's newest file at that time; no older one has unflushed records of the
   *     log
   */
  private record Since(long ms, int file) {}

  private final LongSupplier nowMs;
  private final IntSupplier newestFile;
  private final IntSupplier wantedFile;
  private final SequencedMap<Log, Since> waiting = new LinkedHashMap<>();
  private boolean tickUnused;
  private boolean flushing;

  /**
   * @param newestFile the number of the journal's newest file
   * @param wantedFile the journal soon needs its files up to this number again
   */
  public JournaledLogs(LongSupplier nowMs, IntSupplier newestFile, IntSupplier wantedFile) {
    this.nowMs = nowMs;
    this.newestFile = newestFile;
    this.wantedFile = wantedFile;
  }

  /** A log has records that no flush under way includes. */
  void add(Log log) {
    waiting.putIfAbsent(log, new Since(nowMs.getAsLong(), newestFile.getAsInt()));
  }

  /** A log is flushed or closed out of turn. */
  void remove(Log log) {
    waiting.remove(log);
  }

  public void onTick() {
    tickUnused = true;
    flushNext();
  }

  /** Flushes the oldest log if it keeps a full file of the journal in use, or is old enough. */
  public void flushNext() {
    if (flushing || waiting.isEmpty()) {
      return;
    }
    Since since = waiting.firstEntry().getValue();
    boolean due = since.file() < newestFile.getAsInt() || nowMs.getAsLong() >= since.ms() + AGE_MS;
    if (!(due && tickUnused) && since.file() > wantedFile.getAsInt()) {
      return;
    }
    tickUnused = false;
    flushing = true;
    waiting.pollFirstEntry().getKey().flush(this::onFlushed);
  }

  private void onFlushed() {
    flushing = false;
    flushNext();
  }
}
