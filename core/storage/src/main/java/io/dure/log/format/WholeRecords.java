package io.dure.log.format;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferInputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the records of a batch with their content. A record that is too large or has too many
 * headers is {@linkplain AbridgedRecord abridged}. A header of two bytes takes more than a hundred
 * on the heap, so the size of a record alone does not bound its memory.
 */
final class WholeRecords implements CloseableIterator<Record> {
  static final int MAX_HEADERS = 65_536;

  private static final int MAX_VARINT_BYTES = 5;

  private final DefaultRecordBatch batch;
  private final long maxBytes;

  /** The records if the batch is not compressed. */
  private final ByteBuffer plain;

  private final @Nullable InputStream decompressed;
  private int remaining;
  private long decompressedBytes;
  private int omittedBytes;

  /**
   * @param bytes the bytes of {@code batch}
   * @param maxBytes the maximum total size of the decompressed records
   */
  WholeRecords(DefaultRecordBatch batch, ByteBuffer bytes, long maxBytes) {
    this.batch = batch;
    this.maxBytes = maxBytes;
    this.plain = bytes.duplicate().position(BatchFormat.HEADER_BYTES);
    this.remaining = BatchFormat.count(bytes, 0);
    if (remaining < 0) {
      throw new InvalidRecordException("the record count " + remaining + " is negative");
    }
    this.decompressed =
        batch.isCompressed() && remaining > 0
            ? batch.recordInputStream(BufferSupplier.NO_CACHING)
            : null;
  }

  @Override
  public boolean hasNext() {
    return remaining > 0;
  }

  @Override
  public Record next() {
    try {
      omittedBytes = 0;
      ByteBuffer bytes = decompressed == null ? plain : readRecord(decompressed);
      if (headerCount(bytes) > MAX_HEADERS) {
        bytes = abridge(new ByteBufferInputStream(bytes), ByteUtils.readVarint(bytes));
      }
      boolean hasAppendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
      Record record =
          DefaultRecord.readFrom(
              bytes,
              batch.baseOffset(),
              batch.baseTimestamp(),
              batch.baseSequence(),
              hasAppendTime ? batch.maxTimestamp() : null);
      remaining--;
      if (remaining == 0
          && (decompressed == null ? plain.hasRemaining() : decompressed.read() >= 0)) {
        throw new InvalidRecordException("the batch has more records than it declares");
      }
      return record;
    } catch (IOException e) {
      throw new UncheckedIOException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Returns the number of bytes that the last record lacks. It is positive if it is abridged. */
  int omittedBytes() {
    return omittedBytes;
  }

  private ByteBuffer abridge(InputStream in, int length) throws IOException {
    ByteBuffer bytes = AbridgedRecord.read(in, length);
    omittedBytes = Math.max(1, length - bytes.remaining());
    return bytes;
  }

  /** Returns the next record, including its length. */
  private ByteBuffer readRecord(InputStream in) throws IOException {
    int length = ByteUtils.readVarint(in);
    decompressedBytes += length;
    if (length < 0) {
      throw new InvalidRecordException("the record size " + length + " is negative");
    } else if (decompressedBytes > maxBytes) {
      throw new InvalidRecordException("the records expand to more than " + maxBytes + " bytes");
    } else if (length > BatchRecords.MAX_RECORD_BYTES) {
      return abridge(in, length);
    }
    ByteBuffer bytes = ByteBuffer.allocate(MAX_VARINT_BYTES + length);
    ByteUtils.writeVarint(length, bytes);
    int read = in.readNBytes(bytes.array(), bytes.position(), length);
    return bytes.limit(bytes.position() + read).rewind();
  }

  /** Returns the header count of the record at the buffer's position, reading it as Kafka does. */
  private static int headerCount(ByteBuffer record) {
    ByteBuffer in = record.duplicate();
    ByteUtils.readVarint(in); // length
    in.get(); // attributes
    ByteUtils.readVarlong(in); // timestamp
    ByteUtils.readVarint(in); // offset
    skipField(in); // key
    skipField(in); // value
    return ByteUtils.readVarint(in);
  }

  private static void skipField(ByteBuffer in) {
    int length = ByteUtils.readVarint(in);
    in.position(in.position() + Math.max(length, 0));
  }

  @Override
  public void close() {
    try {
      if (decompressed != null) {
        decompressed.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
