package io.dure.cli.group;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.OffsetReset;
import io.dure.admin.Position;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.DescribedGroup;
import io.dure.cli.client.Positions;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.Topics;
import io.dure.cli.group.GroupOffsets.Plan;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.CommandWords;
import io.dure.cli.terminal.MissingName;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.StandardStreams;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.config.file.UserFiles;
import io.dure.text.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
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

  @Mixin ResetTarget target = new ResetTarget();

  @Option(
      names = "--clamp",
      description = "Replace a listed or copied offset that is out of range with the nearest one.")
  boolean clamp;

  @Option(names = "--create", description = "Create the group if it does not exist.")
  boolean create;

  @Override
  public RequiredAccess requiredAccess() {
    var grants = new ArrayList<>(options.grants(group));
    if (target.undo || target.delete || !target.listed.isEmpty()) {
      grants.add(RequiredAccess.grant("delete group", group));
    }
    return new RequiredAccess(cluster, grants, options.topics);
  }

  @Override
  public Integer call() throws Exception {
    checkOptions();
    Optional<Position> position = target.to.map(Positions::parse);
    try (Admin admin = cluster.connection().majorityAdmin()) {
      Optional<DescribedGroup> existing = DescribedGroup.read(admin, List.of(group)).find(group);
      if (existing.isEmpty()) {
        GroupView.requireNoQueue(admin, group);
      }
      int members = existing.map(found -> found.members().size()).orElse(0);
      // An active group may drop the offsets of a topic to which it does not subscribe.
      boolean isBlocked = members > 0 && !target.delete;
      // Only the coordinator knows whether the members of a streams group are still connected.
      boolean isStreams = existing.flatMap(DescribedGroup::streams).isPresent();
      if (isBlocked && !isStreams && !options.dryRun) {
        throw new CommandException("offsets were not reset: " + GroupOffsets.activeMembers(group));
      }
      var history =
          new ResetHistory(
              UserFiles.stateDirectory(System.getenv()),
              String.valueOf(admin.describeCluster().clusterId().get()),
              group);
      var offsets = new GroupOffsets(admin, group, history, GroupResetCommand::warn);
      if (target.undo) {
        undo(offsets, history, members);
      } else {
        boolean isUnexpected = existing.isEmpty() && !create;
        Plan plan =
            position.isPresent()
                ? plan(admin, offsets, position.get(), isUnexpected)
                : offsets.planOffsets(selectedOffsets(admin), clamp || target.shift.isPresent());
        if (isUnexpected) {
          confirmCreation(admin);
        }
        reset(offsets, plan, members);
      }
      if (isStreams) {
        warn("a reset does not change the state stores of a streams application");
      }
      if (isBlocked && options.dryRun) {
        warn("the reset would be rejected: " + GroupOffsets.activeMembers(group));
      }
      return 0;
    }
  }

  private void checkOptions() {
    if (target.given() != 1) {
      throw usageError(
          (target.given() == 0 ? "Missing required option: " : "These options cannot be combined: ")
              + "--shift-by, --from-file, --from-group, --offsets, --delete-offsets,"
              + " '--to=POSITION' or '--undo'");
    }
    for (String topic : options.topics) {
      if (!Topic.isValid(topic)) {
        throw new CommandException("--topic: " + OffsetsFile.notATopic(topic));
      }
    }
    if (target.undo && (!options.topics.isEmpty() || !options.partitions.isEmpty() || create)) {
      throw usageError("--undo cannot be combined with --topic, --partition or --create");
    }
    if (clamp && (target.undo || target.to.isPresent())) {
      throw usageError("--clamp cannot be combined with --to or --undo");
    }
    if (target.delete && options.topics.isEmpty()) {
      throw usageError("--delete-offsets requires --topic");
    }
  }

  private ParameterException usageError(String message) {
    CommandSpec command = Objects.requireNonNull(cluster.command);
    return new ParameterException(command.commandLine(), message);
  }

  private Plan plan(Admin admin, GroupOffsets offsets, Position position, boolean isUnexpected)
      throws ExecutionException, InterruptedException {
    if (options.topics.isEmpty() && isUnexpected) {
      throw GroupView.missing(admin, group);
    }
    options.select(
        options.topics.isEmpty() ? offsets.topics() : options.topics,
        position,
        "group " + group + " has no committed offsets");
    return offsets.planReset(options.topics, options.partitions, position);
  }

  /** Returns the new offsets of the selected topics and partitions, each of which must have one. */
  private Map<TopicPartition, Optional<Long>> selectedOffsets(Admin admin)
      throws ExecutionException, InterruptedException, IOException {
    var offsets = target.offsets(admin, group, GroupResetCommand::warn);
    Set<TopicPartition> partitions = offsets.keySet();
    options.select(
        options.topics.isEmpty()
            ? partitions.stream().map(TopicPartition::topic).sorted().toList()
            : options.topics,
        new Position.Latest(),
        "there are no offsets");
    var selected = new HashSet<TopicPartition>();
    for (String topic : options.topics) {
      if (partitions.stream().noneMatch(it -> it.topic().equals(topic))) {
        throw new CommandException("there are no offsets for topic " + topic);
      }
      options.partitions.forEach(index -> selected.add(new TopicPartition(topic, index)));
    }
    partitions.removeIf(it ->
        !options.topics.contains(it.topic()) || !(selected.isEmpty() || selected.contains(it)));
    selected.removeAll(partitions);
    if (!selected.isEmpty()) {
      throw new CommandException("there is no offset for " + Plural.list("partition", selected));
    }
    if (options.partitions.isEmpty() && (target.shift.isPresent() || target.source.isPresent())) {
      for (var topic : Topics.describe(admin, options.topics).values()) {
        var omitted = new ArrayList<>(Topics.partitions(topic, List.of()));
        omitted.removeAll(partitions);
        if (!omitted.isEmpty()) {
          warn(
              "skipping %s, for which group %s has no offset"
                  .formatted(Plural.list("partition", omitted), target.source.orElse(group)));
        }
      }
    }
    return offsets;
  }

  private void reset(GroupOffsets offsets, Plan plan, int members)
      throws ExecutionException, InterruptedException, IOException {
    boolean canUndo = !options.dryRun && offsets.reset(plan);
    String verb = target.delete ? "delete" : "reset";
    String done = target.delete ? "deleted" : "reset";
    show(plan, members, (options.dryRun ? "would " + verb : done) + " the offsets of " + group);
    if (options.dryRun || cluster.json()) {
      return;
    }
    if (plan.changesNoOffset()) {
      TerminalOutput.standard().line("No offset changed, so this reset needs no undo.");
      return;
    }
    if (canUndo) {
      TerminalOutput.standard().line("To undo this reset: " + command("--undo"));
    }
    TerminalOutput.standard().line("To undo it from any machine: " + undoCommand(plan));
  }

  private String undoCommand(Plan plan) {
    // A group can disappear with its last offset.
    boolean deletes = plan.resets().stream().anyMatch(it -> it.offset().isEmpty());
    return command(ResetTarget.undoOptions(plan.resets()) + (deletes ? " --create" : ""));
  }

  private String command(String arguments) {
    return "%s group reset %s %s%s"
        .formatted(DURE, arguments, cluster.selectionOptions(), CommandWords.last(group));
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

  private void confirmCreation(Admin admin)
      throws ExecutionException, InterruptedException, IOException {
    MissingName missing = MissingName.among("group", group, GroupView.names(admin));
    if (!options.dryRun && StandardStreams.isInteractive()) {
      missing.confirm();
    } else if (target.to.isPresent()) {
      // Scripts rely on --to creating the group.
      missing.warn("The reset creates " + group + " anyway; --create suppresses this warning.");
    } else {
      throw new CommandException(
          missing.description() + "\nNo changes were made. Add --create to create the group.");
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
                  "group",
                  group,
                  "dryRun",
                  options.dryRun,
                  "partitions",
                  rows,
                  "members",
                  members,
                  "undoCommand",
                  undoCommand(plan))));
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
