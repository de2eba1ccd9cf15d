package io.dure.runtime.host;

import io.dure.runtime.Node;

/**
 * Counters of the scrubber of one event loop since the node started. Accessed only from that loop;
 * {@link Node#numbers} returns the sum.
 */
public final class ScrubMetrics {
  private long readBytes;
  private long damages;
  private long mended;

  public ScrubMetrics() {}

  public void read(long bytes) {
    readBytes += bytes;
  }

  public void foundDamage() {
    damages++;
  }

  public void mendedOne() {
    mended++;
  }

  public void add(ScrubMetrics other) {
    readBytes += other.readBytes;
    damages += other.damages;
    mended += other.mended;
  }

  /** Bytes that were read and verified. */
  public long readBytes() {
    return readBytes;
  }

  /** Damaged ranges that were found. */
  public long damages() {
    return damages;
  }

  /** Damaged ranges that were repaired from another replica. */
  public long mended() {
    return mended;
  }
}
