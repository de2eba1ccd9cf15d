package io.dure.cli.demo;

import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Ink;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Collects the promises with their results, and prints them. */
final class PromiseResults {
  private enum Outcome {
    HELD("held", Ink.GOOD),
    BROKEN("BROKEN", Ink.BAD),
    LATER("not built yet", Ink.WARN);

    private final String word;
    private final Ink ink;

    Outcome(String word, Ink ink) {
      this.word = word;
      this.ink = ink;
    }
  }

  /** True on a build server, which often shares its machine. */
  private static final boolean ON_A_BUILD_SERVER = System.getenv("CI") != null;

  private static final int MORE_PATIENCE = 3;

  private record Row(int number, String promised, String seen, Outcome outcome) {}

  private final TerminalOutput terminalOutput;
  private final List<Row> rows = new ArrayList<>();

  PromiseResults(TerminalOutput terminalOutput) {
    this.terminalOutput = terminalOutput;
  }

  /**
   * Returns the time limit for this machine. On a build server it is three times as long, so that a
   * build does not fail because others use the machine.
   */
  static long patiently(long ms) {
    return ON_A_BUILD_SERVER ? MORE_PATIENCE * ms : ms;
  }

  static boolean isPatient() {
    return ON_A_BUILD_SERVER;
  }

  /** Adds a promise with its result, and prints it. */
  void judge(int number, String promised, boolean held, String seen) {
    add(new Row(number, promised, seen, held ? Outcome.HELD : Outcome.BROKEN));
  }

  /** Adds a promise that is known not to be implemented yet. It does not count as broken. */
  void later(int number, String promised, String seen) {
    add(new Row(number, promised, seen, Outcome.LATER));
  }

  private void add(Row row) {
    rows.add(row);
    terminalOutput.line(
        "          "
            + terminalOutput.ink(row.outcome().ink, mark(row.outcome()))
            + " "
            + row.promised()
            + ": "
            + row.seen());
  }

  private static String mark(Outcome outcome) {
    return switch (outcome) {
      case HELD -> "✓";
      case BROKEN -> "✗";
      case LATER -> "·";
    };
  }

  boolean allHeld() {
    return !rows.isEmpty() && rows.stream().noneMatch(row -> row.outcome() == Outcome.BROKEN);
  }

  /** Returns the exception to "every promise held"; empty if there is none. */
  String exception() {
    long later = rows.stream().filter(row -> row.outcome() == Outcome.LATER).count();
    return later == 0 ? "" : ", but for what is not built yet";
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
        List.of("#", "PROMISED", "", "SEEN"),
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
