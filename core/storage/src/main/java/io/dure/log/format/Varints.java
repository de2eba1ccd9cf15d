package io.dure.log.format;

import java.nio.ByteBuffer;

/** Decodes the varints in records: zigzag encoding, seven bits per byte, low bits first. */
public final class Varints {
  private static final int MAX_BYTES = 10;

  private Varints() {}

  /** Returns the number at {@code at}, or -1, which is not a valid length, if it is incomplete. */
  public static long value(ByteBuffer bytes, int at, int end) {
    long value = 0;
    for (int i = 0; i < MAX_BYTES && at + i < end; i++) {
      byte part = bytes.get(at + i);
      value |= (part & 0x7FL) << (7 * i);
      if (part >= 0) {
        return (value >>> 1) ^ -(value & 1);
      }
    }
    return -1;
  }

  /** Returns the index after the number at {@code at}, at most {@code end}. */
  public static int after(ByteBuffer bytes, int at, int end) {
    int next = at;
    while (next < end && bytes.get(next) < 0) {
      next++;
    }
    return Math.min(next + 1, end);
  }
}
