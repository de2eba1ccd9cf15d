package io.dure.runtime.partition.replica;

import io.dure.base.Clock;
import io.dure.replication.Replica;
import io.dure.replication.ReplicaEffect;
import io.dure.replication.ReplicaEvent;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * The state that a replica needs only while it is active: its queue of events, and its pending
 * requests. The replica's host discards this object when it {@link #isDone} and recreates it on
 * demand, so other objects must not retain its queues. Accessed only from the partition's event
 * loop.
 */
final class ReplicaWork {
  private final ReplicaParts parts;
  private final ArrayDeque<ReplicaEvent> events = new ArrayDeque<>(2);
  private final PendingClientRequests clients;
  private final PendingMarkers markers = new PendingMarkers();
  private final ReplicaEffects effects;
  private final StuckLeader stuckLeader;
  private Optional<LeaderDrain> drain = Optional.empty();
  private boolean stepping;

  ReplicaWork(ReplicaParts parts, ReplicaEffects.Host host) {
    ReplicaServices services = parts.services();
    this.parts = parts;
    this.clients =
        new PendingClientRequests(
            parts.partition(),
            services.waitingBytes(),
            services.metrics().commits(),
            services.context().clock());
    this.effects = new ReplicaEffects(parts, clients, markers, events::addFirst, host);
    this.stuckLeader =
        new StuckLeader(parts.replica(), parts.partition(), parts.groupCommitLog().log(), services);
  }

  PendingClientRequests clients() {
    return clients;
  }

  PendingMarkers markers() {
    return markers;
  }

  ReplicaEffects effects() {
    return effects;
  }

  StuckLeader stuckLeader() {
    return stuckLeader;
  }

  boolean isStepping() {
    return stepping;
  }

  /** Passes {@code event} to the core, after the events that are in progress or queued. */
  void step(ReplicaEvent event) {
    events.add(event);
    if (stepping) {
      return;
    }
    Replica replica = parts.replica();
    PartitionState partition = parts.partition();
    Clock clock = parts.services().context().clock();
    stepping = true;
    for (ReplicaEvent next = events.poll(); next != null; next = events.poll()) {
      if (next instanceof ReplicaEvent.Fenced(int epoch)
          && epoch > replica.epoch()
          && !partition.isInternal()) {
        clients.beginElection(false, clock.nowMs());
      }
      for (ReplicaEffect effect : replica.step(next)) {
        effects.run(effect);
      }
      parts.assurance().onStep(replica, clock);
      if (drain.isPresent()) {
        fenceIfDrained(drain.get());
      } else if (replica.leader().isPresent()) {
        clients.endElection();
      }
    }
    stepping = false;
    effects.tickIfPaced();
  }

  /**
   * Starts queuing writes for a planned election, and lets a leader commit its log first. Must be
   * followed by the election's fence.
   */
  void beginPlannedElection(int epoch) {
    long nowMs = parts.services().context().clock().nowMs();
    clients.beginElection(true, nowMs);
    if (parts.partition().leads() && drain.isEmpty()) {
      drain = Optional.of(new LeaderDrain(epoch, parts.replica().history().end(), nowMs));
    }
  }

  /**
   * Returns whether the response to a fence follows at the end of a drain. That includes the probe
   * of a new controller, which would otherwise never learn that this replica has been fenced. Only
   * the fence of an unplanned election ends the drain.
   */
  boolean tryDeferFence(int epoch, boolean isPlanned) {
    drain =
        drain
            .filter(_ -> isPlanned || epoch <= parts.replica().epoch())
            .map(it -> it.withEpochAtLeast(epoch));
    return drain.isPresent();
  }

  private void fenceIfDrained(LeaderDrain running) {
    if (running.isOver(parts.partition(), parts.services().context().clock().nowMs())) {
      drain = Optional.empty();
      events.addFirst(new ReplicaEvent.Fenced(running.epoch()));
    }
  }

  /** Abandons the step in progress and the queued events, after a failure. */
  void dropEvents() {
    stepping = false;
    events.clear();
  }

  /** Returns true if this object is equivalent to a newly created one. */
  boolean isDone() {
    // A fence response is sent once the state is durable, and the effects hold its recipient.
    return !stepping
        && parts.replica().state().equals(parts.replica().durable())
        && events.isEmpty()
        && drain.isEmpty()
        && clients.isEmpty()
        && markers.isEmpty()
        && !stuckLeader.isStalled();
  }
}
