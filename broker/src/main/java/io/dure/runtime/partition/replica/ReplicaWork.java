package io.dure.runtime.partition.replica;

import io.dure.replication.ReplicaEvent;
import java.util.ArrayDeque;

/**
 * The state that a replica needs only while it is active. Its {@link ReplicaHost} discards this
 * object when it {@link #isDone} and recreates it on demand, so other objects must not retain its
 * queues. Accessed only from the partition's event loop.
 *
 * @param events the events queued for the replica's core
 * @param markers the markers that are in the log but not yet committed
 */
record ReplicaWork(
    ArrayDeque<ReplicaEvent> events,
    ReplicaEffects effects,
    PendingClientRequests clients,
    PendingMarkers markers,
    StuckLeader stuckLeader) {
  static ReplicaWork of(ReplicaHost host, ReplicaServices services, ReplicaEffects effects) {
    return new ReplicaWork(
        new ArrayDeque<>(2),
        effects,
        new PendingClientRequests(
            host.partition(),
            services.waitingBytes(),
            services.metrics().commits(),
            services.context().clock()),
        new PendingMarkers(),
        new StuckLeader(host.replica(), host.partition(), host.log(), services));
  }

  /** Returns true if this object is equivalent to a newly created one. */
  boolean isDone() {
    return events.isEmpty() && clients.isEmpty() && markers.isEmpty() && !stuckLeader.isStalled();
  }
}
