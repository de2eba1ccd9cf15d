package io.dure.balance;

/**
 * The imbalance in disk usage and traffic that is tolerated before partitions are moved for that
 * reason alone. Replica and leader counts are exact and have no tolerance.
 *
 * @param disk in bytes
 * @param traffic in bytes per second that the leaders send
 */
public record ImbalanceTolerance(Limit disk, Limit traffic) {
  /** Smaller differences are not worth a move, because both values change constantly. */
  public static final ImbalanceTolerance DEFAULT =
      new ImbalanceTolerance(new Limit(true, 256L << 20, 0.2), new Limit(true, 1L << 20, 0.2));

  /**
   * How far a broker may exceed the mean.
   *
   * @param moves whether partitions are moved at all
   * @param share a fraction of the mean, which applies if it is more than {@code amount}
   */
  public record Limit(boolean moves, long amount, double share) {
    public Limit withoutMoves() {
      return new Limit(false, amount, share);
    }

    long aboveMean(double mean) {
      return Math.max(amount, (long) (mean * share));
    }
  }

  /**
   * Returns the tolerance once rebalancing has started, so that another run is not needed soon. A
   * leader change copies nothing, so small amounts of traffic are worth one.
   */
  public ImbalanceTolerance aim() {
    return new ImbalanceTolerance(
        new Limit(disk.moves, disk.amount / 2, disk.share / 2),
        new Limit(traffic.moves, traffic.amount / 8, traffic.share / 4));
  }

  /** Returns this tolerance with moves for disk usage and traffic disabled. */
  public ImbalanceTolerance withoutMoves() {
    return new ImbalanceTolerance(disk.withoutMoves(), traffic.withoutMoves());
  }
}
