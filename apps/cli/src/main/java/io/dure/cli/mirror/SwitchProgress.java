package io.dure.cli.mirror;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.ProgressLines;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.SyncStatus;
import io.dure.text.Units;
import java.util.List;
import java.util.concurrent.ExecutionException;

/**
 * Prints what a promotion or failover waits for, and tells the user on an interrupt that it
 * continues in the cluster.
 */
final class SwitchProgress implements TopicSwitch.Observer {
  private static final int REQUEST_TIMEOUT_MS = 15_000;
  private static final long POLL_MS = 500;

  private final ProgressLines lines;

  private SwitchProgress(ProgressLines lines) {
    this.lines = lines;
  }

  /** Connects with a timeout for single requests, because {@code --timeout} limits the switch. */
  static AdminCalls connect(ClusterOptions cluster) {
    AdminCalls admin = AdminCalls.to(cluster, REQUEST_TIMEOUT_MS);
    cluster.connection().requireMajority();
    return admin;
  }

  /**
   * Waits for a switch. Returns false on a timeout.
   *
   * @param continues the text to print if the command is interrupted
   */
  static boolean await(TopicSwitch change, MirrorTarget target, String continues)
      throws ExecutionException, InterruptedException {
    try (var lines = new ProgressLines(target.messages(), continues)) {
      return change.await(target.cluster.timeoutMs, POLL_MS, new SwitchProgress(lines));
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
    lines.print(
        blockers.isEmpty()
            ? mirror.switchPhase().map(SwitchProgress::activity).stream().toList()
            : blockers.stream().map(it -> "waiting: " + it).toList());
  }

  @Override
  public void unavailable(String reason) {
    lines.print(List.of("retrying: " + reason));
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
}
