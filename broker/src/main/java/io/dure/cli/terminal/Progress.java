package io.dure.cli.terminal;

import static io.dure.base.ProgramName.DURE;

import java.util.concurrent.Callable;

/** Waits for a long operation of the cluster, and prints its progress. */
public final class Progress {
  private static final long LOOK_INTERVAL_MS = 300;

  /** After this long without progress the operation counts as stuck. */
  private static final long STUCK_AFTER_MS = 120_000;

  private Progress() {}

  /**
   * @param left what remains to be done; 0 at the end
   */
  public record Step(long left, String text) {}

  /** Returns when nothing is left. Throws a {@link CommandException} if there is no progress. */
  public static void await(TerminalOutput terminalOutput, Callable<Step> look) throws Exception {
    long changedNs = System.nanoTime();
    String last = "";
    for (Step step = look.call(); step.left() > 0; step = look.call()) {
      if (!step.text().equals(last)) {
        last = step.text();
        changedNs = System.nanoTime();
        terminalOutput.line("  " + last);
      } else if (System.nanoTime() - changedNs > STUCK_AFTER_MS * 1_000_000) {
        throw new CommandException(
            last
                + ", and nothing has changed for "
                + STUCK_AFTER_MS / 1_000
                + " s; "
                + DURE
                + " status shows what is behind, "
                + DURE
                + " broker balance what is to move."
                + " The cluster goes on with it by itself.");
      }
      Thread.sleep(LOOK_INTERVAL_MS);
    }
  }
}
