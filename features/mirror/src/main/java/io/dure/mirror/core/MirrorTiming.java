package io.dure.mirror.core;

/**
 * The intervals of mirrors, in milliseconds.
 *
 * @param syncMs between reads of the source's topics, group offsets and, after a switch, end
 *     offsets
 * @param slowSyncMs between reads of settings and ACLs
 * @param switchMs between the checks of a promotion or failover
 * @param quietMs for which the source's end offsets must not change before a promotion
 * @param requestTimeoutMs after which a request to the source fails
 * @param checkpointMs the minimum between two records of a compacted partition's progress
 */
public record MirrorTiming(
    int syncMs, int slowSyncMs, int switchMs, int quietMs, int requestTimeoutMs, int checkpointMs) {
  public static final MirrorTiming DEFAULTS =
      new MirrorTiming(5_000, 30_000, 500, 3_000, 15_000, 60_000);

  /** Returns the age above which a reading of the source counts as unknown. */
  public long maxReadingAgeMs() {
    return 20L * requestTimeoutMs;
  }
}
