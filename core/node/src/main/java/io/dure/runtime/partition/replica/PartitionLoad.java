package io.dure.runtime.partition.replica;

/**
 * The size and write rate of one replica, and the values last reported to the controller. Followers
 * also measure their rate, so that a new leader has it immediately. Accessed only from the
 * partition's event loop.
 */
public final class PartitionLoad {
  /** The approximate window over which the write rate is averaged. */
  private static final long WINDOW_MS = 60_000;

  /** The fraction of a round for which a replica must be measured before its rate is valid. */
  private static final double MIN_MEASURED_FRACTION = 1.0 / 3;

  /** The minimum relative change that is reported, in percent. */
  private static final int MIN_CHANGE_PERCENT = 10;

  /** The minimum size change that is reported. */
  static final long MIN_CHANGE_BYTES = 4L << 20;

  private static final long MIN_CHANGE_BYTES_PER_SECOND = 64L << 10;

  private static final long NEVER = -1;

  private long writtenBytes;
  private long lastMeasuredMs = NEVER;
  private long measuredMs;
  private double bytesPerSecond;
  private long reportedBytes = NEVER;
  private long reportedBytesPerSecond;

  /** Counts bytes written to the log, as leader or follower. */
  public void recordWrite(int bytes) {
    writtenBytes += bytes;
  }

  /**
   * Updates the average with the bytes written since the last call.
   *
   * @param learning whether this replica is a learner, whose replication rate does not reflect the
   *     produce rate
   */
  public void measure(long nowMs, boolean learning) {
    if (lastMeasuredMs == NEVER || learning) {
      measuredMs = 0;
      bytesPerSecond = 0;
    } else if (nowMs > lastMeasuredMs) {
      long passedMs = nowMs - lastMeasuredMs;
      // Use the simple mean at first, because a moving average that starts at 0 would be too low
      // for a minute.
      measuredMs = Math.min(measuredMs + passedMs, WINDOW_MS);
      double share = Math.min(1, (double) passedMs / measuredMs);
      bytesPerSecond += share * (1000.0 * writtenBytes / passedMs - bytesPerSecond);
    }
    lastMeasuredMs = nowMs;
    writtenBytes = 0;
  }

  /**
   * Returns true if the rate has been measured for long enough.
   *
   * @param roundMs the time between two measurements of the same replica
   */
  public boolean isKnown(long roundMs) {
    return measuredMs >= roundMs * MIN_MEASURED_FRACTION;
  }

  public long bytesPerSecond() {
    return Math.round(bytesPerSecond);
  }

  public boolean hasChangedSignificantly(long bytes) {
    return reportedBytes == NEVER
        || hasChangedSignificantly(bytes, reportedBytes, MIN_CHANGE_BYTES)
        || hasChangedSignificantly(
            bytesPerSecond(), reportedBytesPerSecond, MIN_CHANGE_BYTES_PER_SECOND);
  }

  private static boolean hasChangedSignificantly(long now, long reported, long minChange) {
    long change = Math.abs(now - reported);
    return change > minChange && change > reported / 100 * MIN_CHANGE_PERCENT;
  }

  public void onReported(long bytes) {
    reportedBytes = bytes;
    reportedBytesPerSecond = bytesPerSecond();
  }
}
