package io.dure.runtime.loop;

/** Limits the bytes retained by the objects of one event loop. Accessed only from that loop. */
public final class ByteBudget {
  private final long limit;
  private long usedBytes;

  public ByteBudget(long limit) {
    this.limit = limit;
  }

  /**
   * Returns true if {@code sizeBytes} more may be retained. Always true while nothing is retained.
   */
  public boolean allows(long sizeBytes) {
    return usedBytes == 0 || usedBytes + sizeBytes <= limit;
  }

  public void acquire(long sizeBytes) {
    usedBytes += sizeBytes;
  }

  public void release(long sizeBytes) {
    usedBytes -= sizeBytes;
  }

  public boolean isExceeded() {
    return usedBytes > limit;
  }

  public long usedBytes() {
    return usedBytes;
  }
}
