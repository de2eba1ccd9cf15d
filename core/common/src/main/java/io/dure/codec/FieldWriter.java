package io.dure.codec;

import io.dure.base.Check;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Writes a sequence of primitive values. Fixed-size numbers are big-endian, and text is UTF-8.
 * Types that exist in Kafka's protocol use Kafka's names.
 */
public final class FieldWriter {
  /** Buffers of at least this size are referenced instead of copied. */
  private static final int UNCOPIED_BYTES = 2048;

  private static final int FIRST_CHUNK_BYTES = 128;
  private static final int MAX_CHUNK_BYTES = 8 << 10;

  private final List<ByteBuffer> parts = new ArrayList<>(2);
  private ByteBuffer chunk = ByteBuffer.allocate(FIRST_CHUNK_BYTES);
  private int partsBytes;

  public FieldWriter int8(int value) {
    reserve(Byte.BYTES).put((byte) value);
    return this;
  }

  public FieldWriter int16(int value) {
    reserve(Short.BYTES).putShort((short) value);
    return this;
  }

  public FieldWriter int32(int value) {
    reserve(Integer.BYTES).putInt(value);
    return this;
  }

  public FieldWriter int64(long value) {
    reserve(Long.BYTES).putLong(value);
    return this;
  }

  public FieldWriter float64(double value) {
    return int64(Double.doubleToLongBits(value));
  }

  public FieldWriter bool(boolean value) {
    return int8(value ? 1 : 0);
  }

  public FieldWriter uuid(UUID value) {
    return int64(value.getMostSignificantBits()).int64(value.getLeastSignificantBits());
  }

  /** Writes 32 bits as an unsigned number, seven bits per byte, lowest first. */
  public FieldWriter varint(int value) {
    return varlong(Integer.toUnsignedLong(value));
  }

  /** Like {@link #varint}, but with 64 bits. A negative number takes ten bytes. */
  public FieldWriter varlong(long value) {
    long rest = value;
    for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
      int8((int) (rest & 0x7F) | 0x80);
    }
    return int8((int) rest);
  }

  /** Writes text with its length as a varint. */
  public FieldWriter text(String value) {
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    return varint(bytes.length).raw(bytes);
  }

  public FieldWriter optionalText(Optional<String> value) {
    return value.isPresent() ? bool(true).text(value.get()) : bool(false);
  }

  /** Returns whether {@link #string} can write the text. */
  public static boolean fits(String text) {
    return text.length() <= Short.MAX_VALUE / 3
        || text.getBytes(StandardCharsets.UTF_8).length <= Short.MAX_VALUE;
  }

  /** Writes text of at most 32767 bytes, which is also the limit of a Kafka request. */
  public FieldWriter string(String value) {
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    Check.that(
        bytes.length <= Short.MAX_VALUE,
        "a string of %d bytes exceeds the limit of %d bytes",
        bytes.length,
        Short.MAX_VALUE);
    return int16(bytes.length).raw(bytes);
  }

  public FieldWriter nullableString(Optional<String> value) {
    return value.isPresent() ? string(value.get()) : int16(-1);
  }

  public FieldWriter compactString(String value) {
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    return varint(bytes.length + 1).raw(bytes);
  }

  public FieldWriter compactNullableString(Optional<String> value) {
    return value.isPresent() ? compactString(value.get()) : varint(0);
  }

  public FieldWriter bytes(Blob value) {
    return int32(value.sizeBytes()).raw(value.raw());
  }

  public FieldWriter compactBytes(Blob value) {
    return varint(value.sizeBytes() + 1).raw(value.raw());
  }

  /** Writes the bytes without their length. */
  public FieldWriter raw(byte[] bytes) {
    reserve(bytes.length).put(bytes);
    return this;
  }

  /** Writes the remaining bytes without their length. They must not be modified afterward. */
  public FieldWriter raw(ByteBuffer bytes) {
    if (bytes.remaining() < UNCOPIED_BYTES) {
      reserve(bytes.remaining()).put(bytes.duplicate());
    } else {
      endPart();
      parts.add(bytes.duplicate());
      partsBytes += bytes.remaining();
    }
    return this;
  }

  /** Writes what {@code content} writes to this writer, preceded by its size as an int32. */
  public FieldWriter sized(Runnable content) {
    ByteBuffer sizeIn = reserve(Integer.BYTES);
    int sizeAt = sizeIn.position();
    int before = int32(0).sizeBytes();
    content.run();
    sizeIn.putInt(sizeAt, sizeBytes() - before);
    return this;
  }

  public int sizeBytes() {
    return partsBytes + chunk.position();
  }

  /** Returns the written data as buffers to be sent in order. */
  public List<ByteBuffer> toParts() {
    endPart();
    return parts;
  }

  public byte[] toArray() {
    ByteBuffer all = ByteBuffer.allocate(sizeBytes());
    parts.forEach(part -> all.put(part.duplicate()));
    return all.put(chunk.slice(0, chunk.position())).array();
  }

  public ByteBuffer toBuffer() {
    return ByteBuffer.wrap(toArray());
  }

  private void endPart() {
    int end = chunk.position();
    if (end > 0) {
      parts.add(chunk.slice(0, end));
      partsBytes += end;
      chunk = chunk.slice(end, chunk.capacity() - end);
    }
  }

  private ByteBuffer reserve(int bytes) {
    if (chunk.remaining() < bytes) {
      int next = Math.clamp(2L * chunk.capacity(), 4 * FIRST_CHUNK_BYTES, MAX_CHUNK_BYTES);
      endPart();
      chunk = ByteBuffer.allocate(Math.max(bytes, next));
    }
    return chunk;
  }
}
