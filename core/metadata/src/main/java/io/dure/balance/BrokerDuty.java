package io.dure.balance;

/**
 * The state of a broker that determines which replicas and leaders the planner may assign to it.
 */
public enum BrokerDuty {
  /** The broker may be assigned replicas and leaders. */
  OPEN,

  /**
   * The broker keeps its replicas, but leads no partitions and is assigned no new replicas, because
   * an operator drained it or it is shutting down.
   */
  DRAINED,

  /**
   * The broker has been offline for less than the grace period. It may return, so its replicas stay
   * assigned to it.
   */
  ABSENT,

  /**
   * The broker has been offline for longer than the grace period. Its replicas are replaced on
   * other brokers.
   */
  LOST,

  /** An operator has requested that all replicas be moved off the broker. */
  DECOMMISSIONED;

  /** Returns whether the broker's replicas must move to other brokers. */
  public boolean isLeaving() {
    return this == LOST || this == DECOMMISSIONED;
  }
}
