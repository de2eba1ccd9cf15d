package io.dure.durability;

/**
 * Decides whether a log would benefit from {@link Mode.Direct}, because many of its bytes wait for
 * the device at a time. Unlike the size of its writes, that amount does not depend on the log's
 * mode, and grows when the device is short of bytes. Owned by one {@link Durability}.
 */
final class DirectDemand {
  /** Keeps a few large rounds, as when a follower catches up, from changing the mode. */
  private static final int MAX_ROUND_BYTES = 256 << 10;

  private final DirectLimits limits;
  private double waitingBytes;
  private double averageBytes;
  private boolean appendedInRound;
  private boolean exists;

  DirectDemand(DirectLimits limits) {
    this.limits = limits;
  }

  void onAppended(int sizeBytes) {
    waitingBytes += sizeBytes;
    appendedInRound = true;
  }

  /**
   * Ends a round. The journal entries of one write complete together and count once.
   *
   * @param share the part of the waiting records that has become durable
   */
  void onDurable(double share) {
    if (appendedInRound) {
      appendedInRound = false;
      averageBytes += (Math.min(waitingBytes, MAX_ROUND_BYTES) - averageBytes) / limits.rounds();
      exists = averageBytes >= (exists ? limits.waitingBytes() / 2.0 : limits.waitingBytes());
    }
    waitingBytes *= 1 - share;
  }

  boolean exists() {
    return exists;
  }

  double averageBytes() {
    return averageBytes;
  }
}
