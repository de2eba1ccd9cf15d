package io.dure.runtime.partition.replica;

/**
 * Size and write rate of one replica, and what the controller knows of them. Followers measure
 * their rate, too, so that the next leader knows it at once. Accessed only from the partition's
 * event loop.
 */
public final class PartitionLoad {
  /** Period over which the write rate is averaged, about. */
  private static final long AVERAGED_MS = 60_000;

  /** Share of a round for which a replica has to be measured before its rate counts. */
  private static final double SEEN_ENOUGH = 1.0 / 3;

  /** A smaller change, in percent, is not reported. */
  private static final int NEWS_PER_CENT = 10;

  /** A smaller change of the size is not reported. */
  static final long NEWS_BYTES = 4L << 20;

  private static final long NEWS_BYTES_PER_SECOND = 64L << 10;

  private static final long NEVER = -1;

  private long taken;
  private long lookedMs = NEVER;
  private long seenMs;
  private double bytesPerSecond;
  private long toldBytes = NEVER;
  private long toldBytesPerSecond;

  /** Counts bytes written to the log, as leader or follower. */
  public void took(int bytes) {
    taken += bytes;
  }

  /**
   * Updates the average with the bytes written since the last call.
   *
   * @param learning whether this replica is a learner: what it copies says nothing about the rate
   *     of producers
   */
  public void measure(long nowMs, boolean learning) {
    if (lookedMs == NEVER || learning) {
      seenMs = 0;
      bytesPerSecond = 0;
    } else if (nowMs > lookedMs) {
      long passedMs = nowMs - lookedMs;
      // The plain mean at first: an average that starts at 0 would be too low for a minute.
      seenMs = Math.min(seenMs + passedMs, AVERAGED_MS);
      double share = Math.min(1, (double) passedMs / seenMs);
      bytesPerSecond += share * (1000.0 * taken / passedMs - bytesPerSecond);
    }
    lookedMs = nowMs;
    taken = 0;
  }

  /**
   * Whether the rate was measured for long enough.
   *
   * @param roundMs time between two measurements of the same replica
   */
  public boolean isKnown(long roundMs) {
    return seenMs >= roundMs * SEEN_ENOUGH;
  }

  public long bytesPerSecond() {
    return Math.round(bytesPerSecond);
  }

  public boolean isNews(long bytes) {
    return toldBytes == NEVER
        || isNews(bytes, toldBytes, NEWS_BYTES)
        || isNews(bytesPerSecond(), toldBytesPerSecond, NEWS_BYTES_PER_SECOND);
  }

  private static boolean isNews(long now, long told, long least) {
    long change = Math.abs(now - told);
    return change > least && change > told / 100 * NEWS_PER_CENT;
  }

  public void onReported(long bytes) {
    toldBytes = bytes;
    toldBytesPerSecond = bytesPerSecond();
  }
}
