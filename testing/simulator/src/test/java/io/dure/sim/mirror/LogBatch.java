package io.dure.sim.mirror;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/**
 * A record batch of the source or of a copy. Kafka's classes encode and decode it, so that the
 * rules do not depend on the code under test.
 *
 * @param end the end offset (exclusive), which compaction does not change
 * @param timestampMs the timestamp of all of its records, which is unique in a log of the source
 * @param marker empty for a data batch, and for a control batch that compaction has emptied
 */
record LogBatch(
    long base,
    long end,
    long timestampMs,
    Writer writer,
    Content content,
    List<Item> items,
    Optional<Marker> marker) {

  enum Content {
    PLAIN,
    TRANSACTIONAL,
    CONTROL
  }

  record Writer(long id, short epoch, int sequence) {
    static final Writer NONE = new Writer(-1, (short) -1, -1);
  }

  /** A record; without a value, a tombstone. */
  record Item(long offset, String key, Optional<String> value) {}

  record Marker(boolean commit, int coordinatorEpoch) {}

  boolean isEmpty() {
    return items.isEmpty() && marker.isEmpty();
  }

  /** Returns true if the batch only covers a range of offsets. */
  boolean isPlaceholder() {
    return isEmpty() && writer.id() < 0;
  }

  boolean isControl() {
    return content == Content.CONTROL;
  }

  /** Returns the batch with only these records, and without its marker. */
  LogBatch retaining(List<Item> kept) {
    return new LogBatch(base, end, timestampMs, writer, content, kept, Optional.empty());
  }

  /** Returns true if compaction can turn {@code original} into this batch. */
  boolean isPartOf(LogBatch original) {
    return retaining(List.of()).equals(original.retaining(List.of()))
        && original.items.containsAll(items)
        && (marker.isEmpty() || marker.equals(original.marker));
  }

  byte[] encode(int leaderEpoch, Optional<Long> deleteHorizonMs) {
    ByteBuffer buffer = ByteBuffer.allocate(256);
    if (isEmpty()) {
      DefaultRecordBatch.writeEmptyHeader(
          buffer,
          RecordBatch.MAGIC_VALUE_V2,
          writer.id(),
          writer.epoch(),
          writer.sequence(),
          base,
          end - 1,
          leaderEpoch,
          TimestampType.CREATE_TIME,
          timestampMs,
          content != Content.PLAIN,
          isControl());
      return Arrays.copyOf(buffer.array(), buffer.position());
    }
    boolean isCompressed = !isControl() && timestampMs % 16 == 0;
    try (var builder =
        new MemoryRecordsBuilder(
            new ByteBufferOutputStream(buffer),
            RecordBatch.MAGIC_VALUE_V2,
            isCompressed ? Compression.gzip().build() : Compression.NONE,
            TimestampType.CREATE_TIME,
            base,
            RecordBatch.NO_TIMESTAMP,
            writer.id(),
            writer.epoch(),
            writer.sequence(),
            content != Content.PLAIN,
            isControl(),
            leaderEpoch,
            Integer.MAX_VALUE,
            deleteHorizonMs.orElse(RecordBatch.NO_TIMESTAMP))) {
      marker.ifPresent(it ->
          builder.appendEndTxnMarker(
              timestampMs,
              new EndTransactionMarker(
                  it.commit() ? ControlRecordType.COMMIT : ControlRecordType.ABORT,
                  it.coordinatorEpoch())));
      for (Item item : items) {
        builder.appendWithOffset(
            item.offset(),
            new SimpleRecord(
                timestampMs, bytes(item.key()), item.value().map(LogBatch::bytes).orElse(null)));
      }
      builder.overrideLastOffset(end - 1);
      ByteBuffer built = builder.build().buffer();
      byte[] encoded = new byte[built.remaining()];
      built.get(encoded);
      return encoded;
    }
  }

  static Iterable<? extends RecordBatch> split(ByteBuffer batches) {
    return MemoryRecords.readableRecords(batches.slice()).batches();
  }

  static LogBatch decode(RecordBatch batch) {
    List<Item> items = new ArrayList<>();
    Optional<Marker> marker = Optional.empty();
    for (Record record : batch) {
      if (batch.isControlBatch()) {
        EndTransactionMarker read = EndTransactionMarker.deserialize(record);
        marker =
            Optional.of(
                new Marker(
                    read.controlType() == ControlRecordType.COMMIT, read.coordinatorEpoch()));
      } else {
        items.add(
            new Item(
                record.offset(),
                text(record.key()),
                Optional.ofNullable(record.value()).map(LogBatch::text)));
      }
    }
    Content data = batch.isTransactional() ? Content.TRANSACTIONAL : Content.PLAIN;
    return new LogBatch(
        batch.baseOffset(),
        batch.nextOffset(),
        batch.maxTimestamp(),
        new Writer(batch.producerId(), batch.producerEpoch(), batch.baseSequence()),
        batch.isControlBatch() ? Content.CONTROL : data,
        items,
        marker);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String text(ByteBuffer bytes) {
    return StandardCharsets.UTF_8.decode(bytes).toString();
  }

  @Override
  public String toString() {
    String what =
        marker
            .map(it -> it.commit() ? "COMMIT" : "ABORT")
            .orElse(content + " with " + items.size() + " records");
    return "[%d,%d) %s%s"
        .formatted(base, end, what, writer.id() < 0 ? "" : " of producer " + writer.id());
  }
}
