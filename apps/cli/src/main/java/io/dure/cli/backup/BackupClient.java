package io.dure.cli.backup;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.DureAdmin;
import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.ProgressLines;
import io.dure.cli.terminal.SelectionHint;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.model.BackupStatus;
import io.dure.rpc.BackupAdminRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.RetriableException;
import picocli.CommandLine.Mixin;

/** The base of the backup commands, which sends their requests and waits for the cluster. */
abstract class BackupClient implements Callable<Integer> {
  private static final long POLL_MS = 250;

  @Mixin ClusterOptions cluster = new ClusterOptions();

  <R> R send(BackupAdminRequest<R> request) throws ExecutionException, InterruptedException {
    return admin().call(request);
  }

  /** Waits briefly, so that a frozen broker does not use up the timeout of an {@link #await}. */
  BackupStatus status() throws ExecutionException, InterruptedException {
    var request = new BackupAdminRequest.DescribeBackup();
    return admin().call(request, Math.min(cluster.timeoutMs, 15_000));
  }

  private DureAdmin admin() {
    SelectionHint.enable(cluster.selectionOptions());
    return cluster.connection().dureAdmin();
  }

  /** Repeats a step until it has a result, or until it has failed for {@code --timeout}. */
  <T> T await(ProgressLines progress, Callable<Optional<T>> step) throws Exception {
    for (long successNs = System.nanoTime(); ; Thread.sleep(POLL_MS)) {
      try {
        Optional<T> result = step.call();
        if (result.isPresent()) {
          return result.get();
        }
        successNs = System.nanoTime();
      } catch (RetriableException e) {
        if (System.nanoTime() - successNs >= cluster.timeoutMs * 1_000_000L) {
          throw e;
        }
        progress.print(List.of("retrying: " + FailureText.message(e)));
      }
    }
  }

  /** Returns the stream for explanations and progress, which must not mix with JSON. */
  TerminalOutput messages() {
    return cluster.json() ? TerminalOutput.standardError() : TerminalOutput.standard();
  }

  void show(String label, String text) {
    messages().line(label + ": " + text);
  }

  CommandException incomplete(int unavailableTopics) {
    return failure(
        "the point is incomplete, because it omits %s. To find the cause, run: %s"
            .formatted(
                Plural.count(unavailableTopics, "unavailable topic"), cluster.command("doctor")));
  }

  CommandException failure(String text) {
    return new CommandException(text);
  }
}
