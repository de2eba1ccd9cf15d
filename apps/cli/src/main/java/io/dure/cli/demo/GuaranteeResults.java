package io.dure.cli.demo;

import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Style;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Collects and prints the results of the guarantee checks. */
final class GuaranteeResults {
  /**
   * The time within which the cluster must react to a failure. It is many times the usual duration,
   * because the demo often shares its machine. The benchmarks measure these times precisely.
   */
  static final long REACTION_LIMIT_MS = 10_000;

  /** The length of the longest guarantee, after which the results are aligned. */
  private static final int GUARANTEE_COLUMNS = 53;

  private record Row(int number, String promised, Observation observation) {}

  private final DemoOutput output;
  private final List<Row> rows = new ArrayList<>();

  GuaranteeResults(DemoOutput output) {
    this.output = output;
  }

  /** Records and prints the result of a check. */
  void check(int number, String promised, Observation observation) {
    var row = new Row(number, promised, observation);
    rows.add(row);
    print(row);
  }

  private void print(Row row) {
    TerminalOutput terminal = output.terminal();
    Observation observation = row.observation();
    if (observation.held()) {
      String padding = " ".repeat(Math.max(0, GUARANTEE_COLUMNS - row.promised().length()) + 2);
      terminal.line(
          "  "
              + terminal.style(Style.GOOD, "✓ ")
              + row.promised()
              + padding
              + observation.result());
      output.detail(observation.details());
    } else {
      terminal.line("  " + terminal.style(Style.BAD, "✗ " + row.promised()));
      output.indented(Style.PLAIN, observation.details());
    }
  }

  /** Repeats the violated guarantees, which may have left the screen. */
  void printViolations() {
    List<Row> violated = rows.stream().filter(row -> !row.observation().held()).toList();
    if (!violated.isEmpty()) {
      output.beginStep("Violated guarantees");
      violated.forEach(this::print);
    }
  }

  boolean allHeld() {
    return !rows.isEmpty() && rows.stream().allMatch(row -> row.observation().held());
  }

  List<Map<String, Object>> asList() {
    return rows.stream()
        .map(row ->
            Map.<String, Object>of(
                "number", row.number(),
                "promised", row.promised(),
                "seen", row.observation().details(),
                "outcome", row.observation().held() ? "held" : "BROKEN"))
        .toList();
  }
}
