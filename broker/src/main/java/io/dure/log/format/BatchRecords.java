package io.dure.log.format;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/**
 * Unpacks the records of one batch, one by one. Leaders do not unpack what producers send, so
 * anything may stand behind a valid checksum: data that cannot be decompressed, or a few KiB that
 * become GiBs. This costs neither the node nor more than a bounded part of its memory and time.
 */
public final class BatchRecords {
  /** The largest size of one unpacked record. */
  public static final int MAX_RECORD_BYTES = 32 << 20;

  /** The largest size of all records of a compressed batch together, once unpacked. */
  public static final int MAX_BATCH_BYTES = 64 << 20;

  private static final int SNAPPY = 2;

  /** Receives the records. Returns whether to continue. */
  public interface Reader {
    boolean record(Record record);
  }

  /**
   * What to unpack.
   *
   * @param withContent whether the reader needs keys, values and headers; records of compressed
   *     batches lack them otherwise
   * @param recordBytes the largest size of one unpacked record
   * @param batchBytes the largest size of all records of a compressed batch together
   */
  public record Extent(boolean withContent, int recordBytes, long batchBytes) {
    public static final Extent WHOLE_RECORDS = new Extent(true, MAX_RECORD_BYTES, MAX_BATCH_BYTES);

    public static final Extent TIMES = new Extent(false, MAX_RECORD_BYTES, MAX_BATCH_BYTES);
  }

  /** The library reports malformed data with various exceptions. */
  private static final class Unreadable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Unreadable(RuntimeException cause) {
      super(String.valueOf(cause.getMessage()), cause);
    }
  }

  private BatchRecords() {}

  /**
   * Passes the records of the batch at {@code at} to {@code reader}, until it has enough. Returns
   * why the rest cannot be unpacked; empty if nothing is wrong with what was read.
   */
  public static Optional<String> read(ByteBuffer batches, int at, Extent extent, Reader reader) {
    Optional<String> flaw = flaw(batches, at);
    if (flaw.isPresent()) {
      return flaw;
    }
    boolean compressed = BatchFormat.codec(batches, at) != 0;
    long bytes = 0;
    try (var records = open(batches, at, extent)) {
      Optional<Record> next = next(records);
      while (next.isPresent()) {
        bytes += next.get().sizeInBytes();
        if (compressed && bytes > extent.batchBytes()) {
          return Optional.of("they have more than " + extent.batchBytes() + " bytes");
        }
        if (!reader.record(next.get())) {
          return Optional.empty();
        }
        next = next(records);
      }
      return Optional.empty();
    } catch (Unreadable e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Why the batch at {@code at} must not be given to a decompressor, whatever reads it; empty if it
   * may be.
   */
  public static Optional<String> flaw(ByteBuffer batches, int at) {
    int end = at + (int) BatchFormat.sizeBytes(batches, at);
    return BatchFormat.codec(batches, at) == SNAPPY
            && !SnappySizes.arePossible(batches, at + BatchFormat.HEADER_BYTES, end)
        ? Optional.of("they are no snappy data")
        : Optional.empty();
  }

  private static CloseableIterator<Record> open(ByteBuffer batches, int at, Extent extent) {
    ByteBuffer one = batches.slice(at, (int) BatchFormat.sizeBytes(batches, at));
    try {
      var batch =
          (DefaultRecordBatch) MemoryRecords.readableRecords(one).batches().iterator().next();
      return extent.withContent()
          ? batch.streamingIterator(BufferSupplier.NO_CACHING, extent.recordBytes())
          : batch.skipKeyValueIterator(BufferSupplier.NO_CACHING, extent.recordBytes());
    } catch (RuntimeException e) {
      throw new Unreadable(e);
    }
  }

  private static Optional<Record> next(CloseableIterator<Record> records) {
    try {
      return records.hasNext() ? Optional.of(records.next()) : Optional.empty();
    } catch (RuntimeException e) {
      throw new Unreadable(e);
    }
  }
}
