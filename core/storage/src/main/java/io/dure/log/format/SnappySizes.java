package io.dure.log.format;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Validates the sizes declared in snappy-compressed records. The snappy library allocates the
 * declared size before it examines the data.
 *
 * <p>Java clients write a stream that consists of a header and size-prefixed blocks. Other clients
 * write a single block.
 */
final class SnappySizes {
  private static final long MAGIC = 0x82534e4150505900L;
  private static final int STREAM_HEADER_BYTES = 16;

  /**
   * The maximum expansion ratio: a block element is at least 2 bytes long and expands to at most
   * 64.
   */
  private static final int MAX_GROWTH = 32;

  private static final int SIZE_BYTES = 4;

  private SnappySizes() {}

  /**
   * Returns whether all sizes declared between {@code from} (inclusive) and {@code end} (exclusive)
   * are plausible.
   */
  static boolean arePossible(ByteBuffer b, int from, int end) {
    if (!beginsStream(b, from, end)) {
      return isPossibleBlock(b, from, end);
    }
    int at = from + STREAM_HEADER_BYTES;
    while (end - at >= SIZE_BYTES) {
      if (beginsStream(b, at, end)) {
        at += STREAM_HEADER_BYTES; // another stream follows
        continue;
      }
      int size = b.getInt(at);
      at += SIZE_BYTES;
      if (size < 0 || size > end - at || !isPossibleBlock(b, at, at + size)) {
        return false;
      }
      at += size;
    }
    return true;
  }

  private static boolean beginsStream(ByteBuffer b, int at, int end) {
    return end - at >= STREAM_HEADER_BYTES && b.getLong(at) == MAGIC;
  }

  /** A block starts with its decompressed size as an unsigned varint. */
  private static boolean isPossibleBlock(ByteBuffer b, int from, int end) {
    try {
      int unpacked = ByteUtils.readUnsignedVarint(b.slice(from, end - from));
      return unpacked >= 0 && unpacked <= (long) MAX_GROWTH * (end - from);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return false;
    }
  }
}
