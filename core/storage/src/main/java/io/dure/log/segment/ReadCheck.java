package io.dure.log.segment;

/**
 * Tracks which bytes of a segment may be taken from the page cache without verifying their
 * checksums. The page cache may drop a page at any time, and any reader or the readahead may bring
 * a changed one back unnoticed. Only the bytes that this process has appended through it are
 * therefore trusted, for one to three periods, which spares consumers at the end of the log a load.
 * Confined to the log's event loop.
 */
public final class ReadCheck {
  public static final long PERIOD_MS = 100;

  private int pageCacheFrom;
  private int trustedFrom;
  private long periodStartMs;

  /** The size of the segment at {@link #periodStartMs}. */
  private int periodFrom;

  /**
   * @param sizeBytes the file position after which all data is written by this process
   */
  ReadCheck(int sizeBytes) {
    onDirectAppend(sizeBytes);
  }

  /** Returns the position from which the bytes are trusted. */
  public int trustedFrom() {
    return trustedFrom;
  }

  /** Returns the position from which this process has written through the page cache. */
  public int pageCacheFrom() {
    return pageCacheFrom;
  }

  /** Records that the segment was truncated to {@code position}. */
  void truncateTo(int position) {
    pageCacheFrom = Math.min(pageCacheFrom, position);
    trustedFrom = Math.min(trustedFrom, position);
    periodFrom = Math.min(periodFrom, position);
  }

  /** Ends the trust that has expired. Called before each append and each read. */
  void advanceTime(long nowMs, int sizeBytes) {
    long elapsedMs = Math.abs(nowMs - periodStartMs);
    if (elapsedMs >= PERIOD_MS) {
      trustedFrom = elapsedMs < 2 * PERIOD_MS ? Math.max(trustedFrom, periodFrom) : sizeBytes;
      periodStartMs = nowMs;
      periodFrom = sizeBytes;
    }
  }

  /**
   * Records an append up to {@code end} that bypasses the page cache. A concurrent readahead may
   * leave stale pages for it there.
   */
  void onDirectAppend(int end) {
    pageCacheFrom = end;
    trustedFrom = end;
  }
}
