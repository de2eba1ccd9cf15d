package io.dure.cli.group;

import static io.dure.text.ProgramName.DURE;

import io.dure.admin.Total;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Consequences;
import io.dure.cli.client.DeletionResult;
import io.dure.cli.client.DescribedGroup;
import io.dure.cli.client.OptionalDetails;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.ShareGroups;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.ProposedChange;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.Json;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * {@code dure group}: shows consumer groups and their lag, resets their offsets, and deletes them.
 */
@Command(
    name = "group",
    mixinStandardHelpOptions = true,
    description = "List, describe, export, reset, and delete consumer and streams groups.",
    subcommands = {
      GroupCommand.ListAll.class,
      GroupCommand.Describe.class,
      GroupExportCommand.class,
      GroupResetCommand.class,
      GroupCommand.Delete.class
    },
    synopsisSubcommandLabel = "(list | describe | export | reset | delete)")
public final class GroupCommand {
  private GroupCommand() {}

  private static String deleted(long records) {
    return records == 0 ? "" : " (" + records + " deleted unread)";
  }

  private static Cell lagCell(String text, long lag) {
    return new Cell(text, lag == 0 ? Style.PLAIN : Style.WARN);
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List consumer and streams groups with their member counts and lag.")
  static final class ListAll implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.connection().majorityAdmin()) {
        List<GroupView> groups =
            GroupView.explained(cluster, GroupView.withOffsets(admin, describeAll(admin)), false);
        TerminalOutput terminalOutput = TerminalOutput.standard();
        if (cluster.json()) {
          terminalOutput.line(Json.write(groups.stream().map(GroupView::summary).toList()));
        } else if (groups.isEmpty()) {
          terminalOutput.line(
              "no consumer groups; a group is created when a consumer with a group.id connects");
        } else {
          terminalOutput.table(
              List.of("GROUP", "STATE", "TYPE", "MEMBERS", "PARTITIONS", "LAG"), rows(groups));
          var partial =
              groups.stream().filter(it -> !it.lag().isExact()).map(GroupView::id).toList();
          if (!partial.isEmpty()) {
            TerminalOutput.standardError()
                .line(
                    "the lag of "
                        + Plural.list("group", partial)
                        + " omits partitions without an offset or a leader, or of topics that you may not describe");
          }
        }
        if (!cluster.json()) {
          int queues = ShareGroups.availableNames(admin, OptionalDetails.timeoutMs(cluster)).size();
          if (queues > 0) {
            TerminalOutput.standardError()
                .line(
                    "%s not shown; see %s queue list"
                        .formatted(Plural.count(queues, "queue"), DURE));
          }
        }
        return 0;
      }
    }

    /** Describing a group also requires a permission on each of its topics. */
    private static Collection<DescribedGroup> describeAll(Admin admin)
        throws ExecutionException, InterruptedException {
      TerminalOutput errors = TerminalOutput.standardError();
      DescribedGroup.Results all = DescribedGroup.read(admin, GroupView.names(admin));
      for (var failure : all.failures().entrySet()) {
        String id = failure.getKey();
        if (failure.getValue().getCause() instanceof TopicAuthorizationException) {
          errors.line("group " + id + " is omitted: DESCRIBE on all of its topics is required");
        } else if (all.find(id).isEmpty()) {
          errors.line("group " + id + " is omitted: it was just deleted, or its type is disabled");
        }
      }
      return all.found().values();
    }

    private static List<List<Cell>> rows(List<GroupView> groups) {
      var rows = new ArrayList<List<Cell>>();
      for (GroupView group : groups) {
        rows.add(
            List.of(
                new Cell(group.id(), Style.NAME),
                Cell.of(group.state()),
                Cell.of(group.type()),
                Cell.of(group.members()),
                Cell.of(group.partitionStates().size()),
                lagCell(
                    group.lag().text() + deleted(group.deleted()),
                    group.lag().known() + group.deleted())));
      }
      return rows;
    }
  }

  @Command(
      name = "describe",
      mixinStandardHelpOptions = true,
      description =
          "Show a group's committed offset, lag, time lag, and consumer for each partition, and the tasks of a streams group.")
  static final class Describe implements Callable<Integer>, RequiredAccess.Known {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "GROUP", arity = "1..*", description = "Groups to describe.")
    List<String> names = List.of();

    @Override
    public RequiredAccess requiredAccess() {
      return RequiredAccess.to(cluster, AclOperation.DESCRIBE, ResourceType.GROUP, names);
    }

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.connection().majorityAdmin()) {
        List<GroupView> groups = GroupView.explained(cluster, GroupView.read(admin, names), true);
        TerminalOutput terminalOutput = TerminalOutput.standard();
        if (cluster.json()) {
          var details = new ArrayList<GroupView.Details>();
          for (GroupView group : groups) {
            TimeLags timeLags = TimeLags.read(cluster, group);
            details.add(group.details(timeLags, GroupDiagnosis.of(cluster, group, timeLags)));
          }
          terminalOutput.line(Json.write(details));
          return 0;
        }
        for (GroupView group : groups) {
          TimeLags timeLags = TimeLags.read(cluster, group);
          long unknown = group.lag().unknownParts();
          Total timeLag =
              timeLags.max(group).plus(new Total(0, group.explanation().hiddenPartitions()));
          terminalOutput.line(
              terminalOutput.style(Style.BOLD, "group " + group.id())
                  + "  "
                  + group.state()
                  + "  "
                  + group.members()
                  + (group.members() == 1 ? " member" : " members")
                  + "  lag "
                  + group.lag().text()
                  + (unknown == 0
                      ? ""
                      : " (%sfor %s)"
                          .formatted(
                              group.lag().known() > 0 ? "unknown " : "",
                              Plural.count(unknown, "partition")))
                  + deleted(group.deleted())
                  + (timeLag.atLeast().isPresent() && !group.partitionStates().isEmpty()
                      ? "  time lag " + timeLag.text(Units::formatDuration)
                      : ""));
          if (!group.partitionStates().isEmpty()) {
            terminalOutput.table(
                List.of(
                    "PARTITION", "COMMITTED", "END OFFSET", "LAG", "CLIENT ID", "HOST", "TIME LAG"),
                rows(group, timeLags));
          }
          group.streams().ifPresent(it -> it.print(terminalOutput));
          group.explanation().lines().forEach(terminalOutput::line);
          terminalOutput.line("diagnosis: " + GroupDiagnosis.of(cluster, group, timeLags).text());
          terminalOutput.blank();
        }
        return 0;
      }
    }

    private static List<List<Cell>> rows(GroupView group, TimeLags timeLags) {
      var rows = new ArrayList<List<Cell>>();
      for (GroupView.PartitionState share : group.partitionStates()) {
        Optional<Long> lag = share.lag();
        rows.add(
            List.of(
                new Cell(share.partition().toString(), Style.NAME),
                Cell.of(share.committed()),
                Cell.of(share.end()),
                lagCell(
                    Cell.of(lag).text() + deleted(share.deleted()),
                    lag.orElse(0L) + share.deleted()),
                share
                    .reader()
                    .map(r -> Cell.of(r.clientId()))
                    .orElse(new Cell("unassigned", Style.DIM)),
                Cell.of(share.reader().map(it -> GroupView.withoutSlash(it.host())).orElse("-")),
                Cell.of(timeLags.of(share.partition()).map(Units::formatDuration).orElse("-"))));
      }
      return rows;
    }
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description =
          "Delete consumer groups and their committed offsets. The groups must have no active"
              + " members.")
  static final class Delete implements Callable<Integer> {
    @Mixin ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "GROUP", arity = "1..*", description = "Groups to delete.")
    List<String> names = List.of();

    @Mixin Consequences consequences = new Consequences();

    @Override
    public Integer call() throws Exception {
      try (Admin admin = cluster.connection().majorityAdmin()) {
        var changes = names.stream().map(it -> new ProposedChange.DeleteGroup(it, List.of()));
        if (!consequences.review(cluster, changes.toList())) {
          return 0;
        }
        new DeletionResult(
                names,
                admin.deleteConsumerGroups(Set.copyOf(names)).deletedGroups(),
                Delete::rejection,
                name ->
                    RequiredAccess.to(
                        cluster, AclOperation.DELETE, ResourceType.GROUP, List.of(name)))
            .report(cluster);
        return 0;
      }
    }

    private static Optional<String> rejection(Throwable failure) {
      if (failure instanceof GroupIdNotFoundException) {
        return Optional.of("no such group: %s; " + DURE + " group list shows all groups");
      }
      return failure instanceof GroupNotEmptyException
          ? Optional.of(
              "cannot delete a group with active members: %s; stop its consumers first ("
                  + DURE
                  + " group describe shows them)")
          : Optional.empty();
    }
  }
}
