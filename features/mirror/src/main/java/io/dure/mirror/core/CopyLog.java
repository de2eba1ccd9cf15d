package io.dure.mirror.core;

import io.dure.metadata.MirroredPartition;
import io.dure.model.CopySeal;
import java.util.List;
import java.util.Optional;

/** The offsets and open transactions of a leader's log, assuming that its appends succeed. */
final class CopyLog {
  private CopiedTransactions transactions = new CopiedTransactions(List.of());
  private long start;
  private long durableStart;
  private long committed;
  private long end;
  private long lastStable;

  /** The last stable offset once the log is committed up to {@link #stableOnceEnd}. */
  private long nextStable;

  private long stableOnceEnd;
  private Optional<LastBatch> last = Optional.empty();

  void reset(
      long logStart,
      long logEnd,
      List<CopySeal.OpenTransaction> open,
      Optional<LastBatch> lastBatch) {
    last = lastBatch;
    start = logStart;
    end = logEnd;
    transactions = new CopiedTransactions(open);
    lastStable = stableAtEnd();
    nextStable = lastStable;
    stableOnceEnd = end;
  }

  void onCommitted(long committedEnd) {
    committed = Math.max(committed, committedEnd);
    if (committed >= stableOnceEnd) {
      lastStable = nextStable;
      nextStable = stableAtEnd();
      stableOnceEnd = end;
    }
  }

  /** Returns the last stable offset, for which a marker counts only once it is committed. */
  long lastStable() {
    boolean areMarkersCommitted = committed >= transactions.markersEnd();
    return Math.min(committed, areMarkersCommitted ? stableAtEnd() : lastStable);
  }

  private long stableAtEnd() {
    return transactions.firstOffset().orElse(end);
  }

  void onTrimmed(long offset) {
    start = Math.max(start, offset);
    durableStart = Math.max(durableStart, offset);
  }

  long start() {
    return start;
  }

  long durableStart() {
    return durableStart;
  }

  long committed() {
    return committed;
  }

  long end() {
    return end;
  }

  Optional<LastBatch> last() {
    return last;
  }

  boolean isCommitted() {
    return committed >= end;
  }

  CopiedTransactions transactions() {
    return transactions;
  }

  /**
   * Appends a run, and hides the records before {@code deletedBefore} as far as the log reaches.
   */
  CopyStep append(BatchRun run, long deletedBefore) {
    end = run.end();
    last = run.last();
    start = Math.max(start, Math.min(deletedBefore, end));
    return new CopyStep.Append(run.toBuffer(), end, start);
  }

  /** A state describes the end of the log, so it is saved only while no leader can truncate it. */
  CopyStep save(MirroredPartition next) {
    return isCommitted() ? new CopyStep.Save(next) : new CopyStep.AwaitCommit();
  }
}
