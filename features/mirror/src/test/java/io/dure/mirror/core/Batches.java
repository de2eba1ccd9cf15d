package io.dure.mirror.core;

import io.dure.log.format.BatchBuilder;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.TxnMarker;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/** Builds the batches of a source. */
public final class Batches {
  private Batches() {}

  /** Returns a batch of records written as {@code key=value}, or as {@code key} for a tombstone. */
  public static ByteBuffer data(long base, int epoch, String... records) {
    return stamped(builder(records).build(), base, epoch);
  }

  public static ByteBuffer transactional(long base, int epoch, long producer, String... records) {
    return stamped(builder(records).buildTransactional(producer, (short) 3, 0), base, epoch);
  }

  public static ByteBuffer marker(long offset, int epoch, long producer, boolean commit) {
    var marker = new TxnMarker(producer, (short) 3, 7, commit, (short) 0);
    return stamped(ControlBatch.of(marker, 1), offset, epoch);
  }

  /** Returns a marker as Kafka's cleaner leaves it after {@code delete.retention.ms}. */
  public static ByteBuffer emptiedMarker(long offset, int epoch, long producer) {
    ByteBuffer batch = ByteBuffer.allocate(BatchFormat.HEADER_BYTES);
    DefaultRecordBatch.writeEmptyHeader(
        batch,
        (byte) 2,
        producer,
        (short) 3,
        -1,
        offset,
        offset,
        epoch,
        TimestampType.CREATE_TIME,
        1,
        true,
        true);
    return batch.flip();
  }

  private static BatchBuilder builder(String... records) {
    var builder = new BatchBuilder();
    for (String record : records) {
      String[] parts = record.split("=", -1);
      builder.add(
          bytes(parts[0]), parts.length > 1 ? Optional.of(bytes(parts[1])) : Optional.empty(), 1);
    }
    return builder;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static ByteBuffer stamped(ByteBuffer batch, long base, int epoch) {
    BatchFormat.stamp(batch, 0, base, epoch);
    return batch;
  }

  public static ByteBuffer join(ByteBuffer... batches) {
    ByteBuffer all =
        ByteBuffer.allocate(Arrays.stream(batches).mapToInt(ByteBuffer::remaining).sum());
    Arrays.stream(batches).forEach(it -> all.put(it.duplicate()));
    return all.flip();
  }

  /** Describes each batch by its first and last offset and its kind. */
  public static List<String> describe(ByteBuffer batches) {
    List<String> all = new ArrayList<>();
    for (int at = batches.position();
        at < batches.limit();
        at += (int) BatchFormat.sizeBytes(batches, at)) {
      String kind =
          EmptyBatch.is(batches, at)
              ? "gap"
              : !BatchFormat.isControl(batches, at)
                  ? "data"
                  : ControlBatch.marker(batches, at)
                      .map(it -> it.commit() ? "commit" : "abort")
                      .orElse("emptied");
      all.add(
          "%d..%d %s"
              .formatted(
                  BatchFormat.baseOffset(batches, at),
                  BatchFormat.endOffset(batches, at) - 1,
                  kind));
    }
    return all;
  }
}
