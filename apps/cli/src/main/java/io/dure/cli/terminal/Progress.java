package io.dure.cli.terminal;

import static io.dure.text.ProgramName.DURE;

import java.util.concurrent.Callable;

/** Waits for a long-running cluster operation and prints its progress. */
public final class Progress {
  private static final long POLL_INTERVAL_MS = 300;

  /** A poll of a large cluster is expensive, so the pause after it is this many times as long. */
  private static final int PAUSE_FACTOR = 4;

  private static final long MAX_PAUSE_MS = 5_000;

  /** The interval between lines in which only the detail differs. */
  private static final long DETAIL_INTERVAL_MS = 5_000;

  /** The time without progress after which the operation is considered stuck. */
  private static final long STUCK_AFTER_MS = 120_000;

  private Progress() {}

  /**
   * @param left the amount of remaining work; 0 when the operation is complete
   * @param text changes with progress
   * @param detail follows the text, and may also change without progress
   * @param isAdvancing whether there is progress that the text does not show
   */
  public record Step(long left, String text, String detail, boolean isAdvancing) {
    public Step(long left, String text) {
      this(left, text, "", false);
    }
  }

  /**
   * Waits until no work remains. Throws a {@link CommandException} if the operation stops making
   * progress.
   */
  public static void await(TerminalOutput terminalOutput, Callable<Step> poll) throws Exception {
    await(terminalOutput, STUCK_AFTER_MS, poll);
  }

  /** Like {@link #await}, for an operation that can pause for up to {@code stuckAfterMs}. */
  public static void await(TerminalOutput terminalOutput, long stuckAfterMs, Callable<Step> poll)
      throws Exception {
    long changedMs = nowMs();
    long printedMs = changedMs;
    Step printed = new Step(0, "");
    while (true) {
      long polledMs = nowMs();
      Step step = poll.call();
      long nowMs = nowMs();
      if (step.left() <= 0) {
        return;
      }
      boolean hasChanged = !step.text().equals(printed.text());
      if (hasChanged
          || (!step.detail().equals(printed.detail()) && nowMs - printedMs >= DETAIL_INTERVAL_MS)) {
        printed = step;
        printedMs = nowMs;
        terminalOutput.line("  " + step.text() + step.detail());
      }
      if (hasChanged || step.isAdvancing()) {
        changedMs = nowMs;
      } else if (nowMs - changedMs > stuckAfterMs) {
        throw new CommandException(
            step.text()
                + "; no progress for "
                + stuckAfterMs / 1_000
                + " s; "
                + DURE
                + " status shows out-of-sync replicas, and "
                + DURE
                + " broker balance shows pending moves. The operation continues in the background.");
      }
      Thread.sleep(Math.clamp(PAUSE_FACTOR * (nowMs - polledMs), POLL_INTERVAL_MS, MAX_PAUSE_MS));
    }
  }

  private static long nowMs() {
    return System.nanoTime() / 1_000_000;
  }
}
