package io.dure.log.compaction;

import io.dure.log.producer.TransactionScan;
import io.dure.log.segment.AbortedTxn;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The aborted transactions of a compaction's sources, sorted by first offset in bounded memory. The
 * indexes list them in the order of their markers, in which a long transaction follows any number
 * of later ones. Confined to one thread at a time.
 */
final class AbortedTransactions implements AutoCloseable {
  private final ArrayDeque<Compaction.AbortedScan> indexes;
  private final long end;
  private final int runRows;
  private final SortedRuns sorted;
  private long nextMarker;

  AbortedTransactions(Compaction.Start start) {
    this.indexes = new ArrayDeque<>(start.aborted());
    this.end = start.sources().getLast().end();
    this.runRows = start.limits().maxKeys();
    this.sorted = new SortedRuns(start.disk(), start.directory() + "/aborted", 4);
  }

  boolean isLoaded() {
    return indexes.isEmpty();
  }

  /** Loads further transactions, and returns the {@linkplain Compaction#STEP_COST cost}. */
  long load() {
    List<AbortedTxn> run = new ArrayList<>();
    indexes
        .element()
        .scan(
            nextMarker,
            next -> {
              run.add(next);
              return run.size() < runRows && next.lastStable() < end;
            });
    if (!run.isEmpty() && run.getLast().lastStable() >= end) {
      indexes.clear();
    } else if (run.size() < runRows) {
      indexes.remove();
    } else {
      nextMarker = run.getLast().lastOffset() + 1;
    }
    run.sort(Comparator.comparingLong(AbortedTxn::firstOffset));
    run.forEach(
        it -> sorted.add(it.firstOffset(), it.lastOffset(), it.lastStable(), it.producerId()));

    return run.size() * Compaction.RECORD_COST;
  }

  /** Starts a scan, which may begin at any batch but must not skip one afterwards. */
  TransactionScan scan() {
    SortedRuns.Merge rows = sorted.merge();
    return new TransactionScan(() -> {
      if (!rows.hasRow()) {
        return Optional.empty();
      }
      var next = new AbortedTxn(rows.get(3), rows.get(0), rows.get(1), rows.get(2));
      rows.advance();
      return Optional.of(next);
    });
  }

  @Override
  public void close() {
    sorted.close();
  }
}
