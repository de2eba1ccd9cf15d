package io.dure.cli.queue;

import static io.dure.text.Json.object;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.AdminRequest.ListQueuedRecords;
import io.dure.rpc.QueuedRecord;
import io.dure.text.Json;
import io.dure.text.Units;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure queue pending}: lists the oldest records that a share group has not completed. */
@Command(
    name = "pending",
    mixinStandardHelpOptions = true,
    description = "List a queue's oldest unfinished records, and what each waits for.")
final class QueuePendingCommand implements Callable<Integer>, RequiredAccess.Known {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "GROUP", description = QueueCommand.GROUP)
  String group = "";

  @Option(names = "--topic", paramLabel = "NAME", description = "List only this topic.")
  Optional<String> topic = Optional.empty();

  @Option(names = "--partition", paramLabel = "N", description = "List only this partition.")
  Optional<Integer> partition = Optional.empty();

  @Option(names = "--blocking", description = "List only records that hold up their key.")
  boolean blocking;

  @Option(names = "--max", paramLabel = "N", description = "Number of records (default: 20).")
  int max = 20;

  @Override
  public RequiredAccess requiredAccess() {
    var grants = new ArrayList<>(List.of(RequiredAccess.grant("describe group", group)));
    topic.ifPresent(name -> grants.add(RequiredAccess.grant("read topic", name)));
    return new RequiredAccess(cluster, grants);
  }

  @Override
  public Integer call() throws Exception {
    if (max < 1 || max > QueuedRecord.MAX_LISTED) {
      throw new CommandException("--max must be between 1 and " + QueuedRecord.MAX_LISTED);
    }
    ListQueuedRecords.Response found =
        cluster
            .connection()
            .dureAdmin()
            .call(new ListQueuedRecords(group, topic, partition, blocking, max));
    TerminalOutput output = TerminalOutput.standard();
    if (cluster.json()) {
      output.line(Json.write(found.records().stream().map(QueuePendingCommand::json).toList()));
    } else if (!found.records().isEmpty()) {
      output.table(
          List.of("TOPIC", "PARTITION", "OFFSET", "KEY", "AGE", "DELIVERIES", "REASON"),
          found.records().stream().map(it -> row(it, found.wallMs())).toList());
    } else if (found.problems().isEmpty()) {
      output.line("found no " + (blocking ? "blocking" : "pending") + " records in " + group);
    }
    if (!found.problems().isEmpty()) {
      found.problems().forEach(TerminalOutput.standardError()::line);
      throw new CommandException("the list is incomplete");
    }
    return 0;
  }

  private static Object json(QueuedRecord it) {
    return object(
        "topic", it.topic(),
        "partition", it.partition(),
        "offset", it.offset(),
        "keyExcerpt", it.key(),
        "timestamp", it.timestampMs(),
        "deliveries", it.deliveries(),
        "reason", it.reason().name(),
        "due", it.dueMs(),
        "behind", it.behind(),
        "member", it.holder(),
        "blocking", it.isBlocking());
  }

  private static List<Cell> row(QueuedRecord it, long wallMs) {
    return List.of(
        new Cell(it.topic(), Style.NAME),
        Cell.of(it.partition()),
        Cell.of(it.offset()),
        QueueDeadCommand.cell(it.key()),
        Cell.of(
            it.timestampMs().map(ms -> Units.formatDuration(Math.max(0, wallMs - ms))).orElse("-")),
        Cell.of(it.deliveries()),
        it.isBlocking()
            ? new Cell(reason(it) + "; blocks its key", Style.WARN)
            : Cell.of(reason(it)));
  }

  private static String reason(QueuedRecord it) {
    Instant due = Instant.ofEpochMilli(it.dueMs().orElse(0L)).truncatedTo(ChronoUnit.SECONDS);
    return switch (it.reason()) {
      case WAITING -> "waits for a worker";
      case RETRY_DELAY -> "waits for a retry until " + due;
      case DELIVERY_TIME -> "waits for its delivery time " + due;
      case BLOCKED ->
          it.behind().map(at -> "behind offset " + at).orElse("behind a record") + " of its key";
      case IN_FLIGHT -> "held by worker " + it.holder().orElse("-");
      case ARCHIVING -> "its dead letter is being written";
    };
  }
}
