package io.dure.cli.queue;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Consequences;
import io.dure.cli.client.DeletionResult;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.ShareGroups;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.ProposedChange;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dure queue}: creates, shows, repairs and deletes share groups. */
@Command(
    name = "queue",
    mixinStandardHelpOptions = true,
    description = "Create and inspect queues (share groups), and redrive their dead letters.",
    subcommands = {
      QueueCreateCommand.class,
      QueueCommand.ListAll.class,
      QueueDescribeCommand.class,
      QueuePendingCommand.class,
      QueueRemedyCommand.Retry.class,
      QueueRemedyCommand.Skip.class,
      QueueRemedyCommand.Reject.class,
      QueueDeadCommand.class,
      QueueRedriveCommand.class,
      QueueResetCommand.class,
      QueueCommand.Delete.class
    },
    synopsisSubcommandLabel = "COMMAND")
public final class QueueCommand {
  static final String GROUP = "Name of the queue, which is the ID of its share group.";

  private QueueCommand() {}

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List queues with their members and record counts.")
  static final class ListAll implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Override
    public Integer call() throws Exception {
      var queues = new ArrayList<QueueView>();
      try (Admin admin = cluster.connection().majorityAdmin()) {
        for (String name : ShareGroups.names(admin)) {
          // A queue may have been deleted since it was listed.
          Optional<ShareGroupDescription> group = ShareGroups.find(admin, name);
          if (group.isPresent()) {
            queues.add(QueueView.read(cluster, group.get(), false));
          }
        }
      }
      TerminalOutput output = TerminalOutput.standard();
      if (cluster.json()) {
        output.line(Json.write(queues.stream().map(QueueView::summary).toList()));
      } else if (queues.isEmpty()) {
        output.line("no queues; create one with " + DURE + " queue create NAME --topic TOPIC");
      } else {
        output.table(
            Stream.concat(Stream.of("QUEUE", "STATE", "MEMBERS"), QueueView.COLUMNS.stream())
                .toList(),
            queues.stream().map(ListAll::row).toList());
        for (QueueView queue : queues) {
          queue.explanation().lines().forEach(it -> output.line(queue.id() + ": " + it));
          queue
              .problems()
              .forEach(it -> output.line(output.style(Style.BAD, queue.id() + ": ") + it));
        }
      }
      return 0;
    }

    private static List<Cell> row(QueueView queue) {
      var row = new ArrayList<Cell>();
      row.add(new Cell(queue.id(), Style.NAME));
      row.add(Cell.of(queue.state()));
      row.add(Cell.of(queue.members().size()));
      row.addAll(QueueView.cells(queue.total()));
      return row;
    }
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description =
          "Delete queues and their delivery state. The queues must have no active members. Their"
              + " topics and settings are kept.")
  static final class Delete implements Callable<Integer>, RequiredAccess.Known {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "GROUP", arity = "1..*", description = "Queues to delete.")
    List<String> names = List.of();

    @Mixin Consequences consequences = new Consequences();

    @Override
    public RequiredAccess requiredAccess() {
      return access(names);
    }

    private RequiredAccess access(List<String> groups) {
      return RequiredAccess.to(cluster, AclOperation.DELETE, ResourceType.GROUP, groups);
    }

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.connection().majorityAdmin()) {
        // The request deletes a group of any type.
        for (String name : names) {
          ShareGroups.requireNoConsumerGroup(admin, name);
        }
        var changes = names.stream().map(it -> new ProposedChange.DeleteGroup(it, List.of()));
        if (!consequences.review(cluster, changes.toList())) {
          return 0;
        }
        new DeletionResult(
                names,
                admin.deleteShareGroups(Set.copyOf(names)).deletedGroups(),
                Delete::rejection,
                name -> access(List.of(name)))
            .report(cluster);
        return 0;
      }
    }

    private static Optional<String> rejection(Throwable failure) {
      if (failure instanceof GroupIdNotFoundException) {
        return Optional.of("no such queue: %s; " + DURE + " queue list shows all queues");
      }
      return failure instanceof GroupNotEmptyException
          ? Optional.of(
              "cannot delete a queue with active members: %s; stop its workers first ("
                  + DURE
                  + " queue describe shows them)")
          : Optional.empty();
    }
  }
}
