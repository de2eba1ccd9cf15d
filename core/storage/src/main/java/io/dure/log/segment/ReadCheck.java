package io.dure.log.segment;

import io.dure.log.format.BatchFormat;
import io.dure.log.format.EpochHistory;

/**
 * Tracks which bytes of a segment are known to match their checksums: the bytes that this process
 * has appended through the page cache or recovered, those in the tail cache, and the most recently
 * read range. Reads are served directly from the file, so all other bytes are verified first.
 * Header fields that the checksum does not cover are verified on every read; see {@link
 * BatchCursor}. Confined to the log's event loop.
 */
final class ReadCheck {
  private int appendedFrom;
  private int readFrom;
  private int readTo;

  /** The base offset of the batch at {@link #readTo}. */
  private long readToOffset;

  /**
   * @param appendedFrom the file position after which all data was written by this process
   */
  ReadCheck(int appendedFrom) {
    this.appendedFrom = appendedFrom;
  }

  /**
   * Records that the segment was truncated to {@code position}; all subsequent data is written by
   * this process.
   */
  void truncateTo(int position) {
    appendedFrom = Math.min(appendedFrom, position);
    readFrom = 0;
    readTo = 0;
  }

  /**
   * Records an append up to {@code end} that bypasses the page cache. A concurrent readahead may
   * leave stale pages for it there.
   */
  void onDirectAppend(int end) {
    appendedFrom = end;
  }

  /**
   * Verifies the bytes of a slice that are not known to be intact.
   *
   * @param slice complete batches of the segment
   * @throws io.dure.base.DiskException if a batch is corrupt
   */
  void verify(LogSlice slice, EpochHistory history) {
    int from = (int) slice.position();
    int to = Math.min(from + slice.sizeBytes(), appendedFrom);
    if (from >= to || (from >= readFrom && to <= readTo)) {
      return;
    }
    if (slice.file() instanceof TailCachedFile cached && cached.holds(from, to - from)) {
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
