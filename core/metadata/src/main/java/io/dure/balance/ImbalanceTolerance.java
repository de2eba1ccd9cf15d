package io.dure.balance;

/**
 * The imbalance in disk usage and traffic that is tolerated before partitions are moved for that
 * reason alone. Replica and leader counts are exact and have no tolerance.
 *
 * @param moves whether partitions are moved for disk usage and traffic at all
 * @param bytes how far a broker's disk usage may exceed the mean
 * @param share the same limit as a fraction of the mean; the larger limit applies
 * @param bytesPerSecond how far the traffic of a broker's leaders may exceed the mean
 * @param trafficShare the same limit as a fraction of the mean; the larger limit applies
 */
public record ImbalanceTolerance(
    boolean moves, long bytes, double share, long bytesPerSecond, double trafficShare) {
  /**
   * The default tolerance. Smaller differences are not worth a move, because both values change
   * constantly.
   */
  public static final ImbalanceTolerance DEFAULT =
      new ImbalanceTolerance(true, 256L << 20, 0.2, 4L << 20, 0.5);

  /**
   * Returns half this tolerance. It is used once rebalancing has started, so that another round is
   * not needed soon.
   */
  public ImbalanceTolerance half() {
    return new ImbalanceTolerance(
        moves, bytes / 2, share / 2, bytesPerSecond / 2, trafficShare / 2);
  }

  /** Returns this tolerance with moves for disk usage and traffic disabled. */
  public ImbalanceTolerance withoutMoves() {
    return new ImbalanceTolerance(false, bytes, share, bytesPerSecond, trafficShare);
  }

  /** Returns how far a broker's disk usage may exceed the mean, in bytes. */
  long aboveMean(double meanBytes) {
    return Math.max(bytes, (long) (meanBytes * share));
  }

  long trafficAboveMean(double meanBytesPerSecond) {
    return Math.max(bytesPerSecond, (long) (meanBytesPerSecond * trafficShare));
  }
}
