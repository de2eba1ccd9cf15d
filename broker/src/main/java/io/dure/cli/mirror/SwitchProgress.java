package io.dure.cli.mirror;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.SyncStatus;
import io.dure.text.Units;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Prints what a promotion or failover waits for, and tells the user on an interrupt that it
 * continues in the cluster.
 */
final class SwitchProgress implements TopicSwitch.Observer {
  private static final int REQUEST_TIMEOUT_MS = 15_000;
  private static final long POLL_MS = 500;
  private static final int MAX_LINES = 10;

  /** The interval after which lines are printed again if only their numbers have changed. */
  private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(10);

  private final TerminalOutput output;
  private List<String> printed = List.of();
  private long printedNs;

  private SwitchProgress(TerminalOutput output) {
    this.output = output;
  }

  /** Connects with a timeout for single requests, because {@code --timeout} limits the switch. */
  static AdminCalls connect(ClusterOptions cluster) {
    AdminCalls admin = AdminCalls.to(cluster, REQUEST_TIMEOUT_MS);
    cluster.requireMajority();
    return admin;
  }

  /**
   * Waits for a switch. Returns false on a timeout.
   *
   * @param continues the text to print if the command is interrupted
   */
  static boolean await(TopicSwitch change, MirrorTarget target, String continues)
      throws ExecutionException, InterruptedException {
    var hook =
        new Thread(() -> TerminalOutput.standardError().lines("\ninterrupted; " + continues));
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      return change.await(target.cluster.timeoutMs, POLL_MS, new SwitchProgress(target.messages()));
    } finally {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException shuttingDown) {
        // The hook is already running.
      }
    }
  }

  /** Returns the error for a switch that has not completed in time. */
  static CommandException timedOut(TopicSwitch change, MirrorTarget target, String continues) {
    String after = "timed out after " + Units.formatDuration(target.cluster.timeoutMs) + "; ";
    return new CommandException(
        after
            + (change.isRequested()
                ? continues
                : "the cluster has not confirmed the request. To see whether it took effect: "
                    + target.command("status")));
  }

  @Override
  public void waiting(MirrorReport mirror) {
    List<String> blockers = blockers(mirror);
    print(
        blockers.isEmpty()
            ? mirror.switchPhase().map(SwitchProgress::activity).stream().toList()
            : blockers.stream().map(it -> "waiting: " + it).toList());
  }

  @Override
  public void unavailable(String reason) {
    print(List.of("retrying: " + reason));
  }

  private static List<String> blockers(MirrorReport mirror) {
    return mirror.sync().map(SyncStatus::blockers).orElse(List.of());
  }

  private static String activity(MirrorPhase phase) {
    return switch (phase) {
      case SEALING ->
          "ending the copy, storing the final group offsets and comparing with the source";
      case FAILING_OVER -> "waiting for the partitions' leaders to abort open transactions";
      case FOLLOWING, CATCHING_UP, PROMOTED, FAILED_OVER -> "checking the source";
    };
  }

  private void print(List<String> lines) {
    boolean isDue = System.nanoTime() - printedNs >= REPEAT_NS;
    if (lines.equals(printed)
        || (!isDue && withoutNumbers(lines).equals(withoutNumbers(printed)))) {
      return;
    }
    printed = lines;
    printedNs = System.nanoTime();
    lines.stream().limit(MAX_LINES).forEach(line -> output.line("  " + line));
    if (lines.size() > MAX_LINES) {
      output.line("  and " + (lines.size() - MAX_LINES) + " more");
    }
  }

  private static String withoutNumbers(List<String> lines) {
    return String.join("\n", lines).replaceAll("\\d+", "");
  }
}
