package io.dure.codec;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/**
 * Reads the types of {@link FieldWriter} from untrusted bytes. Throws {@link MalformedData} if the
 * input is truncated or invalid, and never allocates more than the size of the input.
 */
public final class FieldReader {
  private final ByteBuffer in;
  long elementsLeft = Long.MAX_VALUE;

  public FieldReader(byte[] bytes) {
    in = ByteBuffer.wrap(bytes);
  }

  /** Reads the remaining bytes without moving the buffer's position. */
  public FieldReader(ByteBuffer bytes) {
    in = bytes.slice();
  }

  public byte int8() {
    return require(Byte.BYTES).get();
  }

  public int uint8() {
    return Byte.toUnsignedInt(int8());
  }

  public short int16() {
    return require(Short.BYTES).getShort();
  }

  public int int32() {
    return require(Integer.BYTES).getInt();
  }

  public long int64() {
    return require(Long.BYTES).getLong();
  }

  public double float64() {
    return Double.longBitsToDouble(int64());
  }

  public boolean bool() {
    int value = uint8();
    MalformedData.require(value <= 1, "boolean", value);
    return value == 1;
  }

  public UUID uuid() {
    return new UUID(int64(), int64());
  }

  public int varint() {
    return (int) variableLength(5);
  }

  public long varlong() {
    return variableLength(10);
  }

  /** Reads a varlong whose value fits an int. */
  public int varlongAsInt() {
    long value = varlong();
    MalformedData.require(value == (int) value, "int", value);
    return (int) value;
  }

  private long variableLength(int maxBytes) {
    long value = 0;
    for (int i = 0; i < maxBytes; i++) {
      int next = uint8();
      value |= (long) (next & 0x7F) << (7 * i);
      if ((next & 0x80) == 0) {
        return value;
      }
    }
    throw new MalformedData("a variable-length integer is longer than " + maxBytes + " bytes");
  }

  /** Like {@link #count}, for a collection, which takes more memory than input. */
  int elementCount() {
    int count = count();
    elementsLeft -= count;
    if (elementsLeft < 0) {
      throw new MalformedData("it has too many entries for the heap");
    }
    return count;
  }

  /** Reads a varint count of elements that take at least one byte each. */
  public int count() {
    int count = varint();
    require(count);
    return count;
  }

  public String text() {
    return utf8(count());
  }

  public Optional<String> optionalText() {
    return bool() ? Optional.of(text()) : Optional.empty();
  }

  public String string() {
    return utf8(int16());
  }

  public Optional<String> nullableString() {
    return nullableUtf8(int16());
  }

  public String compactString() {
    return utf8(varint() - 1);
  }

  public Optional<String> compactNullableString() {
    return nullableUtf8(varint() - 1);
  }

  public Blob bytes() {
    return Blob.of(copy(int32()));
  }

  public Blob compactBytes() {
    return Blob.of(copy(varint() - 1));
  }

  /** Returns the next bytes as a read-only view, not a copy. */
  public ByteBuffer slice(int length) {
    ByteBuffer part = require(length).slice(in.position(), length).asReadOnlyBuffer();
    skip(length);
    return part;
  }

  /** Reads text of a given length in bytes. */
  public String utf8(int length) {
    return new String(copy(length), StandardCharsets.UTF_8);
  }

  public void skip(int length) {
    require(length).position(in.position() + length);
  }

  public int remaining() {
    return in.remaining();
  }

  /** Throws if bytes remain. */
  public void requireEnd() {
    if (in.hasRemaining()) {
      throw new MalformedData(in.remaining() + " unexpected trailing bytes");
    }
  }

  private Optional<String> nullableUtf8(int length) {
    return length == -1 ? Optional.empty() : Optional.of(utf8(length));
  }

  private byte[] copy(int length) {
    require(length);
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private ByteBuffer require(int length) {
    if (length < 0 || length > in.remaining()) {
      throw new MalformedData(
          "unexpected end of data: %d bytes are required at position %d, but only %d remain"
              .formatted(length, in.position(), in.remaining()));
    }
    return in;
  }
}
