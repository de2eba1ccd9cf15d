package io.dure.bench;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs the turns of one table, and collects their figures. */
final class Turns {
  private final Map<String, Map<String, List<Map<String, Double>>>> results = new LinkedHashMap<>();
  private final int runs;
  private final Optional<Path> flameGraphs;

  /**
   * @param flameGraphs the directory for the profiles of the last turns
   */
  Turns(int runs, Optional<Path> flameGraphs) {
    this.runs = runs;
    this.flameGraphs = flameGraphs;
  }

  /** Ends the process with an error after this time. */
  static void limit(int seconds) {
    // The shutdown hooks wait for processes, which needs the common pool, so the exit has a thread.
    CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS, Thread.ofPlatform()::start)
        .execute(() -> {
          System.err.println("The run did not finish within " + seconds + " s. See --timeout.");
          System.exit(1);
        });
  }

  /** Runs a turn, which counts unless its number is negative. */
  void measure(String name, Subject subject, int turn, Callable<Figures> load) throws Exception {
    List<Long> pids = subject.cluster().pids();
    new ProcessBuilder("sync").start().waitFor();
    Optional<Profiler> profiler = Optional.empty();
    if (flameGraphs.isPresent() && turn == runs - 1) {
      profiler = Optional.of(new Profiler(flameGraphs.get()));
      profiler.get().start(pids);
    }
    Figures figures = WarmTurn.measureOnce(pids, load);
    if (profiler.isPresent()) {
      profiler.get().stop(pids, name + " " + subject.name());
    }
    record(name, subject, turn, figures);
  }

  /** Adds the figures of a turn. One that restarts brokers cannot use {@link #measure}. */
  void record(String name, Subject subject, int turn, Figures figures) {
    System.out.printf(
        "%s  %s%s: %s%n",
        subject.name(), name, turn < 0 ? ", not counted" : "", Report.format(figures.values()));
    if (turn >= 0) {
      results
          .computeIfAbsent(name, _ -> new LinkedHashMap<>())
          .computeIfAbsent(subject.name(), _ -> new ArrayList<>())
          .add(figures.values());
    }
  }

  void print() {
    if (!results.isEmpty()) {
      Report.print(results);
    }
  }
}
