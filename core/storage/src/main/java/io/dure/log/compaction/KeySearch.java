package io.dure.log.compaction;

import io.dure.log.format.BatchFormat;
import io.dure.log.format.ByteSink;
import io.dure.log.format.StoredRecords;
import io.dure.log.producer.TransactionScan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the records that a later record with the same key supersedes. Confined to one thread at a
 * time.
 *
 * <p>If the dirty keys fit in memory, a table of their last offsets is the result. Otherwise the
 * keys of all records are sorted in a temporary file, which brings the records of each key
 * together, and the result is the sorted offsets of all but the last. Either way, each segment is
 * rewritten once. If the file would be too large, each of several rounds sorts a share of the keys.
 *
 * <p>The search also covers the clean batches whose tombstones may be purged. A tombstone is thus
 * removed only by a compaction that removes the older values too, whatever earlier ones have left.
 *
 * <p>The file has about 20 bytes per record. With default segments, eight loops and 819 MiB of
 * heap, one pass covers 94 million dirty records. An unchanged segment is not written.
 */
final class KeySearch implements AutoCloseable {
  /** The keys of a batch with more records are not buffered; it is decoded twice instead. */
  private static final int BUFFERED_RECORDS = 4_096;

  private enum Phase {
    /** Reads the dirty keys into the table, until that is full. */
    TABLE,
    /** Counts the records, to choose the end and the number of rounds. */
    COUNT,
    /** Writes the keys of one round in sorted runs. */
    SORT,
    /** Merges those runs. */
    MERGE,
    FOUND_IN_TABLE,
    FOUND_BY_SORTING
  }

  private final Compaction.Start start;
  private final AbortedTransactions aborted;
  private final StoredRecords stored;
  private final KeyOffsets table;
  private final SortedRuns keys;
  private final SupersededOffsets superseded;
  private Phase phase = Phase.TABLE;
  private SourceReader batches;
  private Optional<TransactionScan> transactions = Optional.empty();
  private SortedRuns.Merge merge;
  private long end;
  private long records;
  private long dirtyRecords;
  private long rounds;
  private long round;

  KeySearch(Compaction.Start start, AbortedTransactions aborted, StoredRecords stored) {
    this.stored = stored;
    this.start = start;
    this.aborted = aborted;
    this.table = new KeyOffsets(start.limits().maxKeys(), start.wallMs());
    this.keys = new SortedRuns(start.disk(), start.directory() + "/keys", 3);
    this.merge = keys.merge();
    this.superseded = new SupersededOffsets(start);
    this.end = start.sources().getLast().end();
    this.batches = new SourceReader(start, start.sources());
    batches.skipTo(start.purgeLimit() > 0 ? 0 : start.cleanedEnd());
  }

  boolean isDone() {
    return phase == Phase.FOUND_IN_TABLE || phase == Phase.FOUND_BY_SORTING;
  }

  /** Returns the end (exclusive) of the records that the search covers. */
  long end() {
    return end;
  }

  Superseded result() {
    if (phase == Phase.FOUND_BY_SORTING) {
      return superseded.test();
    }
    return new Superseded() {
      @Override
      public ByteSink beginKey() {
        return table.beginKey();
      }

      @Override
      public boolean test(long offset) {
        return table.get() > offset;
      }
    };
  }

  /**
   * Processes one batch or key, and returns the {@linkplain Compaction#STEP_COST cost}.
   *
   * @param firstBase the base offset of the log's first segment
   */
  long advance(long firstBase) {
    if (phase == Phase.MERGE) {
      mergeKey();
      return Compaction.RECORD_COST;
    }
    if (batches.skipTo(firstBase) || transactions.isEmpty()) {
      transactions = Optional.of(aborted.scan());
    }
    if (!batches.hasMore()) {
      endScan();
      return 0;
    }
    ByteBuffer batch = batches.next();
    if (BatchFormat.baseOffset(batch, 0) >= end) {
      endScan();
    } else if (phase == Phase.COUNT) {
      count(batch);
    } else if (phase == Phase.SORT) {
      readKeys(batch, this::sortKey);
    } else if (isDirty(batch) || hasExpiredTombstones(batch)) {
      readKeys(batch, this::noteKey);
      if (table.isFull()) {
        beginScan(Phase.COUNT);
      }
    }
    return phase == Phase.COUNT ? batch.remaining() : Compaction.costOf(batch);
  }

  private boolean isDirty(ByteBuffer batch) {
    return BatchFormat.endOffset(batch, 0) > start.cleanedEnd();
  }

  private boolean hasExpiredTombstones(ByteBuffer batch) {
    return !BatchFormat.isControl(batch, 0) && start.mayPurge(batch);
  }

  private void beginScan(Phase next) {
    phase = next;
    table.clear();
    batches.close();
    batches = new SourceReader(start, start.sources());
    transactions = Optional.empty();
  }

  private void endScan() {
    batches.close();
    if (phase == Phase.TABLE) {
      phase = Phase.FOUND_IN_TABLE;
    } else if (phase == Phase.COUNT) {
      rounds = records / start.limits().roundRecords() + 1;
      beginScan(Phase.SORT);
    } else {
      table.drainTo(keys);
      table.clear();
      merge = keys.merge();
      phase = Phase.MERGE;
    }
  }

  private void count(ByteBuffer batch) {
    int count = Compaction.recordsOf(batch);
    records += count;
    dirtyRecords += isDirty(batch) ? count : 0;
    if (dirtyRecords >= start.limits().passRecords()) {
      end = BatchFormat.endOffset(batch, 0);
    }
  }

  private void noteKey(KeyOffsets.Entry entry) {
    if (!table.isFull()) {
      table.put(entry);
    }
  }

  private void sortKey(KeyOffsets.Entry entry) {
    if (entry.low() % rounds != round) {
      return;
    }
    long previous = table.put(entry);
    if (previous != KeyOffsets.ABSENT) {
      superseded.add(previous);
    } else if (table.isFull()) {
      table.drainTo(keys);
    }
  }

  private void mergeKey() {
    if (!merge.hasRow()) {
      endRound();
      return;
    }
    long high = merge.get(0);
    long low = merge.get(1);
    long offset = merge.get(2);
    merge.advance();
    if (merge.hasRow() && merge.get(0) == high && merge.get(1) == low) {
      superseded.add(offset);
    }
  }

  private void endRound() {
    keys.close();
    round++;
    if (round < rounds) {
      beginScan(Phase.SORT);
    } else {
      phase = Phase.FOUND_BY_SORTING;
    }
  }

  /**
   * Passes on the keys of a batch, unless it is aborted or any of its records cannot be decoded.
   */
  private void readKeys(ByteBuffer batch, Consumer<KeyOffsets.Entry> sink) {
    TransactionScan scan = transactions.orElseThrow();
    long lastOffset = BatchFormat.endOffset(batch, 0) - 1;
    long producer = BatchFormat.producerId(batch, 0);
    if (BatchFormat.isControl(batch, 0)) {
      scan.onMarkerRead(lastOffset, producer);
      return;
    }
    if (scan.onBatchRead(lastOffset, producer, BatchFormat.isTransactional(batch, 0))) {
      return;
    }
    if (BatchFormat.count(batch, 0) <= BUFFERED_RECORDS) {
      List<KeyOffsets.Entry> entries = new ArrayList<>();
      if (decode(batch, entries::add)) {
        entries.forEach(sink);
      }
    } else if (stored.scan(batch, (_, _, _, _, _) -> true).isEmpty()) {
      decode(batch, sink);
    }
  }

  /** Passes on the records that have a key. Returns whether all records could be decoded. */
  private boolean decode(ByteBuffer batch, Consumer<KeyOffsets.Entry> sink) {
    var reader =
        new StoredRecords.Reader() {
          @Override
          public ByteSink beginKey() {
            return table.beginKey();
          }

          @Override
          public boolean record(
              int index, long offset, long timestampMs, boolean hasKey, boolean hasValue) {
            if (hasKey) {
              sink.accept(table.entry(offset));
            }
            return true;
          }
        };
    return stored.scan(batch, reader).isEmpty();
  }

  @Override
  public void close() {
    try (keys;
        superseded) {
      batches.close();
    }
  }
}
