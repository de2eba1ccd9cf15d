package io.dure.cli.demo;

import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Style;
import java.util.Locale;

/** Prints the steps of the demo within {@link #COLUMNS}, and their details only if requested. */
final class DemoOutput {
  private static final int COLUMNS = 100;
  private static final String DETAIL_INDENT = "      ";

  private final TerminalOutput terminal;
  private final boolean verbose;
  private final long startedNs = System.nanoTime();

  DemoOutput(TerminalOutput terminal, boolean verbose) {
    this.terminal = terminal;
    this.verbose = verbose;
  }

  TerminalOutput terminal() {
    return terminal;
  }

  void beginStep(String title) {
    terminal.blank();
    wrap("", Style.BOLD, verbose ? title + " (at " + elapsed() + ")" : title);
  }

  /** Prints text only with {@code --verbose}. */
  void detail(String text) {
    if (verbose) {
      indented(Style.DIM, text);
    }
  }

  /** Prints text that belongs to the preceding line. */
  void indented(Style style, String text) {
    wrap(DETAIL_INDENT, style, text);
  }

  /** Breaks lines at spaces. A word that is longer than a line, such as a path, stays whole. */
  void wrap(String indent, Style style, String text) {
    int width = COLUMNS - indent.length();
    for (String rest : text.lines().toList()) {
      while (rest.length() > width) {
        int end = Math.max(rest.lastIndexOf(' ', width), rest.indexOf(' '));
        if (end < 0) {
          break;
        }
        terminal.line(indent + terminal.style(style, rest.substring(0, end)));
        rest = rest.substring(end + 1);
      }
      terminal.line(indent + terminal.style(style, rest));
    }
  }

  /** Returns the time since the demo started. */
  String elapsed() {
    return duration((System.nanoTime() - startedNs) / 1e6);
  }

  /** Formats a time as in "240 ms" or "1.2 s". */
  static String duration(double ms) {
    return ms < 999.5 ? format("%.0f ms", ms) : format("%.1f s", ms / 1_000);
  }

  /** Formats numbers in the same way in every locale. */
  static String format(String template, Object... arguments) {
    return String.format(Locale.ROOT, template, arguments);
  }
}
