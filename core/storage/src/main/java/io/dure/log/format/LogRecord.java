package io.dure.log.format;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * A record decoded from its batch. The buffers are views and must not be modified.
 *
 * @param producerId -1 if the record was not written by an idempotent producer
 * @param transactional whether the record takes effect only if its producer's next marker is a
 *     commit
 * @param marker present if the record is a transaction marker, in which case the key and value are
 *     not user data
 * @param omittedBytes positive if the record was too large to hold. Its value is then a checksum of
 *     the real one, and it may lack headers
 */
public record LogRecord(
    long offset,
    long timestampMs,
    Optional<ByteBuffer> key,
    Optional<ByteBuffer> value,
    List<Header> headers,
    long producerId,
    short producerEpoch,
    boolean transactional,
    Optional<TxnMarker> marker,
    int omittedBytes) {
  /** A record header. Names may repeat. */
  public record Header(String key, Optional<byte[]> value) {}

  public boolean isAbridged() {
    return omittedBytes > 0;
  }

  /** Returns the approximate size of the key, value and headers, with the omitted bytes. */
  public long contentBytes() {
    long bytes = omittedBytes;
    bytes += key.map(ByteBuffer::remaining).orElse(0);
    bytes += value.map(ByteBuffer::remaining).orElse(0);
    for (Header header : headers) {
      bytes += 2 + header.key().length() + header.value().map(it -> it.length).orElse(0);
    }
    return bytes;
  }

  /**
   * Decodes the records of complete batches, including transaction markers. Use only for logs that
   * clients cannot write to, because it keeps all records in memory and fails if they are
   * malformed. Use {@link RecordWalk} for other logs.
   */
  public static List<LogRecord> in(ByteBuffer batches) {
    List<LogRecord> records = new ArrayList<>();
    int at = batches.position();
    for (RecordBatch batch : MemoryRecords.readableRecords(batches.duplicate()).batches()) {
      Optional<TxnMarker> marker =
          batch.isControlBatch() ? ControlBatch.marker(batches, at) : Optional.empty();
      if (!batch.isControlBatch() || marker.isPresent()) {
        for (Record record : batch) {
          records.add(of(record, 0, batches, at, marker));
        }
      }
      at += batch.sizeInBytes();
    }
    return records;
  }

  /**
   * Avoids allocating for records without headers, because a replay reads millions of records and
   * few have any.
   */
  private static List<Header> headers(Record record) {
    return record.headers().length == 0
        ? List.of()
        : Arrays.stream(record.headers())
            .map(each -> new Header(each.key(), Optional.ofNullable(each.value())))
            .toList();
  }

  /**
   * @param at the position of the record's batch
   */
  static LogRecord of(
      Record record, int omittedBytes, ByteBuffer batches, int at, Optional<TxnMarker> marker) {
    return new LogRecord(
        record.offset(),
        record.timestamp(),
        Optional.ofNullable(record.key()),
        Optional.ofNullable(record.value()),
        headers(record),
        BatchFormat.producerId(batches, at),
        BatchFormat.producerEpoch(batches, at),
        BatchFormat.isTransactional(batches, at),
        marker,
        omittedBytes);
  }

  /**
   * Returns the end offset (exclusive) of the last of the given batches. It may be past the last
   * record, because compaction leaves empty batches. {@code batches} must not be empty.
   */
  public static long endOf(ByteBuffer batches) {
    long end = -1;
    for (int at = batches.position();
        at < batches.limit();
        at += (int) BatchFormat.sizeBytes(batches, at)) {
      end = BatchFormat.endOffset(batches, at);
    }
    return end;
  }
}
