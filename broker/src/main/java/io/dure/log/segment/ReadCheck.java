package io.dure.log.segment;

import io.dure.log.format.BatchFormat;
import io.dure.log.format.EpochHistory;

/**
 * Tracks which bytes of one segment are known to match their checksums: those that this process has
 * appended or recovered, and the range that was read last. Readers get their bytes directly from
 * the file, so all others are verified before that. The header fields that no checksum covers are
 * verified on every read, see {@link BatchCursor}. Confined to the log's event loop.
 */
public final class ReadCheck {
  private int appendedFrom;
  private int readFrom;
  private int readTo;

  /** The base offset of the batch at {@link #readTo}. */
  private long readToOffset;

  /**
   * @param appendedFrom the file position from which on this process has written everything
   */
  ReadCheck(int appendedFrom) {
    this.appendedFrom = appendedFrom;
  }

  /** The segment was cut to {@code position}; this process writes everything after it. */
  void cutTo(int position) {
    appendedFrom = Math.min(appendedFrom, position);
    readFrom = 0;
    readTo = 0;
  }

  /**
   * Verifies those bytes of a slice that are not known to be intact.
   *
   * @param slice whole batches of the segment
   * @throws io.dure.base.DiskException if one of them is damaged
   */
  public void verify(LogSlice slice, EpochHistory history) {
    int from = (int) slice.position();
    int to = Math.min(from + slice.sizeBytes(), appendedFrom);
    if (from >= to || (from >= readFrom && to <= readTo)) {
      return;
    }
    if (from < readFrom || from > readTo || readFrom == readTo) {
      readFrom = from;
      readTo = from;
      readToOffset = slice.from();
    }
    var batches = new BatchReader(slice.file(), readTo, to, readToOffset, history);
    long reached = readToOffset;
    while (batches.hasMore()) {
      reached = BatchFormat.endOffset(batches.next(), 0);
    }
    readTo = to;
    readToOffset = reached;
  }
}
