package io.dure.backup.format;

import java.nio.ByteBuffer;

/** Reads ranges of one object. */
@FunctionalInterface
public interface ObjectRanges {
  /** Returns exactly {@code length} bytes in a buffer that starts at position 0. */
  ByteBuffer get(int position, int length);
}
