package io.dure.cli.topic;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.OptionalDetails;
import io.dure.cli.client.PartitionStats;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.Topics;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.CommandWords;
import io.dure.cli.terminal.Progress;
import io.dure.cli.terminal.TerminalOutput;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure topic reassign}: moves the replicas of one partition and waits for the result. */
@Command(
    name = "reassign",
    mixinStandardHelpOptions = true,
    description = "Move the replicas of a partition to other brokers.")
final class ReassignCommand implements Callable<Integer>, RequiredAccess.Known {
  private static final int RETRY_BACKOFF_MS = 50;

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", description = "Topic name.")
  String name = "";

  @Option(names = "--partition", paramLabel = "N", required = true, description = "Partition.")
  int index;

  @Option(
      names = "--to",
      paramLabel = "BROKER",
      split = ",",
      required = true,
      description = "Comma-separated broker IDs, starting with the preferred leader.")
  List<Integer> brokers = List.of();

  @Option(names = "--no-wait", description = "Return without waiting for the move to complete.")
  boolean noWait;

  @Override
  public RequiredAccess requiredAccess() {
    return new RequiredAccess(
        cluster, List.of("alter cluster", RequiredAccess.grant("describe topic", name)));
  }

  @Override
  public Integer call() throws Exception {
    try (Admin admin = cluster.majorityAdmin()) {
      TopicDescription topic = Topics.describe(admin, name);
      TopicPartition partition = Topics.partitions(topic, List.of(index)).getFirst();
      List<Integer> previous = replicas(topic);
      admin
          .alterPartitionReassignments(
              Map.of(partition, Optional.of(new NewPartitionReassignment(brokers))))
          .all()
          .get();
      if (!noWait) {
        Progress.await(
            cluster.json() ? TerminalOutput.standardError() : TerminalOutput.standard(),
            () -> progress(admin, partition));
        awaitAssignment(admin);
      }
      cluster.print(
          object(
              "name", name,
              "partition", index,
              "previous", previous,
              "replicas", brokers,
              "complete", !noWait),
          noWait
              ? "reassigning %s from %s to %s; %s topic describe %s shows the progress"
                  .formatted(partition, previous, brokers, DURE, CommandWords.last(name))
              : "reassigned %s from %s to %s".formatted(partition, previous, brokers));
      return 0;
    }
  }

  private Progress.Step progress(Admin admin, TopicPartition partition)
      throws ExecutionException, InterruptedException {
    PartitionReassignment move =
        admin.listPartitionReassignments(Set.of(partition)).reassignments().get().get(partition);
    if (move == null) {
      return new Progress.Step(0, "");
    }
    long copiedBytes =
        PartitionStats.sizes(admin, move.addingReplicas(), OptionalDetails.timeoutMs(cluster))
            .values()
            .stream()
            .mapToLong(sizes -> sizes.getOrDefault(partition, 0L))
            .sum();
    // The exact number changes even during a slow copy, which therefore does not appear stuck.
    return new Progress.Step(1, "moving %s: %d bytes copied".formatted(partition, copiedBytes));
  }

  /** Waits until the brokers report the new replicas, which they learn after the controller. */
  private void awaitAssignment(Admin admin) throws ExecutionException, InterruptedException {
    long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(cluster.timeoutMs);
    while (true) {
      List<Integer> replicas = replicas(Topics.describe(admin, name));
      if (replicas.equals(brokers)) {
        return;
      }
      if (System.nanoTime() - deadlineNs >= 0) {
        throw new CommandException(
            "the reassignment was cancelled or replaced by another one; the replicas are "
                + replicas);
      }
      Thread.sleep(RETRY_BACKOFF_MS);
    }
  }

  private List<Integer> replicas(TopicDescription topic) {
    return topic.partitions().get(index).replicas().stream().map(Node::id).toList();
  }
}
