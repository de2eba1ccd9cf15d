package io.dure.balance;

/**
 * How uneven disk usage and traffic may be before partitions are moved for that reason alone.
 * Replica and leader counts have no tolerance, as they are exact.
 *
 * @param moves whether partitions are moved for that reason at all
 * @param bytes how far above the mean the disk usage of a broker may be
 * @param share the same as a share of the mean; the larger limit applies
 * @param bytesPerSecond how far above the mean the traffic of a broker's leaders may be
 * @param trafficShare the same as a share of the mean; the larger limit applies
 */
public record ImbalanceTolerance(
    boolean moves, long bytes, double share, long bytesPerSecond, double trafficShare) {
  /** Smaller differences are not worth a move, as both figures change all the time. */
  public static final ImbalanceTolerance DEFAULT =
      new ImbalanceTolerance(true, 256L << 20, 0.2, 4L << 20, 0.5);

  /**
   * Half the tolerance, for a rebalancing that has begun, so that another one is not needed soon.
   */
  public ImbalanceTolerance half() {
    return new ImbalanceTolerance(
        moves, bytes / 2, share / 2, bytesPerSecond / 2, trafficShare / 2);
  }

  /** This tolerance without moves for disk usage and traffic alone. */
  public ImbalanceTolerance still() {
    return new ImbalanceTolerance(false, bytes, share, bytesPerSecond, trafficShare);
  }

  /** How far above the mean the disk usage of a broker may be, in bytes. */
  long aboveMean(double meanBytes) {
    return Math.max(bytes, (long) (meanBytes * share));
  }

  long trafficAboveMean(double meanBytesPerSecond) {
    return Math.max(bytesPerSecond, (long) (meanBytesPerSecond * trafficShare));
  }
}
