package io.dure.log.segment;

import io.dure.base.DiskFile;
import java.nio.ByteBuffer;

/**
 * Truncates a segment file so that the removed bytes cannot reappear.
 *
 * <p>A shorter file does not prove that the truncation has reached the disk. If the process dies
 * before the flush or the flush fails, the next process sees the truncated file in the page cache,
 * but a power loss restores the old data. The file therefore keeps its length until the flush has
 * succeeded, and the end of the data is marked with a byte that cannot start a batch. If recovery
 * finds that byte, it repeats the truncation.
 */
public final class DurableTruncation {
  /**
   * The end marker. A batch starts with the most significant byte of its base offset, which is
   * never negative.
   */
  public static final byte NO_BATCH = -1;

  private DurableTruncation() {}

  /** Blocks until the data at and after {@code end} is durably removed. */
  public static void truncateSync(DiskFile file, long end) {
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
