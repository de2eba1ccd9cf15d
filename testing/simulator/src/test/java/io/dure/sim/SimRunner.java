package io.dure.sim;

import io.dure.sim.SimOptions.Extent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.function.LongSupplier;

/**
 * Runs seeds, and continues after failures. The next seed always belongs to the simulation that has
 * used the least time for its weight, so an interrupted command has covered all of them. Each runs
 * at least one seed.
 */
final class SimRunner {
  private static final int LAST_STEPS = 30;
  private static final long PROGRESS_INTERVAL_NS = 30_000_000_000L;

  /** A simulation's further failures are printed without a trace, which requires a second run. */
  private static final int TRACED_FAILURES = 3;

  /** A replay may be paused by a debugger or a pager. */
  private static final Duration REPLAY_LIMIT = Duration.ofDays(365);

  private record Entry(Simulation simulation, double weight) {}

  private final SimOptions options;
  private final SimReport report;
  private final LongSupplier clockNs;
  private final Duration runLimit;
  private final List<Entry> active = new ArrayList<>();

  SimRunner(SimOptions options, SimReport report, LongSupplier clockNs, Duration runLimit) {
    this.options = options;
    this.report = report;
    this.clockNs = clockNs;
    this.runLimit = runLimit;
    for (Level level : options.levels()) {
      double weight = (double) level.weight() / level.simulations().size();
      level.simulations().forEach(simulation -> active.add(new Entry(simulation, weight)));
    }
  }

  void run() throws InterruptedException {
    report.begin(active.stream().map(Entry::simulation).toList(), options.firstSeed());
    long startedNs = clockNs.getAsLong();
    long progressNs = PROGRESS_INTERVAL_NS;
    Comparator<Entry> byUse =
        Comparator.comparingDouble(it -> report.totals(it.simulation()).spentNs() / it.weight());
    while (!active.isEmpty()) {
      runNextSeed(Collections.min(active, byUse));
      long elapsedNs = clockNs.getAsLong() - startedNs;
      active.removeIf(it -> isFinished(report.totals(it.simulation()).seeds(), elapsedNs));
      if (elapsedNs >= progressNs && !active.isEmpty()) {
        report.printProgress(Duration.ofNanos(elapsedNs));
        progressNs = elapsedNs + PROGRESS_INTERVAL_NS;
      }
    }
  }

  private boolean isFinished(long seeds, long elapsedNs) {
    return switch (options.extent()) {
      case Extent.Time time -> seeds > 0 && elapsedNs >= time.total().toNanos();
      case Extent.Count count -> seeds >= count.seeds();
      case Extent.Replay _ -> seeds > 0;
    };
  }

  private void runNextSeed(Entry entry) throws InterruptedException {
    Simulation simulation = entry.simulation();
    long seed = options.firstSeed() + report.totals(simulation).seeds();
    long startedNs = clockNs.getAsLong();
    boolean isReplay = options.extent() instanceof Extent.Replay;
    RunOutcome outcome =
        isReplay
            ? RunOutcome.of(() -> simulation.run(seed, report::print), REPLAY_LIMIT)
            : RunOutcome.of(() -> simulation.run(seed, Trace.DISCARD), runLimit);
    report.add(simulation, outcome, clockNs.getAsLong() - startedNs);
    switch (outcome) {
      case RunOutcome.Passed _ -> {}
      case RunOutcome.Failed(Throwable cause) -> {
        report.printFailure(simulation, seed, cause);
        if (report.totals(simulation).failures() <= TRACED_FAILURES) {
          report.printStack(cause);
          if (!isReplay) {
            printLastSteps(simulation, seed);
          }
        }
      }
      case RunOutcome.TimedOut(Throwable cause, boolean isStillRunning) -> {
        report.printFailure(simulation, seed, cause);
        report.printStack(cause);
        if (isStillRunning) {
          // Each further run of this kind would occupy another processor.
          active.remove(entry);
          report.print(
              simulation.name() + ": no further seeds, because this run cannot be stopped");
        }
      }
    }
  }

  /** Repeats the deterministic run of a seed, and prints the end of its trace. */
  private void printLastSteps(Simulation simulation, long seed) throws InterruptedException {
    var last = new LinkedBlockingDeque<String>();
    Trace.Sink sink =
        line -> {
          last.add(line);
          if (last.size() > LAST_STEPS) {
            last.removeFirst();
          }
        };
    if (RunOutcome.of(() -> simulation.run(seed, sink), runLimit) instanceof RunOutcome.Passed) {
      report.print(
          "  not reproduced: the run is not deterministic, which is a bug in the simulation");
    } else {
      List.copyOf(last).forEach(line -> report.print("  " + line));
    }
  }
}
