package io.dure.runtime.durability;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * The logs of one event loop whose newest records are durable only in the journal. No request waits
 * for their flushes, so they are flushed one at a time, oldest first, and at most one per tick
 * unless the journal needs space. As a result they rarely delay a journal write, and their cost
 * does not grow with the number of logs. Accessed only from that loop.
 */
public final class JournaledLogs {
  /** A log is flushed after this time even if the journal has space. */
  static final long MAX_AGE_MS = 1_000;

  /** A log that is queued for flushing. */
  @FunctionalInterface
  interface Log {
    /** Flushes the log and runs {@code done} when the flush completes or fails. */
    void flush(Runnable done);
  }

  /**
   * The time at which a log was queued.
   *
   * @param file the newest journal file at that time; no older file contains unflushed records of
   *     the log
   */
  private record QueuedAt(long ms, int file) {}

  private final LongSupplier nowMs;
  private final IntSupplier newestFile;
  private final IntSupplier wantedFile;
  private final SequencedMap<Log, QueuedAt> waiting = new LinkedHashMap<>();
  private boolean tickUnused;
  private boolean flushing;

  /**
   * Creates the queue.
   *
   * @param newestFile the number of the newest journal file
   * @param wantedFile the number up to which the journal will soon need to reuse its files
   */
  public JournaledLogs(LongSupplier nowMs, IntSupplier newestFile, IntSupplier wantedFile) {
    this.nowMs = nowMs;
    this.newestFile = newestFile;
    this.wantedFile = wantedFile;
  }

  /** Queues a log that has records not covered by any flush in progress. */
  void add(Log log) {
    waiting.putIfAbsent(log, new QueuedAt(nowMs.getAsLong(), newestFile.getAsInt()));
  }

  /** Removes a log that is flushed or closed outside of this queue. */
  void remove(Log log) {
    waiting.remove(log);
  }

  public void onTick() {
    tickUnused = true;
    flushNext();
  }

  /**
   * Flushes the oldest log if it keeps a full journal file in use or has reached the maximum age.
   */
  public void flushNext() {
    if (flushing || waiting.isEmpty()) {
      return;
    }
    QueuedAt since = waiting.firstEntry().getValue();
    boolean due =
        since.file() < newestFile.getAsInt() || nowMs.getAsLong() >= since.ms() + MAX_AGE_MS;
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
