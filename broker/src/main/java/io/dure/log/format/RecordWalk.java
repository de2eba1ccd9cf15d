package io.dure.log.format;

import io.dure.log.format.BatchRecords.Extent;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Passes the records of whole batches to a reader one by one, so that memory use stays small
 * however much they hold when unpacked.
 */
public final class RecordWalk {
  /** For readers that stop by themselves when a batch takes too long. */
  private static final Extent ANY_BATCH =
      new Extent(true, BatchRecords.MAX_RECORD_BYTES, Long.MAX_VALUE);

  /** Receives the records. Each method returns whether to continue. */
  public interface Reader {
    boolean record(LogRecord record);

    /**
     * Called if the records from {@code from} (inclusive) to {@code to} (exclusive) cannot be
     * unpacked.
     */
    boolean unreadable(long from, long to);
  }

  private RecordWalk() {}

  /**
   * Starts with the first record of the batch that holds {@code from}, not with {@code from}
   * itself, so that the reader can stop while the records before it are unpacked. Skips transaction
   * markers.
   */
  public static void walk(ByteBuffer batches, long from, Reader reader) {
    walk(batches, from, ANY_BATCH, false, reader);
  }

  /** As {@link #walk(ByteBuffer, long, Reader)}, but with transaction markers. */
  public static void replay(ByteBuffer batches, long from, Reader reader) {
    walk(batches, from, Extent.WHOLE_RECORDS, true, reader);
  }

  private static void walk(
      ByteBuffer batches, long from, Extent extent, boolean markers, Reader reader) {
    int at = batches.position();
    boolean goesOn = true;
    while (goesOn && at < batches.limit()) {
      boolean control = BatchFormat.isControl(batches, at);
      Optional<TxnMarker> marker =
          control && markers ? ControlBatch.marker(batches, at) : Optional.empty();
      if (BatchFormat.endOffset(batches, at) > from && (!control || marker.isPresent())) {
        goesOn = walkBatch(batches, at, extent, marker, reader);
      }
      at += (int) BatchFormat.sizeBytes(batches, at);
    }
  }

  private static boolean walkBatch(
      ByteBuffer batches, int at, Extent extent, Optional<TxnMarker> marker, Reader reader) {
    var position =
        new Object() {
          long next = BatchFormat.baseOffset(batches, at);
          boolean goesOn = true;
        };
    Optional<String> flaw =
        BatchRecords.read(
            batches,
            at,
            extent,
            record -> {
              position.next = record.offset() + 1;
              position.goesOn = reader.record(LogRecord.of(record, batches, at, marker));
              return position.goesOn;
            });
    return flaw.isEmpty()
        ? position.goesOn
        : reader.unreadable(position.next, BatchFormat.endOffset(batches, at));
  }
}
