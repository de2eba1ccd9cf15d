package io.dure.log.compaction;

import io.dure.log.format.BatchFormat;
import io.dure.log.format.BatchRecords;
import io.dure.log.format.EmptyBatch;
import io.dure.log.producer.RememberedBatches;
import io.dure.log.producer.TransactionScan;
import java.nio.ByteBuffer;
import java.util.Map;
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
 * Decides what compaction keeps of a batch: the last record of each key; tombstones and transaction
 * markers for a limited time, which begins with their first cleaning and is stored in the batch
 * (KIP-534); nothing of aborted transactions; and an empty batch where a producer is recognized by
 * it.
 */
final class CompactionFilter {
  private final KeyOffsets keys;
  private final long keysEnd;
  private final long purgeLimit;
  private final TransactionScan transactions;
  private final Map<Long, RememberedBatches> producers;
  private final Filter filter;
  private boolean discarding;
  private boolean flawed;
  private boolean purged;
  private long unpackedBytes;

  /**
   * @param keys the last offset of each key, of all records below {@code keysEnd} (exclusive) that
   *     were never cleaned
   * @param purgeLimit tombstones and markers from this offset on are kept, however old they are
   */
  CompactionFilter(
      KeyOffsets keys,
      long keysEnd,
      long purgeLimit,
      TransactionScan transactions,
      Map<Long, RememberedBatches> producers,
      long wallMs,
      long tombstoneMs) {
    this.keys = keys;
    this.keysEnd = keysEnd;
    this.purgeLimit = purgeLimit;
    this.transactions = transactions;
    this.producers = producers;
    this.filter = new Filter(wallMs, tombstoneMs);
  }

  /**
   * Returns the batch without the dropped records; an empty buffer if nothing is left of it. A
   * batch whose records cannot be unpacked stays as it is, or loses them all if their transaction
   * was aborted.
   */
  ByteBuffer apply(ByteBuffer batch) {
    if (EmptyBatch.is(batch, 0)) {
      return ByteBuffer.allocate(0);
    }
    ByteBuffer room = ByteBuffer.allocate(batch.remaining());
    MemoryRecords records = MemoryRecords.readableRecords(batch.duplicate());
    flawed = BatchRecords.flaw(batch, 0).isPresent();
    unpackedBytes = 0;
    try {
      return records
          .filterTo(filter, room, BufferSupplier.NO_CACHING, BatchRecords.MAX_RECORD_BYTES)
          .outputBuffer()
          .flip();
    } catch (RuntimeException e) { // the library reports malformed data with various exceptions
      return discarding ? emptied(records.batches().iterator().next()) : batch.duplicate();
    }
  }

  /** Whether a tombstone or a marker was removed because it had expired. */
  boolean hasPurged() {
    return purged;
  }

  /** The batch without records, by which its producer is recognized. */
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
              ? transactions.endsNothing(batch.lastOffset(), batch.producerId())
              : transactions.isAborted(
                  batch.lastOffset(), batch.producerId(), batch.isTransactional());
      discarding = batch.isControlBatch() ? discardable && purge(batch) : discardable;
      BatchRetention retention =
          batch.hasProducerId() && isRemembered(batch)
              ? BatchRetention.RETAIN_EMPTY
              : discarding ? BatchRetention.DELETE : BatchRetention.DELETE_EMPTY;
      if (flawed && retention != BatchRetention.DELETE) {
        throw new InvalidRecordException("cannot be unpacked");
      }
      return new BatchRetentionResult(retention, discardable && batch.isControlBatch());
    }

    @Override
    protected boolean shouldRetainRecord(RecordBatch batch, Record record) {
      unpackedBytes += record.sizeInBytes();
      if (batch.isCompressed() && unpackedBytes > BatchRecords.MAX_BATCH_BYTES) {
        throw new InvalidRecordException("too large when unpacked");
      }
      if (discarding) {
        return false;
      }
      if (batch.isControlBatch() || record.offset() >= keysEnd) {
        return true;
      }
      if (!record.hasKey() || keys.get(record.key()) > record.offset()) {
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
