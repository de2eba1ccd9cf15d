package io.dure.log.compaction;

import io.dure.log.format.BatchFormat;
import io.dure.log.format.BatchRewrite;
import io.dure.log.format.ByteSink;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.StoredRecords;
import io.dure.log.format.UnreadableBatch;
import io.dure.log.producer.RememberedBatches;
import io.dure.log.producer.TransactionScan;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Optional;

/**
 * Decides which records of a batch compaction retains. The last record of each key is retained.
 * Tombstones and transaction markers are retained for a limited time, which starts when they are
 * first cleaned and is stored in the batch (KIP-534). Records of aborted transactions are removed.
 * An empty batch is retained if it is needed to restore producer state.
 *
 * <p>A batch whose records cannot be decoded is retained unchanged. It may have a value of any key,
 * so all later tombstones are retained too. The batches must be passed in order from the log start.
 *
 * <p>A batch is also retained unchanged, with the later tombstones, if it would grow beyond twice
 * its size plus 16 MiB with its codec's default level.
 *
 * <p>Each producer's last five batches are preserved, because the latest may still be truncated
 * while an earlier one is retried.
 */
final class CompactionFilter {
  private static final long NO_HORIZON = -1;

  private final Compaction.Start start;
  private final StoredRecords records;
  private final Superseded superseded;
  private final long keysEnd;
  private final TransactionScan transactions;
  private Optional<UnreadableBatch> unreadable = Optional.empty();
  private boolean purged;

  /**
   * @param keysEnd the end (exclusive) of the records that {@code superseded} covers
   */
  CompactionFilter(
      Compaction.Start start,
      StoredRecords records,
      Superseded superseded,
      long keysEnd,
      TransactionScan transactions) {
    this.start = start;
    this.records = records;
    this.superseded = superseded;
    this.keysEnd = keysEnd;
    this.transactions = transactions;
  }

  /** Returns the batch without the removed records, or an empty buffer if nothing remains. */
  ByteBuffer apply(ByteBuffer batch) {
    if (EmptyBatch.is(batch, 0)) {
      return ByteBuffer.allocate(0);
    }
    long lastOffset = BatchFormat.endOffset(batch, 0) - 1;
    long producer = BatchFormat.producerId(batch, 0);
    if (BatchFormat.isControl(batch, 0)) {
      boolean isLeftOver = transactions.onMarkerRead(lastOffset, producer);
      return isLeftOver && purge(batch) ? emptied(batch) : filter(batch, isLeftOver);
    }
    boolean isAborted =
        transactions.onBatchRead(lastOffset, producer, BatchFormat.isTransactional(batch, 0));
    return isAborted ? emptied(batch) : filter(batch, false);
  }

  /** Returns whether an expired tombstone or marker was removed. */
  boolean hasPurged() {
    return purged;
  }

  /** Returns the first batch that was retained unchanged, and keeps the later tombstones. */
  Optional<UnreadableBatch> unreadable() {
    return unreadable;
  }

  /**
   * @param isLeftOver whether the batch is a marker whose transaction has no records left
   */
  private ByteBuffer filter(ByteBuffer batch, boolean isLeftOver) {
    var selection = new Selection(batch);
    Optional<String> flaw = records.scan(batch, selection);
    if (flaw.isPresent()) {
      return unchanged(batch, flaw.get());
    }
    BitSet retained = selection.retained;
    if (retained.isEmpty()) {
      return emptied(batch);
    }
    long storedMs =
        BatchFormat.hasDeleteHorizon(batch, 0) ? BatchFormat.baseTimestamp(batch, 0) : NO_HORIZON;
    boolean expires = isLeftOver || selection.hasTombstone;
    long horizonMs = expires && storedMs < 0 ? newHorizonMs() : storedMs;
    if (horizonMs == storedMs && retained.cardinality() == BatchFormat.count(batch, 0)) {
      return batch.duplicate();
    }
    return records
        .rewrite(batch, retained, horizonMs)
        .orElseGet(() -> unchanged(batch, "it is too large with the default compression"));
  }

  /** As in Kafka, a retention time that overflows sets no horizon, so nothing expires. */
  private long newHorizonMs() {
    long tombstoneMs = start.settings().compactionSettings().tombstoneMs();
    return Math.max(NO_HORIZON, start.wallMs() + tombstoneMs);
  }

  private ByteBuffer unchanged(ByteBuffer batch, String reason) {
    boolean mayHaveValues =
        !BatchFormat.isControl(batch, 0) && BatchFormat.endOffset(batch, 0) > start.startOffset();
    if (mayHaveValues && unreadable.isEmpty()) {
      unreadable = Optional.of(new UnreadableBatch(BatchFormat.baseOffset(batch, 0), reason));
    }
    return batch.duplicate();
  }

  private ByteBuffer emptied(ByteBuffer batch) {
    return isRemembered(batch) ? BatchRewrite.emptied(batch) : ByteBuffer.allocate(0);
  }

  private boolean isRemembered(ByteBuffer batch) {
    RememberedBatches known =
        start.producers().getOrDefault(BatchFormat.producerId(batch, 0), RememberedBatches.NONE);
    return known.lastOffsets().isEmpty()
        ? BatchFormat.isControl(batch, 0) && BatchFormat.producerEpoch(batch, 0) == known.epoch()
        : known.lastOffsets().contains(BatchFormat.endOffset(batch, 0) - 1);
  }

  /** Decides whether to remove the batch's marker or tombstones, and records a removal. */
  private boolean purge(ByteBuffer batch) {
    boolean removes = start.mayPurge(batch);
    purged |= removes;
    return removes;
  }

  /** The records of one batch that are retained. */
  private final class Selection implements StoredRecords.Reader {
    private final ByteBuffer batch;
    private final BitSet retained = new BitSet();
    private boolean hasTombstone;

    Selection(ByteBuffer batch) {
      this.batch = batch;
    }

    @Override
    public ByteSink beginKey() {
      return superseded.beginKey();
    }

    @Override
    public boolean record(
        int index, long offset, long timestampMs, boolean hasKey, boolean hasValue) {
      if (isRetained(offset, hasKey, hasValue)) {
        retained.set(index);
        hasTombstone |= !hasValue;
      }
      return true;
    }

    private boolean isRetained(long offset, boolean hasKey, boolean hasValue) {
      if (BatchFormat.isControl(batch, 0) || offset >= keysEnd) {
        return true;
      }
      if (!hasKey || superseded.test(offset)) {
        return false;
      }
      return hasValue || unreadable.isPresent() || !purge(batch);
    }
  }
}
