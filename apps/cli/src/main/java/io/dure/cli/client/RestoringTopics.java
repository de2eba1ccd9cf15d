package io.dure.cli.client;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.rpc.BackupAdminRequest.ListRestoringTopics;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;

/**
 * Explains why topics are unavailable while a restore fills them. Kafka's clients retry the errors
 * of such a topic, and report only a timeout.
 */
public final class RestoringTopics {
  /** A command that ends sooner sends no additional request. */
  private static final long WARNING_DELAY_MS = 3_000;

  private RestoringTopics() {}

  /** Returns those of these topics that are being restored. Kafka has none. */
  public static List<String> among(ClusterOptions cluster, List<String> topics)
      throws InterruptedException {
    try {
      return topics.isEmpty()
          ? List.of()
          : cluster
              .connection()
              .dureAdmin()
              .call(new ListRestoringTopics(topics), OptionalDetails.TIMEOUT_MS)
              .topics();
    } catch (ExecutionException | KafkaException | CommandException _) {
      return List.of();
    }
  }

  /** Returns the explanation if any of these topics is being restored. */
  static Optional<String> explain(ClusterOptions cluster, List<String> topics) {
    try {
      return Optional.of(among(cluster, topics))
          .filter(it -> !it.isEmpty())
          .map(it -> text(cluster, it));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private static String text(ClusterOptions cluster, List<String> topics) {
    return "%s %s being restored from a backup, and cannot be read or written until the restore is complete; see %s"
        .formatted(
            Plural.shortList("topic", topics),
            topics.size() == 1 ? "is" : "are",
            cluster.command("backup status"));
  }

  /** Prints a warning if the command is still running shortly, and waits for a restore. */
  public static void warnLater(ClusterOptions cluster, List<String> topics) {
    Runnable warn =
        () -> {
          try {
            Thread.sleep(WARNING_DELAY_MS);
            explain(cluster, topics)
                .ifPresent(it -> TerminalOutput.standardError().line("warning: " + it));
          } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
          }
        };
    Thread.ofPlatform().daemon().name("restore-warning").start(warn);
  }
}
