package io.dure.mirror.core;

import io.dure.metadata.MirroredPartition;
import io.dure.model.CopySeal;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The offsets and open transactions of a leader's log, assuming that its appends succeed. */
final class CopyLog {
  private CopiedTransactions transactions = new CopiedTransactions(List.of());
  private long start;
  private long durableStart;
  private long committed;
  private long end;
  private long lastStable;

  /** For the end of each uncommitted append, the last stable offset once it is committed. */
  private final NavigableMap<Long, Long> stableByEnd = new TreeMap<>();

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
    stableByEnd.clear();
    recordStableAtEnd();
  }

  void onCommitted(long committedEnd) {
    committed = Math.max(committed, committedEnd);
    while (!stableByEnd.isEmpty() && stableByEnd.firstKey() <= committed) {
      lastStable = stableByEnd.pollFirstEntry().getValue();
    }
  }

  /** Returns the last stable offset, for which a marker counts only once it is committed. */
  long lastStable() {
    return lastStable;
  }

  private void recordStableAtEnd() {
    stableByEnd.put(end, transactions.firstOffset().orElse(end));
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
    recordStableAtEnd();
    start = Math.max(start, Math.min(deletedBefore, end));
    return new CopyStep.Append(run.toBuffer(), end, start);
  }

  /** A state describes the end of the log, so it is saved only while no leader can truncate it. */
  CopyStep save(MirroredPartition next) {
    return isCommitted() ? new CopyStep.Save(next) : new CopyStep.AwaitCommit();
  }
}
