package io.dure.sim.core;

import io.dure.base.NodeId;
import io.dure.replication.Appointment;
import io.dure.replication.Replica;
import io.dure.replication.ReplicaEvent;

/**
 * The cores of one process of a node: a replica of a partition, or a member of the metadata quorum.
 */
interface NodeCore {
  Replica replica();

  /** Handles an event from the node's log or connections. */
  void onLocal(ReplicaEvent event);

  void onMessage(NodeId from, Object message);

  void onPersisted(Object state);

  void onPeerGone(NodeId peer);

  void onTick(long nowMs);

  /** Returns the metadata version known to the node, or 0 if it has no metadata. */
  default long metadataVersion() {
    return 0;
  }

  /** Returns the state that the host restores after the log has lost records. */
  Object incomplete(Object state);

  /** Returns the state that the host starts with on an empty disk. */
  Object emptyDiskState();

  /** Returns true if the replica may have fewer records than it has acknowledged. */
  boolean isIncomplete();

  /** Notifies the node that its disk is outdated. */
  default void onPromisesLost() {}

  /** Returns the last appointment of the replica. */
  Appointment appointment();
}
