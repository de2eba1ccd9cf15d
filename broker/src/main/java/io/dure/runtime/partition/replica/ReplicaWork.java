package io.dure.runtime.partition.replica;

import io.dure.replication.ReplicaEvent;
import java.util.ArrayDeque;

/**
 * What one replica needs only while something happens to it. Its {@link ReplicaHost} drops this
 * when it {@link #isDone}, and makes it anew when it is next needed, so nobody else may keep one of
 * the queues. Accessed only from the partition's event loop.
 *
 * @param events wait for the replica's core
 * @param markers are in the log and not committed yet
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

  /** Whether new parts would do the same as these. */
  boolean isDone() {
    return events.isEmpty() && clients.isEmpty() && markers.isEmpty() && !stuckLeader.isCounting();
  }
}
