package io.dure.log.format;

import io.dure.log.compression.Decompressor;
import io.dure.log.format.RecordInput.MalformedRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Verifies that consumers can decode the records of a batch. Keys, values and headers are skipped
 * as they are decompressed, so nothing is allocated for a record, whatever its size. Not
 * thread-safe.
 *
 * <p>Only a snappy block must fit in the heap as a whole.
 */
public final class RecordScanner {
  /** Any produced batch may expand to this size. */
  private static final long MAX_PRODUCED_BYTES = 256 << 20;

  /** A produced batch may expand further by up to this factor of its size. */
  private static final int MAX_GROWTH = 32;

  /** Receives each well-formed record. */
  public interface Visitor {
    /**
     * Returns whether to continue.
     *
     * @param index the zero-based index of the record in its batch
     * @param timestampMs the timestamp that the producer has set
     */
    boolean record(int index, int offsetDelta, long timestampMs, boolean hasKey, boolean hasValue);

    /** Returns the receiver of the next record's key. That record may turn out to be malformed. */
    default ByteSink beginKey() {
      return ByteSink.DISCARD;
    }
  }

  /** The reason a scan has stopped. */
  public record Flaw(Kind kind, String text) {}

  public enum Kind {
    /** The data cannot be decompressed. */
    COMPRESSION,
    /** The decompressed data does not consist of the records that the header declares. */
    RECORDS,
    /** The records may be well formed, but are too large in total. */
    LIMIT
  }

  private final Decompressor decompressor;
  private final RecordInput in;
  private int index;

  public RecordScanner(Decompressor decompressor) {
    this.decompressor = decompressor;
    this.in = new RecordInput(decompressor);
  }

  /** Returns the size that the records of the batch at {@code at} may have if it is produced. */
  public static long maxProducedBytes(ByteBuffer batches, int at) {
    return Math.max(MAX_PRODUCED_BYTES, MAX_GROWTH * BatchFormat.sizeBytes(batches, at));
  }

  /**
   * Scans the batch at {@code at}, whose header and checksum are valid.
   *
   * @param maxRecordBytes the maximum size of a record, without its length
   * @param maxBytes the maximum size of all records after decompression
   */
  public Optional<Flaw> scan(
      ByteBuffer batches, int at, int maxRecordBytes, long maxBytes, Visitor visitor) {
    try {
      in.open(batches, at, maxBytes);
      int count = BatchFormat.count(batches, at);
      long baseTimestampMs = BatchFormat.baseTimestamp(batches, at);
      for (index = 0; index < count; index++) {
        if (!scanRecord(baseTimestampMs, maxRecordBytes, maxBytes, visitor)) {
          return Optional.empty();
        }
      }
      return in.hasMore()
          ? flaw(Kind.RECORDS, "data follows the " + count + " records that the header declares")
          : Optional.empty();
    } catch (MalformedRecord e) {
      return flaw(Kind.RECORDS, "record " + index + " " + e.getMessage());
    } catch (Decompressor.LimitException e) {
      return flaw(Kind.LIMIT, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      return flaw(Kind.COMPRESSION, "the records cannot be decompressed: " + e.getMessage());
    } finally {
      in.finish();
    }
  }

  private boolean scanRecord(
      long baseTimestampMs, int maxRecordBytes, long maxBytes, Visitor visitor) throws IOException {
    int size = in.readVarint();
    if (size < 0) {
      throw new MalformedRecord("has a negative size");
    }
    if (size > maxRecordBytes) {
      throw new MalformedRecord(
          "has %d bytes, which exceeds the max.decompressed.message.bytes limit of %d"
              .formatted(size, maxRecordBytes));
    }
    long recordEnd = in.position() + size;
    if (recordEnd > maxBytes) {
      throw decompressor.limitExceeded();
    }
    in.readByte(); // attributes
    long timestampMs = baseTimestampMs + in.readVarlong();
    int offsetDelta = in.readVarint();
    int keyBytes = readLength(recordEnd);
    if (keyBytes >= 0) {
      in.transfer(keyBytes, visitor.beginKey());
    }
    boolean hasValue = skipField(recordEnd);
    int headers = in.readVarint();
    if (headers < 0) {
      throw new MalformedRecord("has a negative number of headers");
    }
    for (int i = 0; i < headers; i++) {
      if (!skipField(recordEnd)) {
        throw new MalformedRecord("has a header without a key");
      }
      skipField(recordEnd);
    }
    if (in.position() != recordEnd) {
      throw new MalformedRecord("does not have the size that it declares");
    }
    return visitor.record(index, offsetDelta, timestampMs, keyBytes >= 0, hasValue);
  }

  /** Skips a length and that many bytes. Returns false if the field is null. */
  private boolean skipField(long recordEnd) throws IOException {
    int length = readLength(recordEnd);
    in.skip(Math.max(length, 0));
    return length >= 0;
  }

  /** Reads the length of a field, which is negative for null. */
  private int readLength(long recordEnd) throws IOException {
    int length = in.readVarint();
    if (in.position() + Math.max(length, 0) > recordEnd) {
      throw new MalformedRecord("has a key, value or header that extends beyond the record");
    }
    return length;
  }

  private static Optional<Flaw> flaw(Kind kind, String text) {
    return Optional.of(new Flaw(kind, text));
  }
}
