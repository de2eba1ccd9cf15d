package io.dure.runtime.durability;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * The logs of one event loop whose newest records are durable only in the journal. They are flushed
 * oldest first, in step with the journal, so that each flush is large and they never come all at
 * once. Accessed only from that loop.
 */
public final class JournaledLogs {
  /** Each tick flushes one log that has waited for this time, even if the journal has space. */
  static final long MAX_AGE_MS = 1_000;

  /** Every log is flushed once while the journal fills this many of its four files. */
  static final double FILES_PER_PASS = 1.75;

  /** Leaves flush threads to the writes for which requests wait. */
  static final int MAX_FLUSHES = 6;

  private static final long DELAY_PER_FLUSH_NS = 1_000_000;
  private static final long MAX_DELAY_NS = 200_000_000;

  /** A log that is queued for flushing. */
  @FunctionalInterface
  interface Log {
    /** Flushes the log and runs {@code done} when the flush completes or fails. */
    void flush(Runnable done);
  }

  private record QueuedAt(long ms, double filledFiles) {}

  private final LongSupplier nowMs;
  private final DoubleSupplier filledFiles;
  private final SequencedMap<Log, QueuedAt> waiting = new LinkedHashMap<>();
  private double countedFiles;

  /** The number of flushes that should have started by now. */
  private double due;

  /** The flushes that were due at the previous tick and had not started at the latest one. */
  private double overdue;

  private int flushing;

  /**
   * @param filledFiles see {@link Journal#filledFiles}
   */
  public JournaledLogs(LongSupplier nowMs, DoubleSupplier filledFiles) {
    this.nowMs = nowMs;
    this.filledFiles = filledFiles;
  }

  /** Queues a log that has records not covered by any flush in progress. */
  void add(Log log) {
    waiting.computeIfAbsent(log, _ -> new QueuedAt(nowMs.getAsLong(), filledFiles.getAsDouble()));
  }

  /** Removes a log that is flushed or closed outside of this queue. */
  void remove(Log log) {
    if (waiting.remove(log) != null) {
      due = Math.max(0, due - 1);
    }
  }

  /** Returns an interval between journal writes that lets the flushes catch up. */
  public long delayNs() {
    return Math.min(MAX_DELAY_NS, ((long) overdue) * DELAY_PER_FLUSH_NS);
  }

  public void onTick() {
    overdue = due;
    double filled = filledFiles.getAsDouble();
    due = Math.min(waiting.size(), due + waiting.size() * (filled - countedFiles) / FILES_PER_PASS);
    countedFiles = filled;
    if (flushing == 0 && !waiting.isEmpty() && nowMs.getAsLong() >= oldest().ms() + MAX_AGE_MS) {
      due = Math.max(due, 1);
    }
    flushDue();
  }

  private QueuedAt oldest() {
    return waiting.firstEntry().getValue();
  }

  private void flushDue() {
    while (flushing < MAX_FLUSHES
        && !waiting.isEmpty()
        && (due >= 1 || countedFiles > oldest().filledFiles() + FILES_PER_PASS)) {
      due = Math.max(0, due - 1);
      flushing++;
      waiting.pollFirstEntry().getKey().flush(this::onFlushed);
    }
  }

  private void onFlushed() {
    flushing--;
    flushDue();
  }
}
