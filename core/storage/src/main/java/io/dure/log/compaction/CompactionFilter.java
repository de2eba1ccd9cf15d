package io.dure.log.compaction;

import io.dure.base.DiskException;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.BatchRecords;
import io.dure.log.format.EmptyBatch;
import io.dure.log.producer.RememberedBatches;
import io.dure.log.producer.TransactionScan;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecords.RecordFilter;
import org.apache.kafka.common.record.internal.MemoryRecords.RecordFilter.BatchRetention;
import org.apache.kafka.common.record.internal.MemoryRecords.RecordFilter.BatchRetentionResult;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Decides which records of a batch compaction retains. The last record of each key is retained.
 * Tombstones and transaction markers are retained for a limited time, which starts when they are
 * first cleaned and is stored in the batch (KIP-534). Records of aborted transactions are removed.
 * An empty batch is retained if it is needed to restore producer state.
 */
final class CompactionFilter {
  private final Predicate<Record> superseded;
  private final long keysEnd;
  private final long purgeLimit;
  private final TransactionScan transactions;
  private final Map<Long, RememberedBatches> producers;
  private final Filter filter;
  private boolean discarding;
  private boolean flawed;
  private boolean purged;
  private long unpackedBytes;
  private long nextOffset;

  /**
   * @param superseded tests whether a later record below {@code keysEnd} (exclusive) has the same
   *     key
   * @param purgeLimit tombstones and markers at or after this offset are retained regardless of
   *     their age
   */
  CompactionFilter(
      Predicate<Record> superseded,
      long keysEnd,
      long purgeLimit,
      TransactionScan transactions,
      Map<Long, RememberedBatches> producers,
      long wallMs,
      long tombstoneMs) {
    this.superseded = superseded;
    this.keysEnd = keysEnd;
    this.purgeLimit = purgeLimit;
    this.transactions = transactions;
    this.producers = producers;
    this.filter = new Filter(wallMs, tombstoneMs);
  }

  /**
   * Returns the batch without the removed records, or an empty buffer if nothing remains. A batch
   * whose records cannot be decoded is retained unchanged, unless its transaction was aborted, in
   * which case all records are removed.
   */
  ByteBuffer apply(ByteBuffer batch) {
    if (EmptyBatch.is(batch, 0)) {
      return ByteBuffer.allocate(0);
    }
    ByteBuffer room = ByteBuffer.allocate(batch.remaining());
    MemoryRecords records = MemoryRecords.readableRecords(batch.duplicate());
    flawed = BatchRecords.flaw(batch, 0).isPresent();
    unpackedBytes = 0;
    nextOffset = BatchFormat.baseOffset(batch, 0);
    try {
      return records
          .filterTo(filter, room, BufferSupplier.NO_CACHING, BatchRecords.MAX_RECORD_BYTES)
          .outputBuffer()
          .flip();
    } catch (DiskException e) {
      throw e; // a temporary file has failed, not the batch
    } catch (RuntimeException | StackOverflowError e) { // how the library reports malformed data
      return discarding ? emptied(records.batches().iterator().next()) : batch.duplicate();
    }
  }

  /** Returns whether an expired tombstone or marker was removed. */
  boolean hasPurged() {
    return purged;
  }

  /** Returns the batch without its records, to preserve its producer's state. */
  private static ByteBuffer emptied(RecordBatch batch) {
    ByteBuffer header = ByteBuffer.allocate(BatchFormat.HEADER_BYTES);
    DefaultRecordBatch.writeEmptyHeader(
        header,
        batch.magic(),
        batch.producerId(),
        batch.producerEpoch(),
        batch.baseSequence(),
        batch.baseOffset(),
        batch.lastOffset(),
        batch.partitionLeaderEpoch(),
        batch.timestampType(),
        batch.maxTimestamp(),
        batch.isTransactional(),
        batch.isControlBatch());
    return header.rewind();
  }

  private boolean isRemembered(RecordBatch batch) {
    RememberedBatches known = producers.getOrDefault(batch.producerId(), RememberedBatches.NONE);
    return known.lastOffsets().isEmpty()
        ? batch.isControlBatch() && batch.producerEpoch() == known.epoch()
        : known.lastOffsets().contains(batch.lastOffset());
  }

  private final class Filter extends RecordFilter {
    Filter(long wallMs, long tombstoneMs) {
      super(wallMs, tombstoneMs);
    }

    @Override
    protected BatchRetentionResult checkBatchRetention(RecordBatch batch) {
      boolean discardable =
          batch.isControlBatch()
              ? transactions.onMarkerRead(batch.lastOffset(), batch.producerId())
              : transactions.onBatchRead(
                  batch.lastOffset(), batch.producerId(), batch.isTransactional());
      discarding = batch.isControlBatch() ? discardable && purge(batch) : discardable;
      BatchRetention retention =
          batch.hasProducerId() && isRemembered(batch)
              ? BatchRetention.RETAIN_EMPTY
              : discarding ? BatchRetention.DELETE : BatchRetention.DELETE_EMPTY;
      if (flawed && retention != BatchRetention.DELETE) {
        throw new InvalidRecordException("cannot be decoded");
      }
      return new BatchRetentionResult(retention, discardable && batch.isControlBatch());
    }

    @Override
    protected boolean shouldRetainRecord(RecordBatch batch, Record record) {
      if (record.offset() < nextOffset || record.offset() > batch.lastOffset()) {
        throw new InvalidRecordException("unexpected offset");
      }
      nextOffset = record.offset() + 1;
      unpackedBytes += record.sizeInBytes();
      if (batch.isCompressed() && unpackedBytes > BatchRecords.MAX_BATCH_BYTES) {
        throw new InvalidRecordException("too large after decompression");
      }
      if (discarding) {
        return false;
      }
      if (batch.isControlBatch() || record.offset() >= keysEnd) {
        return true;
      }
      if (!record.hasKey() || superseded.test(record)) {
        return false;
      }
      return record.hasValue() || !purge(batch);
    }

    /** Decides whether to remove the batch's marker or tombstones, and records a removal. */
    private boolean purge(RecordBatch batch) {
      boolean expired = batch.deleteHorizonMs().orElse(Long.MAX_VALUE) <= currentTime;
      boolean removes = expired && batch.lastOffset() < purgeLimit;
      purged |= removes;
      return removes;
    }
  }
}
