package io.dure.sim.core;

import io.dure.base.NodeId;
import io.dure.replication.Appointment;
import io.dure.replication.Replica;
import io.dure.replication.ReplicaEvent;

/**
 * The cores of one process of a node: a replica of a partition, or a member of the metadata quorum.
 */
interface Brain {
  Replica replica();

  /** An event of the node's log or of its connections. */
  void onLocal(ReplicaEvent event);

  void onMessage(NodeId from, Object message);

  void onPersisted(Object state);

  void onPeerGone(NodeId peer);

  void onTick(long nowMs);

  /** The version of the metadata known to the node; 0 if there is none. */
  default long seen() {
    return 0;
  }

  /** Returns the state that the host restores after the log has lost records. */
  Object incomplete(Object state);

  /** Returns the state that the host starts with on an empty disk. */
  Object unknown();

  /** True if the replica may have fewer records than it has acknowledged. */
  boolean isIncomplete();

  /** The node is told that its disk is older than it should be. */
  default void onPromisesLost() {}

  /** The last appointment of the replica. */
  Appointment appointment();
}
