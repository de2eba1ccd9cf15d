package io.dure.runtime.host;

/**
 * The scrubber counters of one event loop since startup. Accessed only from that loop; {@code
 * Node.collectMetrics} returns the sum.
 */
public final class ScrubMetrics {
  private long readBytes;
  private long damages;
  private long repaired;

  public ScrubMetrics() {}

  public void read(long bytes) {
    readBytes += bytes;
  }

  public void countDamage() {
    damages++;
  }

  public void countRepair() {
    repaired++;
  }

  public void add(ScrubMetrics other) {
    readBytes += other.readBytes;
    damages += other.damages;
    repaired += other.repaired;
  }

  /** Returns the number of bytes read and verified. */
  public long readBytes() {
    return readBytes;
  }

  /** Returns the number of corrupt ranges found. */
  public long damages() {
    return damages;
  }

  /** Returns the number of corrupt ranges repaired from another replica. */
  public long repaired() {
    return repaired;
  }
}
