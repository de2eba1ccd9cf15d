package io.dure.runtime.partition;

import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaUpkeep;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Ticks the replicas of one event loop: replicas that wait for a retry on every loop tick, a share
 * of those that are streaming records, and idle replicas about once a second. Settled replicas are
 * ticked less often while all brokers are reachable, because nothing else can affect them without
 * an event. Accessed only from that loop.
 *
 * <p>A replica that only streams records needs no timer to progress, so a tick visits a tenth of
 * them, or at least 32, to detect failures. A timer for each would have to be moved by its appends.
 */
final class ReplicaTicker {
  /** The number of loop ticks between two ticks of an idle replica. */
  private static final int IDLE_TICKS = 20;

  /**
   * The maximum number of busy replicas per tick. Thousands become busy after a large topic is
   * created or a broker fails.
   */
  private static final int BUSY_PER_TICK = 500;

  /** The number of loop ticks in which all streaming replicas are ticked, unless they are few. */
  private static final int STREAMING_TICKS = 10;

  private static final int MIN_STREAMING_PER_TICK = 32;

  /**
   * The maximum number of replicas that release their resources per tick. Each writes a few files,
   * and thousands become idle together when a workload stops.
   */
  private static final int RELEASES_PER_TICK = 5;

  /**
   * How long all brokers must be reachable before ticks are skipped. By then every replica has been
   * ticked and has reported its ISR to the controller.
   */
  private static final long STABLE_AFTER_MS = 5_000;

  private final Supplier<Collection<ReplicaHost>> hosts;
  private final BooleanSupplier allReachable;

  // A busy replica is in one of these sets.
  private final Set<ReplicaHost> waiting = new LinkedHashSet<>();
  private final Set<ReplicaHost> streaming = new LinkedHashSet<>();

  private List<ReplicaHost> round = List.of();
  private int roundAt;
  private long stableFromMs;

  /**
   * Creates the ticker.
   *
   * @param allReachable tests whether all brokers of the cluster are reachable from this node
   */
  ReplicaTicker(Supplier<Collection<ReplicaHost>> hosts, BooleanSupplier allReachable) {
    this.hosts = hosts;
    this.allReachable = allReachable;
  }

  /** Marks a replica as busy, so that it is ticked at the full rate for a while. */
  void addBusy(ReplicaHost host) {
    streaming.remove(host);
    waiting.add(host);
  }

  Stream<ReplicaHost> busy() {
    return Stream.concat(waiting.stream(), streaming.stream());
  }

  void remove(ReplicaHost host) {
    waiting.remove(host);
    streaming.remove(host);
  }

  void clear() {
    waiting.clear();
    streaming.clear();
  }

  void onTick(long nowMs) {
    int share =
        Math.clamp(
            Math.ceilDiv(streaming.size(), STREAMING_TICKS), MIN_STREAMING_PER_TICK, BUSY_PER_TICK);
    tickBusy(BUSY_PER_TICK, share, nowMs);
    tickSomeIdle(nowMs);
  }

  /** Ticks all busy replicas now. */
  void tickAllBusy(long nowMs) {
    tickBusy(waiting.size(), streaming.size(), nowMs);
  }

  /** Ticks the first replicas of each set, and moves them to the end for fairness. */
  private void tickBusy(int ofWaiting, int ofStreaming, long nowMs) {
    for (ReplicaHost host :
        Stream.concat(waiting.stream().limit(ofWaiting), streaming.stream().limit(ofStreaming))
            .toList()) {
      new ReplicaUpkeep(host).onTick(nowMs);
      if ((streaming.remove(host) || waiting.remove(host))
          && new ReplicaUpkeep(host).isBusy(nowMs)) {
        (host.activity().isStreaming() ? streaming : waiting).add(host);
      }
    }
  }

  /**
   * Ticks a share of the idle replicas, so that all are visited in about a second regardless of
   * their number.
   */
  private void tickSomeIdle(long nowMs) {
    if (roundAt >= round.size()) {
      round = List.copyOf(hosts.get());
      roundAt = 0;
    }
    if (!allReachable.getAsBoolean()) {
      stableFromMs = nowMs + STABLE_AFTER_MS;
    }
    boolean stable = nowMs >= stableFromMs;
    int until = Math.min(round.size(), roundAt + round.size() / IDLE_TICKS + 1);
    int releasesLeft = RELEASES_PER_TICK;
    for (; roundAt < until; roundAt++) {
      ReplicaHost host = round.get(roundAt);
      boolean due = !stable || new ReplicaUpkeep(host).isTickDue(nowMs);
      if (due && !streaming.contains(host) && !waiting.contains(host) && !host.isClosed()) {
        new ReplicaUpkeep(host).onTick(nowMs);
      }
      if (releasesLeft > 0 && new ReplicaUpkeep(host).releaseIdleResources(nowMs)) {
        releasesLeft--;
      }
    }
  }
}
