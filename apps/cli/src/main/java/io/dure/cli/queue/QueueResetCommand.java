package io.dure.cli.queue;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.Position;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Positions;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.ShareGroups;
import io.dure.cli.client.Topics;
import io.dure.cli.group.ResetOptions;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.CommandWords;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.text.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure queue reset}: sets the start offsets of a share group without active members. */
@Command(
    name = "reset",
    mixinStandardHelpOptions = true,
    description =
        "Restart a queue at a position, discarding its delivery state. The queue must have no"
            + " active members.")
final class QueueResetCommand implements Callable<Integer>, RequiredAccess.Known {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "GROUP", description = QueueCommand.GROUP)
  String group = "";

  @Mixin ResetOptions options = new ResetOptions();

  @Option(
      names = "--to",
      required = true,
      paramLabel = "POSITION",
      description = ResetOptions.POSITION)
  String to = "";

  @Option(names = "--yes", description = "Confirm the reset, which cannot be undone.")
  boolean yes;

  @Override
  public RequiredAccess requiredAccess() {
    return new RequiredAccess(cluster, options.grants(group), options.topics);
  }

  @Override
  public Integer call() throws Exception {
    Position position = Positions.parse(to);
    try (Admin admin = cluster.connection().majorityAdmin()) {
      boolean isActive = !ShareGroups.describe(admin, group).members().isEmpty();
      Map<TopicPartition, SharePartitionOffsetInfo> previous = ShareGroups.offsets(admin, group);
      List<Position.Resolved<TopicPartition>> plan = plan(admin, position, previous.keySet());
      boolean resets = yes && !options.dryRun;
      if (resets ? !ShareGroups.start(admin, group, plan) : (isActive && !options.dryRun)) {
        throw new CommandException("the queue was not reset: " + activeMembers());
      }
      show(plan, previous, resets);
      if (!yes && !options.dryRun) {
        throw new CommandException(
            "the queue was not reset; add --yes to confirm. Every record from the new start is"
                + " delivered, even if it was completed, and every earlier record is skipped.");
      }
      if (options.dryRun && isActive) {
        TerminalOutput.standardError()
            .line("warning: the reset would be rejected: " + activeMembers());
      }
      return 0;
    }
  }

  private String activeMembers() {
    return "queue %s has active members; stop its workers first (%s queue describe %s shows them)"
        .formatted(group, DURE, CommandWords.last(group));
  }

  private List<Position.Resolved<TopicPartition>> plan(
      Admin admin, Position position, Set<TopicPartition> started)
      throws ExecutionException, InterruptedException {
    Stream<String> names =
        options.topics.isEmpty()
            ? started.stream().map(TopicPartition::topic)
            : options.topics.stream();
    options.select(names.sorted().toList(), position, "queue " + group + " has no start offsets");
    List<Position.Resolved<TopicPartition>> plan =
        Positions.resolve(
            admin,
            position,
            Topics.partitions(Topics.describe(admin, options.topics), options.partitions));
    plan.forEach(Positions::requireInRange);
    return plan;
  }

  private void show(
      List<Position.Resolved<TopicPartition>> plan,
      Map<TopicPartition, SharePartitionOffsetInfo> previous,
      boolean isDone) {
    record Row(
        String topic,
        int partition,
        long offset,
        Optional<Long> previous,
        long lag,
        Optional<Long> previousLag) {
      List<Cell> cells() {
        var name = new Cell(topic + "-" + partition, Style.NAME);
        return List.of(
            name, Cell.of(offset), Cell.of(previous), Cell.of(lag), Cell.of(previousLag));
      }
    }
    var rows = new ArrayList<Row>();
    for (Position.Resolved<TopicPartition> each : plan) {
      TopicPartition at = each.partition();
      Optional<SharePartitionOffsetInfo> before = Optional.ofNullable(previous.get(at));
      Optional<Long> start = before.map(SharePartitionOffsetInfo::startOffset);
      Optional<Long> lag = before.flatMap(SharePartitionOffsetInfo::lag);
      long offset = each.offset();
      rows.add(new Row(at.topic(), at.partition(), offset, start, each.end() - offset, lag));
    }
    TerminalOutput output = TerminalOutput.standard();
    if (cluster.json()) {
      output.line(Json.write(object("group", group, "dryRun", !isDone, "partitions", rows)));
      return;
    }
    output.line((isDone ? "reset queue " : "would reset queue ") + group);
    output.table(
        List.of("PARTITION", "START", "PREVIOUS", "LAG", "PREVIOUS LAG"),
        rows.stream().map(Row::cells).toList());
  }
}
