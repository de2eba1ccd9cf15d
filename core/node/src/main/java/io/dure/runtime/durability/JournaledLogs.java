package io.dure.runtime.durability;

import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.loop.Loop;
import java.util.function.DoubleSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * The logs of one event loop that use the journal. Their writes start in {@link WriteRounds}. Their
 * segments are written in step with the journal and the tail cache, and a round waits while those
 * writes are late, which slows the producers before either is full. Accessed only from that loop.
 *
 * <p>Every log is flushed once while the journal fills 1.75 files or the cache's size is appended.
 *
 * <p>A segment is written in pieces of up to 2 MiB. File systems that reject {@code O_DIRECT} use
 * the page cache.
 */
public final class JournaledLogs {
  /** Every log is flushed once while the journal fills this many of its four files. */
  static final double FILES_PER_PASS = 1.75;

  private final DoubleSupplier filledFiles;
  private final IntSupplier cacheBytes;
  private final DeferredFlushes queue;
  private final WriteRounds rounds;

  private double countedFiles;
  private long uncountedBytes;

  /**
   * @param filledFiles see {@link Journal#filledFiles}
   * @param cacheBytes the memory for unwritten records, or 0. Every log is also flushed once while
   *     this many bytes are appended, so about half of it is used
   */
  public JournaledLogs(
      Loop loop,
      FlushQueue flushes,
      LongSupplier nowMs,
      DoubleSupplier filledFiles,
      IntSupplier cacheBytes) {
    this.filledFiles = filledFiles;
    this.cacheBytes = cacheBytes;
    this.rounds = new WriteRounds(loop, flushes, nowMs, this::isLate);
    this.queue = new DeferredFlushes(nowMs, 1, rounds::resume);
  }

  DeferredFlushes queue() {
    return queue;
  }

  WriteRounds rounds() {
    return rounds;
  }

  void onAppended(int bytes) {
    uncountedBytes += bytes;
    rounds.onAppended(bytes);
  }

  private boolean isLate() {
    advance();
    return queue.isLate();
  }

  public void onTick() {
    advance();
    queue.onTick();
  }

  private void advance() {
    double filled = filledFiles.getAsDouble();
    double ofJournal = (filled - countedFiles) / FILES_PER_PASS;
    int memory = cacheBytes.getAsInt();
    double ofCache = memory == 0 ? 0 : (double) uncountedBytes / memory;
    countedFiles = filled;
    uncountedBytes = 0;
    queue.advance(Math.max(ofJournal, ofCache));
  }
}
