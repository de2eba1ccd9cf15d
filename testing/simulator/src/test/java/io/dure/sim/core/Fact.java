package io.dure.sim.core;

import io.dure.replication.Appointment;

/** An event at a node, for the invariants. */
sealed interface Fact {
  SimNode node();

  /** The node has become the leader of an epoch. */
  record BecameLeader(SimNode node, Appointment appointment) implements Fact {}

  /** The epoch that the node leads is open. */
  record Opened(SimNode node, Appointment appointment) implements Fact {}

  /** The node has written the record at {@code offset}; it may not be durable. */
  record Wrote(SimNode node, long offset) implements Fact {}

  /** The node regards everything below the high watermark (exclusive) as committed. */
  record Committed(SimNode node, long highWatermark, boolean leading) implements Fact {}

  /** The durable content of the node's log has changed. */
  record DiskChanged(SimNode node) implements Fact {}

  /** The node's process has started, or the node has created a new replica. */
  record Started(SimNode node) implements Fact {}
}
