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
 * One record, unpacked from its batch. The buffers are views and must not be written.
 *
 * @param producerId -1 if no idempotent producer wrote the record
 * @param transactional whether the record counts only if its producer's next marker is a commit
 * @param marker present if the record is itself a transaction marker; key and value are no user
 *     data then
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
    Optional<TxnMarker> marker) {
  /** A record header. Names may repeat. */
  public record Header(String key, Optional<byte[]> value) {}

  /**
   * Unpacks the records of whole batches, including transaction markers. Only for logs that no
   * client writes to: it holds all records at once, and fails if they are malformed. {@link
   * RecordWalk} is for the others.
   */
  public static List<LogRecord> in(ByteBuffer batches) {
    List<LogRecord> records = new ArrayList<>();
    int at = batches.position();
    for (RecordBatch batch : MemoryRecords.readableRecords(batches.duplicate()).batches()) {
      Optional<TxnMarker> marker =
          batch.isControlBatch() ? ControlBatch.marker(batches, at) : Optional.empty();
      if (!batch.isControlBatch() || marker.isPresent()) {
        for (Record record : batch) {
          records.add(of(record, batches, at, marker));
        }
      }
      at += batch.sizeInBytes();
    }
    return records;
  }

  /** Replays read millions of records, and hardly any has headers. */
  private static List<Header> headers(Record record) {
    return record.headers().length == 0
        ? List.of()
        : Arrays.stream(record.headers())
            .map(each -> new Header(each.key(), Optional.ofNullable(each.value())))
            .toList();
  }

  /**
   * @param at where the record's batch begins
   */
  static LogRecord of(Record record, ByteBuffer batches, int at, Optional<TxnMarker> marker) {
    return new LogRecord(
        record.offset(),
        record.timestamp(),
        Optional.ofNullable(record.key()),
        Optional.ofNullable(record.value()),
        headers(record),
        BatchFormat.producerId(batches, at),
        BatchFormat.producerEpoch(batches, at),
        BatchFormat.isTransactional(batches, at),
        marker);
  }

  /**
   * The end offset (exclusive) of the last of these whole batches. It may be past the last record,
   * as compaction leaves batches without records. {@code batches} must not be empty.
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
