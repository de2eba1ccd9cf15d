package io.dure.cli.demo;

import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Collects and prints the results of the guarantee checks. */
final class GuaranteeResults {
  private enum Outcome {
    HELD("held", Style.GOOD),
    BROKEN("BROKEN", Style.BAD);

    private final String word;
    private final Style ink;

    Outcome(String word, Style ink) {
      this.word = word;
      this.ink = ink;
    }
  }

  /** Whether the demo runs in CI, where machines are often shared. */
  private static final boolean IS_CI = System.getenv("CI") != null;

  private static final int CI_TIMEOUT_FACTOR = 3;

  private record Row(int number, String promised, String seen, Outcome outcome) {}

  private final TerminalOutput terminalOutput;
  private final List<Row> rows = new ArrayList<>();

  GuaranteeResults(TerminalOutput terminalOutput) {
    this.terminalOutput = terminalOutput;
  }

  /**
   * Returns the time limit for this machine. The limit is tripled in CI, so that a shared machine
   * does not fail the build.
   */
  static long scaledForCi(long ms) {
    return IS_CI ? CI_TIMEOUT_FACTOR * ms : ms;
  }

  static boolean isCi() {
    return IS_CI;
  }

  /** Records and prints the result of a check. */
  void check(int number, String promised, boolean held, String seen) {
    add(new Row(number, promised, seen, held ? Outcome.HELD : Outcome.BROKEN));
  }

  private void add(Row row) {
    rows.add(row);
    terminalOutput.line(
        "          "
            + terminalOutput.style(row.outcome().ink, mark(row.outcome()))
            + " "
            + row.promised()
            + ": "
            + row.seen());
  }

  private static String mark(Outcome outcome) {
    return switch (outcome) {
      case HELD -> "✓";
      case BROKEN -> "✗";
    };
  }

  boolean allHeld() {
    return !rows.isEmpty() && rows.stream().noneMatch(row -> row.outcome() == Outcome.BROKEN);
  }

  List<Map<String, Object>> asList() {
    return rows.stream()
        .map(row ->
            Map.<String, Object>of(
                "number", row.number(),
                "promised", row.promised(),
                "seen", row.seen(),
                "outcome", row.outcome().word))
        .toList();
  }

  void print() {
    terminalOutput.blank();
    terminalOutput.table(
        List.of("#", "GUARANTEE", "", "OBSERVED"),
        rows.stream()
            .sorted((a, b) -> Integer.compare(a.number(), b.number()))
            .map(row ->
                List.of(
                    Cell.of(row.number()),
                    Cell.of(row.promised()),
                    new Cell(row.outcome().word, row.outcome().ink),
                    Cell.of(row.seen())))
            .toList());
  }
}
