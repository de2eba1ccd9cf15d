package io.dure.log.segment;

import io.dure.log.format.BatchFormat;
import java.nio.ByteBuffer;

/**
 * The position of a batch in its segment, with an offset that is known independently of the file.
 *
 * @param offset the batch's base offset, or its last offset (inclusive) if this is an index entry
 */
public record BatchStart(int position, long offset, boolean isIndexEntry) {
  public static BatchStart of(long position, long baseOffset) {
    return new BatchStart((int) position, baseOffset, false);
  }

  /** Returns by how much {@link #offset} exceeds the base offset, given the batch's header. */
  public int offsetDelta(ByteBuffer header, int at) {
    return isIndexEntry ? BatchFormat.lastOffsetDelta(header, at) : 0;
  }
}
