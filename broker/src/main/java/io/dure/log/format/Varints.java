package io.dure.log.format;

import java.nio.ByteBuffer;

/** Decodes the variable-length numbers of records: zigzag, seven bits per byte, low bits first. */
public final class Varints {
  private static final int LONGEST = 10;

  private Varints() {}

  /** The number at {@code at}; -1, which is no valid length, if it is cut off. */
  public static long value(ByteBuffer bytes, int at, int end) {
    long value = 0;
    for (int i = 0; i < LONGEST && at + i < end; i++) {
      byte part = bytes.get(at + i);
      value |= (part & 0x7FL) << (7 * i);
      if (part >= 0) {
        return (value >>> 1) ^ -(value & 1);
      }
    }
    return -1;
  }

  /** The index after the number at {@code at}; at most {@code end}. */
  public static int after(ByteBuffer bytes, int at, int end) {
    int next = at;
    while (next < end && bytes.get(next) < 0) {
      next++;
    }
    return Math.min(next + 1, end);
  }
}
