package io.dure.log.compaction;

import io.dure.base.DiskException;
import io.dure.log.producer.TransactionScan;
import io.dure.log.segment.AbortedTxn;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Optional;

/**
 * The aborted transactions of a compaction's sources, sorted by first offset in bounded memory. The
 * indexes list them in the order of their markers, in which a long transaction follows any number
 * of later ones. Confined to one thread at a time.
 */
final class AbortedTransactions implements AutoCloseable {
  private final ArrayDeque<Compaction.Aborted> indexes;
  private final long end;
  private final int runRows;
  private final SortedRuns sorted;
  private final ArrayList<AbortedTxn> run = new ArrayList<>();
  private long count;
  private Optional<Compaction.Aborted> corrupt = Optional.empty();

  AbortedTransactions(Compaction.Start start) {
    this.indexes = new ArrayDeque<>(start.aborted());
    this.end = start.sources().getLast().end();
    this.runRows = start.limits().maxKeys();
    this.sorted = new SortedRuns(start.disk(), start.directory() + "/aborted", 4);
  }

  boolean isLoaded() {
    return indexes.isEmpty();
  }

  Optional<Compaction.Aborted> corrupt() {
    return corrupt;
  }

  /** Loads the next index, and returns the {@linkplain Compaction#STEP_COST cost}. */
  long load() {
    long countBefore = count;
    Compaction.Aborted index = indexes.remove();
    try {
      index.view().scan(0, this::add);
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      corrupt = Optional.of(index);
    }
    endRun();
    return (count - countBefore) * Compaction.RECORD_COST;
  }

  /** Returns whether a transaction that is aborted later can have records in the sources. */
  private boolean add(AbortedTxn aborted) {
    count++;
    run.add(aborted);
    if (run.size() == runRows) {
      endRun();
    }
    if (aborted.lastStable() >= end) {
      indexes.clear();
      return false;
    }
    return true;
  }

  private void endRun() {
    run.sort(Comparator.comparingLong(AbortedTxn::firstOffset));
    run.forEach(
        it -> sorted.add(it.firstOffset(), it.lastOffset(), it.lastStable(), it.producerId()));
    run.clear();
    run.trimToSize();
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
