package io.dure.cli.terminal;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Prints what a command waits for, and a last message if the user interrupts it. Thread-safe. */
public final class ProgressLines implements AutoCloseable {
  private static final int MAX_LINES = 10;

  /** The interval after which lines are printed again if only their numbers have changed. */
  private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(10);

  private final TerminalOutput output;
  private final Thread hook;
  private List<String> printed = List.of();
  private long intervalStartNs = System.nanoTime();

  /** The lines of this interval, without their numbers. Several problems may take turns. */
  private final Set<String> recent = new HashSet<>();

  public ProgressLines(TerminalOutput output, String ifInterrupted) {
    this.output = output;
    hook =
        new Thread(() -> TerminalOutput.standardError().lines("\ninterrupted; " + ifInterrupted));
    Runtime.getRuntime().addShutdownHook(hook);
  }

  public synchronized void print(List<String> lines) {
    if (System.nanoTime() - intervalStartNs >= REPEAT_NS) {
      intervalStartNs = System.nanoTime();
      recent.clear();
    }
    if (lines.equals(printed) || !recent.add(withoutNumbers(lines))) {
      return;
    }
    printed = lines;
    lines.stream().limit(MAX_LINES).forEach(line -> output.line("  " + line));
    if (lines.size() > MAX_LINES) {
      output.line("  and " + (lines.size() - MAX_LINES) + " more");
    }
  }

  private static String withoutNumbers(List<String> lines) {
    return String.join("\n", lines).replaceAll("[\\d.]+( .?B)?", "");
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      // The hook is already running.
    }
  }
}
