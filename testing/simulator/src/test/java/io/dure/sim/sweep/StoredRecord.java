package io.dure.sim.sweep;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * A record or transaction marker as a consumer decodes it.
 *
 * @param epoch leader epoch of its batch
 * @param value empty for a tombstone
 * @param producerId -1 if the producer is not idempotent
 */
record StoredRecord(
    long offset,
    int epoch,
    long timestampMs,
    String key,
    Optional<String> value,
    long producerId,
    Type type) {
  enum Type {
    PLAIN,
    TRANSACTIONAL,
    COMMIT,
    ABORT
  }

  /** Decodes a batch with the code of Kafka's consumer, which throws if the CRC does not match. */
  static List<StoredRecord> in(RecordBatch batch) {
    batch.ensureValid();
    var records = new ArrayList<StoredRecord>();
    for (Record record : batch) {
      records.add(
          new StoredRecord(
              record.offset(),
              batch.partitionLeaderEpoch(),
              record.timestamp(),
              text(record.key()),
              Optional.ofNullable(record.value()).map(StoredRecord::text),
              batch.producerId(),
              typeOf(batch, record)));
    }
    return records;
  }

  /** Decodes the first batch of a buffer. */
  static List<StoredRecord> in(ByteBuffer batch) {
    return in(MemoryRecords.readableRecords(batch.duplicate()).batches().iterator().next());
  }

  private static Type typeOf(RecordBatch batch, Record record) {
    if (batch.isControlBatch()) {
      return record.key().getShort(2) == 1 ? Type.COMMIT : Type.ABORT;
    }
    return batch.isTransactional() ? Type.TRANSACTIONAL : Type.PLAIN;
  }

  private static String text(ByteBuffer bytes) {
    return StandardCharsets.ISO_8859_1.decode(bytes.duplicate()).toString();
  }

  boolean isMarker() {
    return type == Type.COMMIT || type == Type.ABORT;
  }

  /** Returns this record as a leader stores it. */
  StoredRecord at(long newOffset, int newEpoch, long newTimestampMs) {
    return new StoredRecord(newOffset, newEpoch, newTimestampMs, key, value, producerId, type);
  }

  @Override
  public String toString() {
    String content = isMarker() ? "" : " " + key + "=" + value.map(String::strip).orElse("null");
    return "[offset %d, epoch %d, %s%s]".formatted(offset, epoch, type, content);
  }
}
