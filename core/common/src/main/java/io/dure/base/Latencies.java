package io.dure.base;

import java.util.Arrays;

/**
 * A histogram of durations. It is owned by one thread and not synchronized; other threads receive a
 * {@link #copy} made by the owner. The buckets match those of the exported metrics, so no
 * conversion is needed.
 */
public final class Latencies {
  /** The inclusive upper bounds of the buckets in microseconds. The last bucket is unbounded. */
  private static final long[] BOUNDS_US = {
    100,
    250,
    500,
    1_000,
    2_500,
    5_000,
    10_000,
    25_000,
    50_000,
    100_000,
    250_000,
    500_000,
    1_000_000,
    2_500_000,
    10_000_000
  };

  private final long[] counts;
  private long sumNs;

  public Latencies() {
    this(new long[BOUNDS_US.length + 1], 0);
  }

  private Latencies(long[] counts, long sumNs) {
    this.counts = counts;
    this.sumNs = sumNs;
  }

  public void record(long durationNs) {
    long us = Math.max(0, durationNs) / 1_000;
    int bucket = 0;
    while (bucket < BOUNDS_US.length && us > BOUNDS_US[bucket]) {
      bucket++;
    }
    counts[bucket]++;
    sumNs += Math.max(0, durationNs);
  }

  public void add(Latencies other) {
    for (int i = 0; i < counts.length; i++) {
      counts[i] += other.counts[i];
    }
    sumNs += other.sumNs;
  }

  public Latencies copy() {
    return new Latencies(counts.clone(), sumNs);
  }

  /** Returns the durations recorded since {@code earlier}, which is a previous copy. */
  public Latencies since(Latencies earlier) {
    var since = copy();
    for (int i = 0; i < counts.length; i++) {
      since.counts[i] -= earlier.counts[i];
    }
    since.sumNs -= earlier.sumNs;
    return since;
  }

  public long count() {
    return Arrays.stream(counts).sum();
  }

  public double sumSeconds() {
    return sumNs / 1e9;
  }

  /** Returns the number of buckets. The last one has no upper bound. */
  public static int buckets() {
    return BOUNDS_US.length + 1;
  }

  /**
   * Returns the inclusive upper bound of a bucket in seconds, which is infinite for the last one.
   */
  public static double boundSeconds(int bucket) {
    return bucket < BOUNDS_US.length ? BOUNDS_US[bucket] / 1e6 : Double.POSITIVE_INFINITY;
  }

  public long countIn(int bucket) {
    return counts[bucket];
  }

  /**
   * Returns the given quantile (0 to 1) in milliseconds, interpolated within its bucket, or 0 if
   * nothing was recorded.
   */
  public double quantileMs(double share) {
    double wanted = share * count();
    if (wanted <= 0) {
      return 0;
    }
    long below = 0;
    for (int i = 0; i < counts.length; i++) {
      if (below + counts[i] >= wanted) {
        double from = i == 0 ? 0 : BOUNDS_US[i - 1];
        double to = i < BOUNDS_US.length ? BOUNDS_US[i] : BOUNDS_US[BOUNDS_US.length - 1];
        return (from + (to - from) * (wanted - below) / counts[i]) / 1_000;
      }
      below += counts[i];
    }
    return BOUNDS_US[BOUNDS_US.length - 1] / 1e3;
  }
}
