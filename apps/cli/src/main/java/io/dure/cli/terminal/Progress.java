package io.dure.cli.terminal;

import static io.dure.text.ProgramName.DURE;

import java.util.concurrent.Callable;

/** Waits for a long-running cluster operation and prints its progress. */
public final class Progress {
  private static final long POLL_INTERVAL_MS = 300;

  /** The time without progress after which the operation is considered stuck. */
  private static final long STUCK_AFTER_MS = 120_000;

  private Progress() {}

  /**
   * @param left the amount of remaining work; 0 when the operation is complete
   */
  public record Step(long left, String text) {}

  /**
   * Waits until no work remains. Throws a {@link CommandException} if the operation stops making
   * progress.
   */
  public static void await(TerminalOutput terminalOutput, Callable<Step> poll) throws Exception {
    long changedNs = System.nanoTime();
    String last = "";
    for (Step step = poll.call(); step.left() > 0; step = poll.call()) {
      if (!step.text().equals(last)) {
        last = step.text();
        changedNs = System.nanoTime();
        terminalOutput.line("  " + last);
      } else if (System.nanoTime() - changedNs > STUCK_AFTER_MS * 1_000_000) {
        throw new CommandException(
            last
                + "; no progress for "
                + STUCK_AFTER_MS / 1_000
                + " s; "
                + DURE
                + " status shows out-of-sync replicas, and "
                + DURE
                + " broker balance shows pending moves. The operation continues in the background.");
      }
      Thread.sleep(POLL_INTERVAL_MS);
    }
  }
}
