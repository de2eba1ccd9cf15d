package io.dure.cli.queue;

import static io.dure.text.Json.object;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.admin.DeadLetter;
import io.dure.admin.DeadLetter.Source;
import io.dure.admin.DeadLetterList;
import io.dure.admin.RecordStates;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.DureAdmin;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.AdminRequest.DescribeDeadRecords;
import io.dure.rpc.DeadRecords;
import io.dure.rpc.DeadRecords.State;
import io.dure.text.Json;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.errors.ApiException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure queue dead}: lists the dead letters of the records that are dead now. */
@Command(
    name = "dead",
    mixinStandardHelpOptions = true,
    description = "List the most recent dead letters of a queue's dead records.")
final class QueueDeadCommand implements Callable<Integer>, RequiredAccess.Known {
  private static final int MAX_LAST = 10_000;
  private static final int EXCERPT_BYTES = 256;
  private static final int CELL_CHARACTERS = 40;

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "GROUP", description = QueueCommand.GROUP)
  String group = "";

  @Option(
      names = "--last",
      paramLabel = "N",
      description = "Number of dead letters to list (default: 100).")
  int last = 100;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "List only dead letters written since this time, such as 1h or 2026-01-31.")
  Optional<String> since = Optional.empty();

  @Option(names = "--all", description = "Include the records that were redriven.")
  boolean all;

  private Optional<String> topic = Optional.empty();

  /** What is shown of a dead letter. It does not keep the record, which may be large. */
  private record Row(Map<String, Object> json, List<Cell> cells) {
    private static final int TOPIC_CELL = 1;

    Row with(Source source, State state) {
      String name = state.name().toLowerCase(Locale.ROOT);
      json.put("state", name);
      json.put("topic", source.partition().topic());
      var all = new ArrayList<>(cells);
      all.set(TOPIC_CELL, new Cell(source.partition().topic(), Style.NAME));
      all.addFirst(Cell.of(name));
      return new Row(json, all);
    }
  }

  @Override
  public RequiredAccess requiredAccess() {
    return new RequiredAccess(
        cluster,
        List.of(
            RequiredAccess.grant("describe group", group),
            RequiredAccess.grant("read topic", topic.orElse(""))));
  }

  @Override
  public Integer call() throws Exception {
    if (last < 1 || last > MAX_LAST) {
      throw new CommandException("--last must be between 1 and " + MAX_LAST);
    }
    long sinceMs = DeadLetters.sinceMs(since);
    DureAdmin dure = cluster.connection().dureAdmin();
    var list = new DeadLetterList<Row>(new RecordStates(group, it -> states(dure, it)), last, all);
    try (Admin admin = cluster.connection().majorityAdmin()) {
      String name = DeadLetters.topicOf(cluster, admin, group);
      topic = Optional.of(name);
      try (var letters = new DeadLetters(cluster, admin, group, name, sinceMs)) {
        letters.forEach(
            (letter, record) -> list.add(letter.source(), record.timestamp(), row(letter, record)));
      }
      List<Row> rows =
          list.finish().stream().map(it -> it.shown().with(it.source(), it.state())).toList();
      show(rows, list.omitted(), name);
    }
    return 0;
  }

  /** Dead letters remain readable while the source is unavailable, or hidden from the user. */
  private static DeadRecords states(DureAdmin dure, DescribeDeadRecords request)
      throws ExecutionException, InterruptedException {
    try {
      return dure.call(request);
    } catch (ApiException _) {
      return DeadRecords.all(request.offsets(), State.UNKNOWN);
    }
  }

  private void show(List<Row> rows, long omitted, String name) {
    TerminalOutput output = TerminalOutput.standard();
    if (cluster.json()) {
      output.line(Json.write(rows.stream().map(Row::json).toList()));
    } else if (rows.isEmpty()) {
      output.line("no dead letters of " + group + " in " + name);
    } else {
      output.table(
          List.of(
              "STATE",
              "TIME",
              "TOPIC",
              "PARTITION",
              "OFFSET",
              "DELIVERIES",
              "KEY",
              "VALUE",
              "REASON"),
          rows.stream().map(Row::cells).toList());
    }
    if (omitted > 0) {
      TerminalOutput.standardError()
          .line(
              "listed the last %d of %d dead letters; see --last".formatted(last, last + omitted));
    }
  }

  private static Row row(DeadLetter letter, ConsumerRecord<byte[], byte[]> record) {
    Optional<String> key = Optional.ofNullable(record.key()).map(QueueDeadCommand::excerpt);
    Optional<String> value = Optional.ofNullable(record.value()).map(QueueDeadCommand::excerpt);
    Optional<String> reason = letter.reason().map(it -> excerpt(it.getBytes(UTF_8)));
    Optional<String> copyError = letter.copyError().map(it -> excerpt(it.getBytes(UTF_8)));
    Source source = letter.source();
    return new Row(
        object(
            "timestamp", record.timestamp(),
            "topic", source.partition().topic(),
            "partition", source.partition().partition(),
            "offset", source.offset(),
            "deliveries", letter.deliveries(),
            "reason", reason,
            "copyError", copyError,
            "keyExcerpt", key,
            "valueExcerpt", value,
            "deadLetter",
                object(
                    "topic", record.topic(),
                    "partition", record.partition(),
                    "offset", record.offset())),
        List.of(
            Cell.of(Instant.ofEpochMilli(record.timestamp()).truncatedTo(ChronoUnit.SECONDS)),
            new Cell(source.partition().topic(), Style.NAME),
            Cell.of(source.partition().partition()),
            Cell.of(source.offset()),
            Cell.of(letter.deliveries().map(String::valueOf).orElse("-")),
            cell(key),
            cell(value),
            Cell.of(reason.orElse("-") + copyError.map(it -> " " + it).orElse(""))));
  }

  private static String excerpt(byte[] bytes) {
    return new String(bytes, 0, Math.min(bytes.length, EXCERPT_BYTES), UTF_8);
  }

  static Cell cell(Optional<String> text) {
    return text.map(it ->
            it.codePointCount(0, it.length()) > CELL_CHARACTERS
                ? it.substring(0, it.offsetByCodePoints(0, CELL_CHARACTERS - 1)) + "…"
                : it)
        .map(Cell::of)
        .orElse(new Cell("-", Style.DIM));
  }
}
