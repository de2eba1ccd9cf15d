package io.dure.base;

/** Limits the rate at which one broker transfers bytes. Not thread-safe. */
public final class RateLimit {
  /** The unused time that is credited, which makes up for late timers. */
  private static final long BURST_MS = 100;

  private long bytesPerSecond;
  private long updatedMs;

  /** The bytes that were read ahead of the rate; negative if there is credit. */
  private double debtBytes;

  public RateLimit(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  public void setRate(long newBytesPerSecond) {
    bytesPerSecond = newBytesPerSecond;
  }

  public void onRead(long bytes, long nowMs) {
    advance(nowMs);
    debtBytes += (double) bytes;
  }

  /** Returns the time for which the next request must wait. */
  public long delayMs(long nowMs) {
    advance(nowMs);
    return (long) Math.ceil(Math.max(0, debtBytes) * 1000 / (double) bytesPerSecond);
  }

  private void advance(long nowMs) {
    double bytesPerMs = bytesPerSecond / 1000.0;
    debtBytes =
        Math.max(-BURST_MS * bytesPerMs, debtBytes - (double) (nowMs - updatedMs) * bytesPerMs);
    updatedMs = nowMs;
  }
}
