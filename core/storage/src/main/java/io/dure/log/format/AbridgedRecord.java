package io.dure.log.format;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Shortens a record that is too large to hold, so that its offset, timestamp and key remain usable,
 * as do the records after it. Its value is replaced by a checksum, and its headers are kept while
 * they fit.
 */
final class AbridgedRecord {
  private static final int MAX_HEADERS_BYTES = 1 << 20;
  private static final int MAX_VARINT_BYTES = 5;

  /** Enough for the attributes, the numbers and the checksum. */
  private static final int FIXED_BYTES = 64;

  private static final int BUFFER_BYTES = 64 << 10;

  private final InputStream in;
  private final byte[] buffer = new byte[BUFFER_BYTES];

  private AbridgedRecord(InputStream in) {
    this.in = in;
  }

  /**
   * Reads a record after its length, and returns the short form with its length. A key is cut to
   * {@link BatchRecords#MAX_RECORD_BYTES}.
   */
  static ByteBuffer read(InputStream in, int length) throws IOException {
    var record = new Part(in, length);
    ByteBuffer bytes = new AbridgedRecord(record).abridge();
    if (record.left > 0) {
      throw new IOException("a record does not have the size that it declares");
    }
    int size = bytes.flip().limit() - MAX_VARINT_BYTES;
    bytes.position(MAX_VARINT_BYTES - ByteUtils.sizeOfVarint(size));
    ByteUtils.writeVarint(size, bytes.duplicate());
    return bytes;
  }

  /** Returns the record after room for its length. */
  private ByteBuffer abridge() throws IOException {
    byte attributes = (byte) in.read();
    long timestampDelta = ByteUtils.readVarlong(in);
    int offsetDelta = ByteUtils.readVarint(in);
    int keyBytes = ByteUtils.readVarint(in);
    int keptBytes = Math.clamp(keyBytes, 0, BatchRecords.MAX_RECORD_BYTES);
    ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + keptBytes + MAX_HEADERS_BYTES);
    ByteUtils.writeVarlong(timestampDelta, out.position(MAX_VARINT_BYTES).put(attributes));
    ByteUtils.writeVarint(offsetDelta, out);
    copyField(Math.min(keyBytes, keptBytes), out);
    transfer(Math.max(keyBytes, 0) - keptBytes, ByteSink.DISCARD);
    abridgeValue(out);
    abridgeHeaders(out);
    return out;
  }

  private void abridgeValue(ByteBuffer out) throws IOException {
    int length = ByteUtils.readVarint(in);
    ByteUtils.writeVarint(length < 0 ? -1 : Integer.BYTES, out);
    if (length >= 0) {
      var crc = new CRC32C();
      transfer(length, crc::update);
      out.putInt((int) crc.getValue());
    }
  }

  private void abridgeHeaders(ByteBuffer out) throws IOException {
    int count = ByteUtils.readVarint(in);
    if (count < 0) {
      throw new IOException("a record has a negative number of headers");
    }
    ByteBuffer headers = ByteBuffer.allocate(MAX_HEADERS_BYTES);
    int kept = 0;
    for (int i = 0; i < count; i++) {
      int start = headers.position();
      boolean hasKey = tryCopyField(headers);
      boolean hasValue = tryCopyField(headers);
      if (hasKey && hasValue && kept < WholeRecords.MAX_HEADERS) {
        kept++;
      } else {
        headers.position(start);
      }
    }
    ByteUtils.writeVarint(kept, out);
    out.put(headers.flip());
  }

  /** Skips the next field, and returns false, if it does not fit. */
  private boolean tryCopyField(ByteBuffer out) throws IOException {
    int length = ByteUtils.readVarint(in);
    boolean fits = Math.max(length, 0) <= out.remaining() - MAX_VARINT_BYTES;
    if (fits) {
      copyField(length, out);
    } else {
      transfer(length, ByteSink.DISCARD);
    }
    return fits;
  }

  private void copyField(int length, ByteBuffer out) throws IOException {
    ByteUtils.writeVarint(length, out);
    transfer(length, out::put);
  }

  private void transfer(int length, ByteSink sink) throws IOException {
    for (int left = length; left > 0; ) {
      int read = in.read(buffer, 0, Math.min(left, buffer.length));
      sink.write(buffer, 0, read);
      left -= read;
    }
  }

  /** The bytes of one record. Reading beyond them fails. */
  private static final class Part extends InputStream {
    private final InputStream in;
    private int left;

    Part(InputStream in, int length) {
      this.in = in;
      this.left = length;
    }

    @Override
    public int read() throws IOException {
      return present(left-- > 0 ? in.read() : -1);
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
      int read = present(left > 0 ? in.read(into, from, Math.min(length, left)) : -1);
      left -= read;
      return read;
    }

    private static int present(int result) throws EOFException {
      if (result < 0) {
        throw new EOFException("a record is incomplete");
      }
      return result;
    }
  }
}
