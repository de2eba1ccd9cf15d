package io.dure.runtime.partition;

import io.dure.runtime.partition.replica.ReplicaHost;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Ticks the replicas of one event loop: busy ones in every tick of the loop, idle ones about once a
 * second. Those that have settled are left alone for longer while all brokers are within reach, as
 * nothing else could concern them without an event. Accessed only from that loop.
 */
final class ReplicaTicker {
  /** An idle replica is ticked once in so many ticks of the loop. */
  private static final int IDLE_TICKS = 20;

  /** Thousands are busy at once after a large topic was created, or a broker has died. */
  private static final int BUSY_PER_TICK = 500;

  /**
   * Replicas that release their resources in one tick. Each writes a few files, and thousands
   * become idle together when a load ends.
   */
  private static final int RESTS_PER_TICK = 5;

  /**
   * All brokers have to be within reach for so long. Until then every replica has been ticked, and
   * has told the controller who is in sync again.
   */
  private static final long CALM_AFTER_MS = 5_000;

  private final Supplier<Collection<ReplicaHost>> hosts;
  private final BooleanSupplier allReachable;
  private final Set<ReplicaHost> busy = new LinkedHashSet<>();
  private List<ReplicaHost> round = List.of();
  private int roundAt;
  private long calmFromMs;

  /**
   * @param allReachable whether this node hears from all brokers of the cluster
   */
  ReplicaTicker(Supplier<Collection<ReplicaHost>> hosts, BooleanSupplier allReachable) {
    this.hosts = hosts;
    this.allReachable = allReachable;
  }

  /** Something happened to the replica, so it is ticked at the full rate for a while. */
  void addBusy(ReplicaHost host) {
    busy.add(host);
  }

  void remove(ReplicaHost host) {
    busy.remove(host);
  }

  void clear() {
    busy.clear();
  }

  void onTick(long nowMs) {
    tickSomeBusy(nowMs);
    tickSomeIdle(nowMs);
  }

  /** Ticks all busy replicas now. */
  void tickAllBusy(long nowMs) {
    for (ReplicaHost host : List.copyOf(busy)) {
      host.onTick(nowMs);
    }
  }

  /** The ticked replicas move to the end of the set, so that all get their turn. */
  private void tickSomeBusy(long nowMs) {
    for (ReplicaHost host : busy.stream().limit(BUSY_PER_TICK).toList()) {
      host.onTick(nowMs);
      if (busy.remove(host) && host.activity().isBusy(nowMs)) {
        busy.add(host);
      }
    }
  }

  /** Goes through all replicas in about a second, whatever their number. */
  private void tickSomeIdle(long nowMs) {
    if (roundAt >= round.size()) {
      round = List.copyOf(hosts.get());
      roundAt = 0;
    }
    if (!allReachable.getAsBoolean()) {
      calmFromMs = nowMs + CALM_AFTER_MS;
    }
    boolean calm = nowMs >= calmFromMs;
    int until = Math.min(round.size(), roundAt + round.size() / IDLE_TICKS + 1);
    int mayRest = RESTS_PER_TICK;
    for (; roundAt < until; roundAt++) {
      ReplicaHost host = round.get(roundAt);
      boolean due = !calm || host.activity().isTickDue(nowMs);
      if (due && !busy.contains(host) && !host.isClosed()) {
        host.onTick(nowMs);
      }
      if (mayRest > 0 && host.activity().releaseIdleResources(nowMs)) {
        mayRest--;
      }
    }
  }
}
