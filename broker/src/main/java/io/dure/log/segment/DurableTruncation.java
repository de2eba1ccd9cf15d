package io.dure.log.segment;

import io.dure.base.DiskFile;
import java.nio.ByteBuffer;

/**
 * Truncates a segment's file so that the removed bytes cannot come back.
 *
 * <p>A shorter file alone is no proof that the disk has it, too. If the process dies before the
 * flush, or the flush fails, the next process finds the file truncated in the page cache, and after
 * a power cut the old end is there again. So the file keeps its length until the flush has
 * succeeded, and a byte with which no batch begins marks the end of the data. If recovery finds
 * that byte, it truncates there again.
 */
public final class DurableTruncation {
  /** The mark. A batch begins with the highest byte of its base offset, which is never negative. */
  public static final byte NO_BATCH = -1;

  private DurableTruncation() {}

  /** Blocks until nothing that was at {@code end} or after it can come back. */
  public static void through(DiskFile file, long end) {
    long size = file.size();
    if (size > end) {
      file.write(end, ByteBuffer.wrap(new byte[] {NO_BATCH}));
      // Shrinking and extending the file leaves only zeros after the mark; this flush writes them.
      file.resize(end + 1);
      file.resize(size);
      file.flush();
      file.resize(end);
    }
  }
}
