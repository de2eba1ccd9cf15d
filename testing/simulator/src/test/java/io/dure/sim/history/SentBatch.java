package io.dure.sim.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** A batch that a producer has sent at least once. */
final class SentBatch {
  final int number;
  final MemoryRecords bytes;
  final RecordBatch header;
  final List<Record> records = new ArrayList<>();
  final long firstSentMs;
  final Optional<Transaction> transaction;

  /** The base offsets at which it is committed. */
  final List<Long> offsets = new ArrayList<>();

  SentBatch(int number, MemoryRecords bytes, long firstSentMs, Optional<Transaction> transaction) {
    this.number = number;
    this.bytes = bytes;
    this.firstSentMs = firstSentMs;
    this.transaction = transaction;
    header = bytes.batches().iterator().next();
    header.forEach(records::add);
  }

  int uncompressedBytes() {
    return DefaultRecordBatch.RECORD_BATCH_OVERHEAD
        + records.stream().mapToInt(Record::sizeInBytes).sum();
  }

  /** Allows for the framing of any codec, and for timestamps relative to a delete horizon. */
  int maxStoredBytes() {
    return uncompressedBytes() + 50 + 11 * records.size();
  }

  @Override
  public String toString() {
    return "batch %d (producer %d, sequence %d, %d bytes, %s, timestamps %s)"
        .formatted(
            number,
            header.producerId(),
            header.baseSequence(),
            header.sizeInBytes(),
            header.compressionType(),
            records.stream().map(Record::timestamp).toList());
  }
}
