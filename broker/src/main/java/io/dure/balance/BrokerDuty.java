package io.dure.balance;

/** Which replicas and leaders the planner may give to a broker. */
public enum BrokerDuty {
  /** Gets replicas and leads. */
  OPEN,

  /**
   * Keeps its replicas, but leads nothing and gets nothing, because an operator requested that or
   * it is shutting down.
   */
  DRAINED,

  /** Dead for less than the grace period: it may return, so its replicas stay assigned to it. */
  ABSENT,

  /** Dead for longer than the grace period: its replicas are replaced on other brokers. */
  LOST,

  /** An operator wants it to become empty. */
  DECOMMISSIONED;

  /** Whether its replicas have to move to other brokers. */
  boolean isLeaving() {
    return this == LOST || this == DECOMMISSIONED;
  }
}
