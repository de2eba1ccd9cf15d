package io.dure.sim.history;

import static io.dure.sim.Violation.require;

import io.dure.backup.MemoryBuckets;
import io.dure.base.StepException;
import io.dure.config.Setting;
import io.dure.runtime.loop.Async;
import io.dure.sim.EventCounts;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import io.dure.sim.broker.BrokerCluster;
import io.dure.sim.node.FaultyCluster;
import io.dure.sim.settings.SettingDraws;
import io.dure.sim.store.FaultyStore;
import io.dure.sim.store.StoreContents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/** The cluster of one seed, and what all its clients and rules share. */
final class Run extends BrokerCluster {
  private static final long TIMEOUT_MS = 60_000;
  private static final long RETRY_MS = 30;

  /** A run does not wait for periodic work with a longer interval. */
  private static final long MAX_AWAITED_INTERVAL_MS = 3_000;

  final SettingHistory settings = new SettingHistory(this::wallMs);
  final SettingDraws draws;
  final List<Consumer<FaultyStore.Change>> storeListeners = new ArrayList<>();
  final EventCounts<Event> events = new EventCounts<>(Event.class);
  final EventCounts<RecordSource.Timestamps> timestamps =
      new EventCounts<>(RecordSource.Timestamps.class);
  final EventCounts<RecordSource.Keys> keys = new EventCounts<>(RecordSource.Keys.class);
  final EventCounts<Producer.Kind> producers = new EventCounts<>(Producer.Kind.class);

  private final Trace trace;
  private final List<Consumer<SimNode>> turnListeners = new ArrayList<>();
  private long faultsEndMs;

  Run(long seed, Trace.Sink sink) {
    this(new SimScheduler(), new SimRng(seed), sink);
  }

  private Run(SimScheduler scheduler, SimRng rng, Trace.Sink sink) {
    super(
        new FaultyCluster(scheduler, rng.nextLong(), sink, OptionalInt.of(rng.chance(170) ? 3 : 1)),
        new StoreContents(new MemoryBuckets()),
        rng,
        new Trace(scheduler, sink));
    trace = new Trace(scheduler, sink);
    draws = SettingDraws.all(rng.split());
    cluster.skipReplicaChecks();
    store.onChange(change -> storeListeners.forEach(it -> it.accept(change)));
  }

  /** Replaces the observation of all logs, because each topic has a {@link Ledger}. */
  @Override
  public void afterTurn(SimNode sim) {
    if (!sim.isDead()) {
      turnListeners.forEach(it -> it.accept(sim));
    }
  }

  void afterEachTurn(Consumer<SimNode> listener) {
    turnListeners.add(listener);
  }

  long wallMs() {
    return 1_700_000_000_000L + scheduler.nowMs();
  }

  boolean hasOneBroker() {
    return cluster.nodes().size() == 1;
  }

  void runFaults(long ms) {
    faultsEndMs = Long.MAX_VALUE;
    cluster.runFaults(ms, () -> {});
    faultsEndMs = wallMs();
  }

  boolean hadFaultsSince(long timeMs) {
    return faultsEndMs >= timeMs;
  }

  /** Returns whether the periodic work with this interval is frequent enough to wait for. */
  boolean isFrequent(Setting<? extends Number> interval) {
    return settings.latest(SettingHistory.BROKERS).get(interval).longValue()
        <= MAX_AWAITED_INTERVAL_MS;
  }

  /**
   * Returns the error if it is predicted or absent. Any other fails the step or, if fatal, the run.
   */
  static Errors outcome(short code, Collection<Errors> predicted) {
    Errors error = Errors.forCode(code);
    if (error != Errors.NONE && !predicted.contains(error)) {
      require(
          error.exception() instanceof RetriableException,
          "a client gets no fatal error that the model does not predict",
          () -> error + " instead of " + predicted);
      throw new StepException(error.name());
    }
    return error;
  }

  /** Requires exactly this outcome. A retriable error fails only the step. */
  static void expect(Errors predicted, short code, Object request) {
    require(
        outcome(code, List.of(predicted)) == predicted,
        "a request that the settings forbid is rejected",
        () -> request + " has succeeded instead of failing with " + predicted);
  }

  /** Repeats a step until it succeeds. */
  <T> Async<T> retry(Supplier<Async<T>> step) {
    return (done, failed) ->
        Async.defer(step)
            .run(
                done,
                e -> {
                  log(() -> "a client retries after " + e.text());
                  scheduler.afterMs(RETRY_MS, () -> retry(step).run(done, failed));
                });
  }

  Async<Async.Unit> pause(long ms) {
    return (done, _) -> scheduler.afterMs(ms, () -> done.accept(Async.Unit.UNIT));
  }

  /** Runs the cluster until a repeated step has succeeded. */
  <T> T complete(String what, Supplier<Async<T>> step) {
    List<T> result = new ArrayList<>();
    retry(step).whenDone(result::add);
    await(what, () -> !result.isEmpty());
    return result.getFirst();
  }

  void await(String what, BooleanSupplier condition) {
    cluster.await(() -> what, TIMEOUT_MS, condition);
  }

  /** Runs the cluster until a rule names no more work that is overdue. */
  void awaitNone(Supplier<Optional<String>> overdue) {
    long deadlineMs = wallMs() + TIMEOUT_MS;
    for (Optional<String> work = overdue.get(); work.isPresent(); work = overdue.get()) {
      require(wallMs() < deadlineMs, "what has expired is removed", work::orElseThrow);
      scheduler.runForMs(150);
    }
  }

  void skipMs(long ms) {
    log(() -> Duration.ofMillis(ms) + " pass");
    scheduler.skipMs(ms);
  }

  void log(Supplier<String> event) {
    trace.log("model", event);
  }

  Simulation.Stats stats() {
    Map<String, Long> counts = new TreeMap<>(draws.counts());
    List.of(events, timestamps, keys, producers).forEach(it -> counts.putAll(it.byName()));
    Simulation.Stats stats = cluster.stats(counts);
    // This level injects none of these faults.
    stats.others().keySet().removeIf(it -> it.matches("disks (damaged|stalled).*|slow disks"));
    return stats;
  }
}
