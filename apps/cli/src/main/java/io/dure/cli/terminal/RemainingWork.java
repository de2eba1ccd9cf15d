package io.dure.cli.terminal;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Prints how many objects a command has yet to process, every two seconds. A command that ends
 * sooner prints nothing. Not thread-safe.
 */
public final class RemainingWork {
  private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

  private final String noun;
  private final TerminalOutput output;
  private final LongSupplier nowNs;
  private long reportedNs;

  /** Prints to standard error. The noun is singular, such as {@code topic}. */
  public RemainingWork(String noun) {
    this(noun, TerminalOutput.standardError(), System::nanoTime);
  }

  RemainingWork(String noun, TerminalOutput output, LongSupplier nowNs) {
    this.noun = noun;
    this.output = output;
    this.nowNs = nowNs;
    reportedNs = nowNs.getAsLong();
  }

  public void report(long left) {
    if (left > 0 && nowNs.getAsLong() - reportedNs >= INTERVAL_NS) {
      reportedNs = nowNs.getAsLong();
      output.line("  " + Plural.count(left, noun) + " left");
    }
  }
}
