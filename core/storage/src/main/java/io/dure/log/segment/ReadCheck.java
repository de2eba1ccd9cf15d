package io.dure.log.segment;

import io.dure.log.format.BatchFormat;
import io.dure.log.format.EpochHistory;
import java.nio.ByteBuffer;

/**
 * Tracks which bytes of a segment are known to match their checksums. Reads are served directly
 * from the file, so all other bytes are verified first. Header fields that the checksum does not
 * cover are verified on every read; see {@link BatchCursor}.
 *
 * <p>The page cache may drop a page at any time, and any reader or the readahead may bring a
 * changed one back unnoticed. Only the bytes in the tail cache are therefore trusted indefinitely.
 * Those that this process has appended through the page cache are trusted for one to three periods,
 * which spares consumers at the end of the log the verification, and the most recently verified
 * range until the end of the period. Confined to the log's event loop.
 */
final class ReadCheck {
  private static final long PERIOD_MS = 1_000;

  /** The position from which the appended bytes are trusted. It may be inside a batch. */
  private int appendedFrom;

  private long periodStartMs;

  /** The size of the segment at {@link #periodStartMs}. */
  private int periodFrom;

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
    periodFrom = Math.min(periodFrom, position);
    forgetRead();
  }

  private void forgetRead() {
    readFrom = 0;
    readTo = 0;
  }

  /** Ends the trust that has expired. Called before each append and each verification. */
  void advanceTime(long nowMs, int sizeBytes) {
    long elapsedMs = Math.abs(nowMs - periodStartMs);
    if (elapsedMs >= PERIOD_MS) {
      appendedFrom = elapsedMs < 2 * PERIOD_MS ? Math.max(appendedFrom, periodFrom) : sizeBytes;
      periodStartMs = nowMs;
      periodFrom = sizeBytes;
      forgetRead();
    }
  }

  /** Records that bytes before {@code end} have to be read from the device. */
  void onUncached(int end) {
    appendedFrom = Math.max(appendedFrom, end);
    forgetRead();
  }

  /**
   * Records an append up to {@code end} that bypasses the page cache. A concurrent readahead may
   * leave stale pages for it there.
   */
  void onDirectAppend(int end) {
    appendedFrom = end;
  }

  /**
   * Verifies the batches of a slice that are not known to be intact.
   *
   * @param slice complete batches of the segment
   * @throws io.dure.base.DiskException if a batch is corrupt
   */
  void verify(LogSlice slice, EpochHistory history) {
    int from = (int) slice.position();
    int end = from + slice.sizeBytes();
    int to = Math.min(end, appendedFrom);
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
    var batches = new BatchReader(slice.file(), readTo, end, readToOffset, history);
    while (readTo < to) {
      ByteBuffer batch = batches.next();
      readTo += batch.limit();
      readToOffset = BatchFormat.endOffset(batch, 0);
    }
  }
}
