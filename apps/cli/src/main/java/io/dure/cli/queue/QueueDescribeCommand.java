package io.dure.cli.queue;

import static io.dure.text.ProgramName.DURE;

import io.dure.admin.QueueTotals;
import io.dure.admin.Total;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.ShareGroups;
import io.dure.cli.terminal.CommandWords;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.QueueReport;
import io.dure.rpc.ShareStatus;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.Json;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dure queue describe}: shows the records and the members of share groups. */
@Command(
    name = "describe",
    mixinStandardHelpOptions = true,
    description = "Show a queue's waiting, in-flight, delayed and dead records, and its members.")
final class QueueDescribeCommand implements Callable<Integer>, RequiredAccess.Known {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "GROUP", arity = "1..*", description = "Queues to describe.")
  List<String> names = List.of();

  private final TerminalOutput output = TerminalOutput.standard();

  @Override
  public RequiredAccess requiredAccess() {
    return RequiredAccess.to(cluster, AclOperation.DESCRIBE, ResourceType.GROUP, names);
  }

  @Override
  public Integer call() throws Exception {
    var queues = new ArrayList<QueueView>();
    try (Admin admin = cluster.connection().majorityAdmin()) {
      for (String name : names) {
        queues.add(QueueView.read(cluster, ShareGroups.describe(admin, name), true));
      }
    }
    if (cluster.json()) {
      output.line(Json.write(queues.stream().map(QueueView::asMap).toList()));
    } else {
      queues.forEach(this::show);
    }
    return 0;
  }

  private void show(QueueView queue) {
    output.line(
        "%s  %s  %s  lag %s  dead-letter topic %s"
            .formatted(
                output.style(Style.BOLD, "queue " + queue.id()),
                queue.state(),
                Plural.count(queue.members().size(), "member"),
                queue
                    .total()
                    .map(it ->
                        new Total(
                                it.lag(), it.unmeasured() + queue.explanation().hiddenPartitions())
                            .text())
                    .orElse("unknown"),
                queue.report().deadLetterTopic().orElse("-")));
    if (!queue.report().partitions().isEmpty()) {
      var columns = new ArrayList<>(List.of("PARTITION", "START", "END"));
      columns.addAll(QueueView.COLUMNS);
      columns.addAll(List.of("NEXT DUE", "OLDEST WAITING"));
      output.table(
          columns, queue.report().partitions().stream().map(it -> row(queue, it)).toList());
    }
    List<List<Cell>> members = memberRows(queue);
    if (!members.isEmpty()) {
      output.blank();
      output.table(
          List.of(
              "MEMBER", "CLIENT ID", "HOST", "PARTITION", "IN FLIGHT", "FIRST OFFSET", "LOCK LEFT"),
          members);
    }
    queue.explanation().lines().forEach(output::line);
    showNotes(queue, queue.total().orElse(QueueTotals.NONE));
    output.blank();
  }

  private static List<Cell> row(QueueView queue, QueueReport.Partition partition) {
    var row = new ArrayList<Cell>();
    row.add(new Cell(QueueView.name(partition), Style.NAME));
    row.add(Cell.of(partition.status().map(status -> status.summary().start())));
    row.add(Cell.of(partition.logEnd()));
    row.addAll(QueueView.cells(QueueView.counts(List.of(partition))));
    row.add(
        Cell.of(queue.dueInMs(partition).map(ms -> "in " + Units.formatDuration(ms)).orElse("-")));
    row.add(
        Cell.of(
            partition
                .oldestWaitingMs()
                .map(ms -> ms == 0 ? "-" : Units.formatDuration(ms))
                .orElse("unknown")));
    return row;
  }

  /** Returns a row for each member and partition with locks, and one for each idle member. */
  static List<List<Cell>> memberRows(QueueView queue) {
    Map<String, QueueView.Member> members = new HashMap<>();
    queue.members().forEach(member -> members.put(member.id(), member));
    Set<String> holding = new HashSet<>();
    var rows = new ArrayList<List<Cell>>();
    for (QueueReport.Partition partition : queue.report().partitions()) {
      for (ShareStatus.Holder holder : QueueView.holders(partition)) {
        holding.add(holder.memberId());
        rows.add(
            memberRow(
                members.getOrDefault(
                    holder.memberId(), new QueueView.Member(holder.memberId(), "-", "-")),
                QueueView.name(partition),
                holder.records(),
                String.valueOf(holder.firstOffset()),
                Units.formatDuration(holder.lockRemainingMs())));
      }
    }
    queue.members().stream()
        .filter(member -> !holding.contains(member.id()))
        .forEach(member -> rows.add(memberRow(member, "-", 0, "-", "-")));
    return rows;
  }

  private static List<Cell> memberRow(
      QueueView.Member member, String partition, int records, String offset, String lock) {
    return Stream.<Object>of(
            member.id(), member.clientId(), member.host(), partition, records, offset, lock)
        .map(Cell::of)
        .toList();
  }

  private void showNotes(QueueView queue, QueueTotals total) {
    queue.problems().forEach(it -> output.line(output.style(Style.BAD, "problem: ") + it));
    if (total.archiving() > 0) {
      output.line(Plural.count(total.archiving(), "dead letter") + " not written yet");
    }
    if (total.deleted() > 0) {
      output.line(
          "%s%s deleted before completion; process records faster, increase retention, or set or raise share.retention.bytes"
              .formatted(
                  output.style(Style.WARN, "warning: "), Plural.count(total.deleted(), "record")));
    }
    if (queue.incomplete() > 0) {
      output.line(
          "%s%s not fully copied, or omitted because the queue receives its own dead letters"
              .formatted(
                  output.style(Style.WARN, "warning: "),
                  Plural.count(queue.incomplete(), "dead letter")));
    }
    if (total.failed() > total.dead()) {
      output.line(
          Plural.count(total.failed(), "failure")
              + " in total, including records that were redriven, deleted or reset since");
    }
    if (total.failed() > 0) {
      String command =
          queue.report().deadLetterTopic().isPresent()
              ? "To list the dead letters: %s queue dead %s%s"
              : "Dead records are skipped. To keep dead letters: %s queue create %s%s";
      output.line(
          command.formatted(DURE, cluster.selectionOptions(), CommandWords.last(queue.id())));
    }
  }
}
