package io.dure.log.format;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/**
 * Decodes the records of a stored batch one at a time. Release 0.2.0 did not decompress produced
 * batches, so a batch with a valid checksum may contain anything: data that cannot be decompressed,
 * offsets of other batches, or a few KiB that expand to several GiB. Such a batch cannot crash the
 * broker and consumes only bounded memory and time.
 *
 * <p>A batch has the limit of Produce. Beyond 32 MiB or 65,536 headers, a record keeps its key and
 * 1 MiB of headers, and a checksum replaces its value.
 *
 * <p>Replication and backups copy a malformed batch. A timestamp lookup uses its header, compaction
 * retains it, and a coordinator skips it.
 */
public final class BatchRecords {
  /** A larger record of a compressed batch is {@linkplain AbridgedRecord abridged}. */
  public static final int MAX_RECORD_BYTES = 32 << 20;

  private static final int SNAPPY = 2;

  /** Receives the records. Returns whether to continue. */
  public interface Reader {
    /**
     * @param omittedBytes positive if the record is {@linkplain AbridgedRecord abridged}
     */
    boolean record(Record record, int omittedBytes);
  }

  /**
   * Wraps the various exceptions that the library throws for malformed data. A long series of empty
   * gzip members or snappy streams overflows the stack.
   */
  private static final class Unreadable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Unreadable(Throwable cause) {
      super(String.valueOf(cause.getMessage()), cause);
    }
  }

  private BatchRecords() {}

  /**
   * Passes the records of the batch at {@code at} to {@code reader} until it returns false. Returns
   * the reason the remaining records cannot be decoded, or empty if all records read were valid.
   *
   * @param maxBytes the maximum total size of the records
   */
  public static Optional<String> read(ByteBuffer batches, int at, long maxBytes, Reader reader) {
    Optional<String> flaw = flaw(batches, at);
    if (flaw.isPresent()) {
      return flaw;
    }
    long nextOffset = BatchFormat.baseOffset(batches, at);
    try (var records = open(batches, at, maxBytes)) {
      Optional<Record> next = next(records);
      while (next.isPresent()) {
        long offset = next.get().offset();
        if (offset < nextOffset || offset >= BatchFormat.endOffset(batches, at)) {
          return Optional.of("a record has the unexpected offset " + offset);
        }
        nextOffset = offset + 1;
        if (!reader.record(next.get(), records.omittedBytes())) {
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
   * Returns the reason the batch at {@code at} must not be passed to any decompressor, or empty if
   * it is safe.
   */
  public static Optional<String> flaw(ByteBuffer batches, int at) {
    int end = at + (int) BatchFormat.sizeBytes(batches, at);
    return BatchFormat.codec(batches, at) == SNAPPY
            && !SnappySizes.arePossible(batches, at + BatchFormat.HEADER_BYTES, end)
        ? Optional.of("invalid snappy data")
        : Optional.empty();
  }

  private static WholeRecords open(ByteBuffer batches, int at, long maxBytes) {
    ByteBuffer one = batches.slice(at, (int) BatchFormat.sizeBytes(batches, at));
    try {
      var batch =
          (DefaultRecordBatch) MemoryRecords.readableRecords(one).batches().iterator().next();
      return new WholeRecords(batch, one, maxBytes);
    } catch (RuntimeException e) {
      throw new Unreadable(e);
    }
  }

  private static Optional<Record> next(CloseableIterator<Record> records) {
    try {
      return records.hasNext() ? Optional.of(records.next()) : Optional.empty();
    } catch (RuntimeException | StackOverflowError e) {
      throw new Unreadable(e);
    }
  }
}
