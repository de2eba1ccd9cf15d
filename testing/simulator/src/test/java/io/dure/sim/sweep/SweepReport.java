package io.dure.sim.sweep;

import io.dure.sim.Violation;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Counts the results of a sweep, and prints failures, progress and the final table. Thread-safe.
 */
final class SweepReport {
  private static final long PROGRESS_EVERY_NS = 10_000_000_000L;
  private static final String TOTAL = "total";
  private static final String WAITED = "with wait";
  private static final String WROTE_EARLY = "2 of 3 wrote";

  private record Cell(String row, String column) {}

  private final PrintStream out;
  private final long startNs = System.nanoTime();
  private final Set<String> rows = new TreeSet<>();
  private final Map<Cell, Integer> cases = new HashMap<>();
  private final Map<Cell, Integer> failed = new HashMap<>();
  private final List<String> failures = new ArrayList<>();
  private long progressNs = startNs;
  private int planned;
  private int done;

  SweepReport(PrintStream out) {
    this.out = out;
  }

  synchronized void onStart(int caseCount) {
    planned = caseCount;
    out.printf("sweep: %,d cases%n", planned);
  }

  synchronized void onPass(History history, Fault fault, boolean waited, boolean wroteEarly) {
    if (wroteEarly) {
      count(cases, history, WROTE_EARLY);
    }
    onDone(history, fault, waited);
  }

  synchronized void onFailure(History history, Fault fault, boolean waited, Throwable cause) {
    String failure =
        "VIOLATION%s: %s%n  repeat with: ./dev sim --sweep --case %s:%s"
            .formatted(
                waited ? " despite the election wait" : "",
                describe(cause),
                history.name(),
                fault.name());
    failures.add(failure);
    out.println(failure);
    count(failed, history, fault.kind().label());
    count(failed, history, TOTAL);
    onDone(history, fault, waited);
  }

  static String describe(Throwable cause) {
    return cause instanceof Violation ? String.valueOf(cause.getMessage()) : cause.toString();
  }

  private void onDone(History history, Fault fault, boolean waited) {
    if (waited) {
      count(cases, history, WAITED);
    }
    rows.add(history.name());
    count(cases, history, fault.kind().label());
    count(cases, history, TOTAL);
    done++;
    if (System.nanoTime() - progressNs > PROGRESS_EVERY_NS) {
      progressNs = System.nanoTime();
      out.printf("sweep: %,d of %,d cases, %,d violations%n", done, planned, failures.size());
    }
  }

  private static void count(Map<Cell, Integer> counts, History history, String column) {
    counts.merge(new Cell(history.name(), column), 1, Integer::sum);
    counts.merge(new Cell(TOTAL, column), 1, Integer::sum);
  }

  synchronized int caseCount() {
    return done;
  }

  /** Returns each failure with the command that reproduces it. */
  synchronized List<String> failures() {
    return List.copyOf(failures);
  }

  /** Prints the number of cases by history and fault kind, with the violations in parentheses. */
  synchronized void printTable() {
    List<String> columns =
        Stream.concat(
                Arrays.stream(Fault.Kind.values()).map(Fault.Kind::label),
                Stream.of(TOTAL, WAITED, WROTE_EARLY))
            .toList();
    printRow("history", columns);
    for (String row : Stream.concat(rows.stream(), Stream.of(TOTAL)).toList()) {
      printRow(row, columns.stream().map(column -> text(new Cell(row, column))).toList());
    }
    out.printf(
        "sweep: %,d cases, %,d violations, %.0f s%n",
        done, failures.size(), (System.nanoTime() - startNs) / 1e9);
  }

  private String text(Cell cell) {
    return cases.getOrDefault(cell, 0)
        + (failed.containsKey(cell) ? " (" + failed.get(cell) + ")" : "");
  }

  private void printRow(String name, List<String> cells) {
    out.printf("%-22s", name);
    cells.forEach(cell -> out.printf(" %12s", cell));
    out.println();
  }
}
