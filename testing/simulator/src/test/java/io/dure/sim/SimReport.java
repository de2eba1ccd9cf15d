package io.dure.sim;

import io.dure.sim.Simulation.Stats;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;

/** The results and the output of {@link SimRunner}. A shutdown hook may print them at any time. */
final class SimReport {
  private static final int LISTED_FAILURES = 20;
  private static final int LINE_CHARS = 120;

  /** The sums of one simulation. {@code stats} covers only the seeds that passed. */
  record Totals(long seeds, long failures, long spentNs, Stats stats) {
    static final Totals NONE = new Totals(0, 0, 0, Stats.NONE);

    Totals plus(RunOutcome outcome, long ns) {
      return outcome instanceof RunOutcome.Passed passed
          ? new Totals(seeds + 1, failures, spentNs + ns, stats.plus(passed.stats()))
          : new Totals(seeds + 1, failures + 1, spentNs + ns, stats);
    }
  }

  private final PrintStream out;
  private final String commit;
  private final String command;
  private final Map<Simulation, Totals> totals = new LinkedHashMap<>();
  private final List<String> firstFailures = new ArrayList<>();

  /** The properties give the commit, and the switches without which a seed has another run. */
  SimReport(PrintStream out, Properties properties) {
    this.out = out;
    commit = properties.getProperty("dure.commit", "unknown");
    String switches =
        properties.stringPropertyNames().stream()
            .filter(name -> name.startsWith("sim."))
            .sorted()
            .map(name -> "-D" + name + "=" + properties.getProperty(name))
            .collect(Collectors.joining(" "));
    command = (switches.isEmpty() ? "" : "JAVA_TOOL_OPTIONS='" + switches + "' ") + "./dev sim";
  }

  synchronized void begin(List<Simulation> simulations, long firstSeed) {
    simulations.forEach(simulation -> totals.put(simulation, Totals.NONE));
    out.printf("commit %s, first seed %d%n", commit, firstSeed);
  }

  synchronized void add(Simulation simulation, RunOutcome outcome, long spentNs) {
    totals.put(simulation, totals(simulation).plus(outcome, spentNs));
  }

  synchronized Totals totals(Simulation simulation) {
    return totals.getOrDefault(simulation, Totals.NONE);
  }

  synchronized long failures() {
    return totals.values().stream().mapToLong(Totals::failures).sum();
  }

  synchronized void print(String line) {
    out.println(line);
  }

  synchronized void printProgress(Duration elapsed) {
    out.printf("%3d:%02d  %s%n", elapsed.toMinutes(), elapsed.toSecondsPart(), describeSeeds());
  }

  synchronized void printFailure(Simulation simulation, long seed, Throwable cause) {
    String repeat = "%s --only %s --seed %d".formatted(command, simulation.name(), seed);
    out.printf(
        "%s: seed %d: VIOLATION: %s%n",
        simulation.name(), seed, cause instanceof Violation ? cause.getMessage() : cause);
    out.printf("repeat at commit %s with: %s%n", commit, repeat);
    if (firstFailures.size() < LISTED_FAILURES) {
      firstFailures.add(repeat);
    }
  }

  /** Prints the stack of an unexpected exception. That of a violation shows only the checker. */
  synchronized void printStack(Throwable cause) {
    if (!(cause instanceof Violation)) {
      cause.printStackTrace(out);
    }
  }

  synchronized void printResults() {
    totals.forEach((simulation, sum) -> {
      out.println();
      printList(simulation.name() + ": " + simulation.summary(sum.stats()));
      simulation.details(sum.stats()).forEach(out::println);
    });
    out.printf("%n%-16s %9s %7s %8s %14s%n", "Simulation", "Seeds", "Failed", "Seconds", "Steps");
    totals.forEach((simulation, sum) ->
        out.printf(
            "%-16s %,9d %,7d %8.1f %,14d%n",
            simulation.name(),
            sum.seeds(),
            sum.failures(),
            sum.spentNs() / 1e9,
            sum.stats().steps()));
    printNeverOccurred();
    out.printf("%n%s at commit %s%n", describeSeeds(), commit);
    firstFailures.forEach(repeat -> out.println("  " + repeat));
    if (failures() > firstFailures.size()) {
      out.printf("  and %,d more, which are printed above%n", failures() - firstFailures.size());
    }
  }

  private void printNeverOccurred() {
    List<String> lines = new ArrayList<>();
    totals.forEach((simulation, sum) -> {
      List<String> missing = sum.stats().neverOccurred();
      if (sum.seeds() == sum.failures()) {
        lines.add(simulation.name() + ": a seed that passed");
      } else if (!missing.isEmpty()) {
        lines.add(simulation.name() + ": " + String.join(", ", missing));
      }
    });
    out.printf("%n%s%n", lines.isEmpty() ? "Every counted event occurred." : "Never occurred:");
    lines.forEach(line -> printList("  " + line));
  }

  /** Prints a list, and breaks its lines after commas. */
  private void printList(String list) {
    var line = new StringBuilder();
    for (String item : list.split("(?<=,)(?= )", -1)) {
      if (!line.isEmpty() && line.length() + item.length() > LINE_CHARS) {
        out.println(line);
        line = new StringBuilder("   ");
      }
      line.append(item);
    }
    out.println(line);
  }

  private String describeSeeds() {
    long seeds = totals.values().stream().mapToLong(Totals::seeds).sum();
    return "%,d seed%s, %,d failed".formatted(seeds, seeds == 1 ? "" : "s", failures());
  }
}
