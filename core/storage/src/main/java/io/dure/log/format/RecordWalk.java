package io.dure.log.format;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Passes the records of complete batches to a reader one at a time, so that memory usage stays low
 * regardless of their decompressed size.
 */
public final class RecordWalk {
  /** Receives the records. Each method returns whether to continue. */
  public interface Reader {
    boolean record(LogRecord record);

    /**
     * Called if the records from {@code from} (inclusive) to {@code to} (exclusive) cannot be
     * decoded.
     */
    boolean unreadable(long from, long to);
  }

  private RecordWalk() {}

  /**
   * Reads from the first record of the batch that contains {@code from}, rather than from {@code
   * from} itself, so that the reader can stop while the preceding records are being decoded. Skips
   * transaction markers.
   */
  public static void walk(ByteBuffer batches, long from, Reader reader) {
    walk(batches, from, false, false, reader);
  }

  /**
   * Like {@link #walk(ByteBuffer, long, Reader)}, but treats the records of a batch beyond the size
   * that a producer may send as unreadable, so that an event loop can call it.
   */
  public static void walkBounded(ByteBuffer batches, long from, Reader reader) {
    walk(batches, from, true, false, reader);
  }

  /** Like {@link #walkBounded}, but includes transaction markers. */
  public static void replay(ByteBuffer batches, long from, Reader reader) {
    walk(batches, from, true, true, reader);
  }

  private static void walk(
      ByteBuffer batches, long from, boolean isBounded, boolean markers, Reader reader) {
    int at = batches.position();
    boolean proceed = true;
    while (proceed && at < batches.limit()) {
      boolean control = BatchFormat.isControl(batches, at);
      Optional<TxnMarker> marker =
          control && markers ? ControlBatch.marker(batches, at) : Optional.empty();
      if (BatchFormat.endOffset(batches, at) > from && (!control || marker.isPresent())) {
        long maxBytes = isBounded ? RecordScanner.maxProducedBytes(batches, at) : Long.MAX_VALUE;
        proceed = walkBatch(batches, at, maxBytes, marker, reader);
      }
      at += (int) BatchFormat.sizeBytes(batches, at);
    }
  }

  private static boolean walkBatch(
      ByteBuffer batches, int at, long maxBytes, Optional<TxnMarker> marker, Reader reader) {
    var position =
        new Object() {
          long next = BatchFormat.baseOffset(batches, at);
          boolean proceed = true;
        };
    Optional<String> flaw =
        BatchRecords.read(
            batches,
            at,
            maxBytes,
            (record, omittedBytes) -> {
              position.next = record.offset() + 1;
              position.proceed =
                  reader.record(LogRecord.of(record, omittedBytes, batches, at, marker));
              return position.proceed;
            });
    long end = BatchFormat.endOffset(batches, at);
    return (flaw.isEmpty() || position.next == end)
        ? position.proceed
        : reader.unreadable(position.next, end);
  }
}
