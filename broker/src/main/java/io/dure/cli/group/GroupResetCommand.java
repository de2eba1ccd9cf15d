package io.dure.cli.group;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.OffsetReset;
import io.dure.admin.Position;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Positions;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.UserFiles;
import io.dure.cli.group.GroupOffsets.Plan;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.CommandWords;
import io.dure.cli.terminal.MissingName;
import io.dure.cli.terminal.StandardStreams;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.text.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code dure group reset}: resets the offsets of a group that has no active members. */
@Command(
    name = "reset",
    mixinStandardHelpOptions = true,
    description =
        "Reset a group's offsets, or undo a reset. The group must have no active members.")
final class GroupResetCommand implements Callable<Integer>, RequiredAccess.Known {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "GROUP", description = "Consumer group ID.")
  String group = "";

  @Mixin ResetOptions options = new ResetOptions();

  @Option(names = "--to", paramLabel = "POSITION", description = ResetOptions.POSITION)
  Optional<String> to = Optional.empty();

  @Option(
      names = "--undo",
      description = "Return to the offsets before the last reset that you ran on this machine.")
  boolean undo;

  @Option(names = "--create", description = "Create the group if it does not exist.")
  boolean create;

  @Override
  public RequiredAccess requiredAccess() {
    var grants = new ArrayList<>(options.grants(group));
    if (undo) {
      grants.add(RequiredAccess.grant("delete group", group));
    }
    return new RequiredAccess(cluster, grants);
  }

  @Override
  public Integer call() throws Exception {
    checkOptions();
    Optional<Position> position = to.map(Positions::parse);
    try (Admin admin = cluster.majorityAdmin()) {
      Optional<ConsumerGroupDescription> existing = describe(admin);
      int members = existing.map(found -> found.members().size()).orElse(0);
      if (members > 0 && !options.dryRun) {
        throw new CommandException("offsets were not reset: " + GroupOffsets.activeMembers(group));
      }
      var history =
          new ResetHistory(
              UserFiles.stateDirectory(System.getenv()),
              String.valueOf(admin.describeCluster().clusterId().get()),
              group);
      var offsets = new GroupOffsets(admin, group, history, GroupResetCommand::warn);
      if (position.isPresent()) {
        reset(admin, offsets, position.get(), existing.isPresent(), members);
      } else {
        undo(offsets, history, members);
      }
      if (members > 0) {
        warn("the reset would be rejected: " + GroupOffsets.activeMembers(group));
      }
      return 0;
    }
  }

  private void checkOptions() {
    if (undo
        && (to.isPresent()
            || !options.topics.isEmpty()
            || !options.partitions.isEmpty()
            || create)) {
      throw usageError("--undo cannot be combined with --to, --topic, --partition or --create");
    }
    if (!undo && to.isEmpty()) {
      throw usageError("Missing required option: '--to=POSITION' or '--undo'");
    }
  }

  private ParameterException usageError(String message) {
    CommandSpec command = Objects.requireNonNull(cluster.command);
    return new ParameterException(command.commandLine(), message);
  }

  private void reset(
      Admin admin, GroupOffsets offsets, Position position, boolean exists, int members)
      throws ExecutionException, InterruptedException, IOException {
    if (options.topics.isEmpty() && !exists && !create) {
      throw GroupView.missing(admin, group);
    }
    options.select(
        options.topics.isEmpty() ? offsets.topics() : options.topics,
        position,
        "group " + group + " has no committed offsets");
    Plan plan = offsets.planReset(options.topics, options.partitions, position);
    if (!exists && !create) {
      confirmCreation(admin);
    }
    boolean canUndo = !options.dryRun && offsets.reset(plan);
    show(plan, members, (options.dryRun ? "would reset" : "reset") + " the offsets of " + group);
    if (canUndo && !cluster.json()) {
      TerminalOutput.standard()
          .line(
              "To undo this reset: %s group reset --undo %s%s"
                  .formatted(DURE, cluster.selectionOptions(), CommandWords.last(group)));
    }
  }

  private void undo(GroupOffsets offsets, ResetHistory history, int members)
      throws ExecutionException, InterruptedException, IOException {
    ResetHistory.Reset last =
        history
            .read()
            .orElseThrow(() ->
                new CommandException(
                    ("no reset of group %s to undo%nOnly the last %s group reset that you ran on this"
                            + " machine can be undone, and only once.")
                        .formatted(group, DURE)));
    options.topics = last.changes().stream().map(it -> it.partition().topic()).distinct().toList();
    Plan plan = offsets.planUndo(last);
    if (plan.resets().isEmpty()) {
      throw new CommandException("the reset cannot be undone because its topics were deleted");
    }
    if (!options.dryRun) {
      offsets.undo(plan);
    }
    show(
        plan,
        members,
        "%s the offsets that %s had before the reset at %s"
            .formatted(options.dryRun ? "would restore" : "restored", group, last.time()));
  }

  private Optional<ConsumerGroupDescription> describe(Admin admin)
      throws ExecutionException, InterruptedException {
    try {
      return Optional.ofNullable(
          admin.describeConsumerGroups(List.of(group)).all().get().get(group));
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof GroupIdNotFoundException) {
        GroupView.requireNoQueue(admin, group);
        return Optional.empty();
      }
      throw failure;
    }
  }

  private void confirmCreation(Admin admin)
      throws ExecutionException, InterruptedException, IOException {
    MissingName missing = MissingName.among("group", group, GroupView.names(admin));
    if (!options.dryRun && StandardStreams.isInteractive()) {
      missing.confirm();
    } else {
      missing.warn("The reset creates " + group + ". Add --create if that is intended.");
    }
  }

  private static void warn(String warning) {
    TerminalOutput.standardError().line("warning: " + warning);
  }

  private void show(Plan plan, int members, String heading) {
    TerminalOutput output = TerminalOutput.standard();
    List<Row> rows = plan.resets().stream().map(Row::of).toList();
    if (cluster.json()) {
      output.line(
          Json.write(
              object(
                  "group", group,
                  "dryRun", options.dryRun,
                  "partitions", rows,
                  "members", members)));
      return;
    }
    output.line(options.dryRun ? heading + " (dry run)" : heading);
    output.table(
        List.of("PARTITION", "OFFSET", "PREVIOUS", "SKIPPED", "REPEATED"),
        rows.stream().map(Row::cells).toList());
  }

  /** One partition in the table and in JSON. */
  record Row(
      String topic,
      int partition,
      Optional<Long> offset,
      Optional<Long> previous,
      Optional<Long> skipped,
      Optional<Long> repeated) {
    static Row of(OffsetReset<TopicPartition> it) {
      TopicPartition at = it.partition();
      return new Row(
          at.topic(), at.partition(), it.offset(), it.previous(), it.skipped(), it.repeated());
    }

    List<Cell> cells() {
      return List.of(
          new Cell(topic + "-" + partition, Style.NAME),
          Cell.of(offset),
          Cell.of(previous),
          new Cell(Cell.of(skipped).text(), skipped.orElse(0L) > 0 ? Style.WARN : Style.PLAIN),
          Cell.of(repeated));
    }
  }
}
