package io.dure.durability;

import io.dure.log.format.BatchSpan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The unflushed appends of one log, and how far the journal covers them. The range that is
 * acknowledged through the journal starts at the log's flushed offset and has no gaps. Owned by one
 * {@link Durability}, from the first append until the log becomes idle or is truncated.
 */
final class JournalBacklog {
  /**
   * A log stops using the journal while it still needs a file that is this many files behind the
   * newest.
   */
  private static final int MAX_FILES_BEHIND = 3;

  /**
   * A log whose very first append has this size is busy at once. Its producer fills its batches, so
   * more appends follow, and a wrong guess costs only one mark in the life of the log.
   */
  private static final int BUSY_START_BYTES = 8 << 10;

  private final JournalLimits limits;

  /** The newest appends, which are neither flushed nor passed to the journal. */
  private final List<BatchSpan> pending = new ArrayList<>(0);

  private int pendingBytes;
  private long appends;

  /** Records before this offset are not in the journal, so only a flush makes them durable. */
  private long gapEnd;

  /** The oldest journal file with unflushed records of the log. File numbers start at 1. */
  private int oldestFile;

  /**
   * @param from the offset of the first append
   */
  JournalBacklog(JournalLimits limits, long from) {
    this.limits = limits;
    this.gapEnd = from;
  }

  void onAppended(BatchSpan records) {
    boolean startsBusy = records.from() == 0 && records.sizeBytes() >= BUSY_START_BYTES;
    appends += startsBusy ? limits.minAppends() : 1;
    pending.add(records);
    pendingBytes += records.sizeBytes();
    if (pendingBytes > limits.maxEntryBytes()) {
      bypass(records.end());
    }
  }

  int pendingBytes() {
    return pendingBytes;
  }

  /** Leaves everything before {@code end}, and all pending appends, to a flush of the log. */
  void bypass(long end) {
    gapEnd = Math.max(gapEnd, pending.isEmpty() ? end : Math.max(end, pending.getLast().end()));
    pending.clear();
    pendingBytes = 0;
  }

  /** Leaves the pending appends, which retain their whole requests, to a flush of the log. */
  void dropPending() {
    bypass(gapEnd);
  }

  /** Returns whether the log has had enough appends to justify the cost of a mark. */
  boolean isBusy() {
    return appends >= limits.minAppends();
  }

  boolean hasGap(long flushedEnd) {
    return flushedEnd < gapEnd;
  }

  boolean holdsOldFile(int newestFile) {
    return holdsFile() && newestFile - oldestFile >= MAX_FILES_BEHIND;
  }

  boolean holdsFile() {
    return oldestFile > 0;
  }

  /** Removes and returns the batches of the pending appends. */
  List<ByteBuffer> takePending() {
    List<ByteBuffer> batches = new ArrayList<>(pending.size());
    for (BatchSpan records : pending) {
      batches.add(records.bytes());
    }
    pending.clear();
    pendingBytes = 0;
    return batches;
  }

  /** Records an entry in {@code file}. */
  void onWritten(int file) {
    if (!holdsFile()) {
      oldestFile = file;
    }
  }

  void onFlushed(long flushedEnd, long logEnd, int newestFile) {
    while (!pending.isEmpty() && pending.getFirst().end() <= flushedEnd) {
      pendingBytes -= pending.removeFirst().sizeBytes();
    }
    if (holdsFile()) {
      oldestFile = flushedEnd < logEnd ? newestFile : 0;
    }
  }
}
