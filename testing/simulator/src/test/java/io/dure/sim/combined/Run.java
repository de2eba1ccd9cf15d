package io.dure.sim.combined;

import io.dure.backup.MemoryBuckets;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.runtime.loop.Async;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import io.dure.sim.queue.History;
import io.dure.sim.settings.SettingDraws;
import io.dure.sim.store.StoreContents;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** What all clusters and clients of one run share. */
record Run(
    Profile profile,
    SimScheduler scheduler,
    SimRng rng,
    Trace.Sink sink,
    Trace trace,
    StoreContents store,
    History history,
    SettingDraws settings,
    Coverage coverage) {
  private static final long POLL_MS = 10;
  private static final long RETRY_MS = 50;

  static Run of(long seed, Trace.Sink sink) {
    return of(seed, sink, Profile::pick);
  }

  static Run of(long seed, Trace.Sink sink, Function<SimRng, Profile> profile) {
    var rng = new SimRng(seed ^ 0xC0B1EDL);
    var scheduler = new SimScheduler();
    return new Run(
        profile.apply(rng),
        scheduler,
        rng,
        sink,
        new Trace(scheduler, sink),
        new StoreContents(new MemoryBuckets()),
        new History(scheduler),
        SettingDraws.invisible(rng.split(), segmentSizes()),
        new Coverage());
  }

  /** Segments must stay small, because the moves wait until records have left the disks. */
  private static Setting<?>[] segmentSizes() {
    return Settings.ALL.stream()
        .filter(it -> it.key().endsWith("segment.bytes"))
        .toArray(Setting<?>[]::new);
  }

  /** Returns the time in which any step must succeed. Readers evict each other in a small cache. */
  long timeoutMs() {
    return profile.hasSmallCache() || profile.hasFaults() ? 60_000 : 15_000;
  }

  long wallMs() {
    return History.WALL_ORIGIN_MS + scheduler.nowMs();
  }

  /** Returns the time of a new event, which no other has. */
  long nowNs() {
    return history.nextNs();
  }

  void pause(long minMs, long maxMs) {
    scheduler.runForMs(rng.between(minMs, maxMs));
  }

  void await(String what, BooleanSupplier condition) {
    await(() -> what, timeoutMs(), condition);
  }

  void await(Supplier<String> what, long limitMs, BooleanSupplier condition) {
    long untilMs = scheduler.nowMs() + limitMs;
    while (!condition.getAsBoolean()) {
      Violation.require(scheduler.nowMs() < untilMs, "no progress", what);
      scheduler.runForMs(POLL_MS);
    }
  }

  /** Repeats a step until it succeeds. */
  <T> T retry(String what, Supplier<Async<T>> step) {
    return poll(what, step, _ -> true);
  }

  /** Repeats a step until its result satisfies a condition. */
  <T> T poll(String what, Supplier<Async<T>> step, Predicate<T> condition) {
    return poll(what, step, condition, _ -> Long.MAX_VALUE);
  }

  /** Like the other overload, but restarts the timeout whenever less work remains than ever. */
  <T> T poll(
      String what, Supplier<Async<T>> step, Predicate<T> condition, ToLongFunction<T> remaining) {
    long untilMs = scheduler.nowMs() + timeoutMs();
    long least = Long.MAX_VALUE;
    while (true) {
      List<T> results = new ArrayList<>();
      List<String> failures = new ArrayList<>();
      Async.defer(step).run(results::add, e -> failures.add(e.text()));
      while (results.isEmpty() && failures.isEmpty()) {
        scheduler.step();
      }
      if (!results.isEmpty() && condition.test(results.getFirst())) {
        return results.getFirst();
      }
      long left = results.isEmpty() ? least : remaining.applyAsLong(results.getFirst());
      if (left < least) {
        least = left;
        untilMs = scheduler.nowMs() + timeoutMs();
      }
      Violation.require(
          scheduler.nowMs() < untilMs,
          "no progress",
          () -> what + ": " + (results.isEmpty() ? failures : results).getFirst());
      scheduler.runForMs(RETRY_MS);
    }
  }
}
