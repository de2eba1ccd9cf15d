package io.dure.cli.queue;

import static io.dure.text.Json.object;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.text.Json;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure queue dead}: lists the most recent dead letters of a share group. */
@Command(
    name = "dead",
    mixinStandardHelpOptions = true,
    description = "List a queue's most recent dead letters.")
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

  private Optional<String> topic = Optional.empty();

  /** What is shown of a dead letter. It does not keep the record, which may be large. */
  private record Row(Map<String, Object> json, List<Cell> cells) {}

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
    var rows = new MostRecent<Row>(last);
    try (Admin admin = cluster.majorityAdmin()) {
      String name = DeadLetters.topicOf(cluster, admin, group);
      topic = Optional.of(name);
      try (var letters = new DeadLetters(cluster, admin, group, name, sinceMs)) {
        letters.forEach(letter -> rows.add(letter.record().timestamp(), row(letter)));
      }
      show(rows, name);
    }
    return 0;
  }

  private void show(MostRecent<Row> rows, String name) {
    TerminalOutput output = TerminalOutput.standard();
    if (cluster.json()) {
      output.line(Json.write(rows.values().stream().map(Row::json).toList()));
    } else if (rows.added() == 0) {
      output.line("no dead letters of " + group + " in " + name);
    } else {
      output.table(
          List.of("TIME", "TOPIC", "PARTITION", "OFFSET", "DELIVERIES", "KEY", "VALUE", "REASON"),
          rows.values().stream().map(Row::cells).toList());
    }
    if (rows.added() > last) {
      TerminalOutput.standardError()
          .line("listed the last %d of %d dead letters; see --last".formatted(last, rows.added()));
    }
  }

  private static Row row(DeadLetter letter) {
    ConsumerRecord<byte[], byte[]> record = letter.record();
    Optional<String> key = Optional.ofNullable(record.key()).map(QueueDeadCommand::excerpt);
    Optional<String> value = Optional.ofNullable(record.value()).map(QueueDeadCommand::excerpt);
    Optional<String> reason = letter.reason().map(it -> excerpt(it.getBytes(UTF_8)));
    return new Row(
        object(
            "timestamp", record.timestamp(),
            "topic", letter.source().topic(),
            "partition", letter.source().partition(),
            "offset", letter.offset(),
            "deliveries", letter.deliveries(),
            "reason", reason,
            "keyExcerpt", key,
            "valueExcerpt", value,
            "deadLetter",
                object(
                    "topic", record.topic(),
                    "partition", record.partition(),
                    "offset", record.offset())),
        List.of(
            Cell.of(Instant.ofEpochMilli(record.timestamp()).truncatedTo(ChronoUnit.SECONDS)),
            new Cell(letter.source().topic(), Style.NAME),
            Cell.of(letter.source().partition()),
            Cell.of(letter.offset()),
            Cell.of(letter.deliveries().map(String::valueOf).orElse("-")),
            cell(key),
            cell(value),
            Cell.of(reason.orElse("-"))));
  }

  private static String excerpt(byte[] bytes) {
    return new String(bytes, 0, Math.min(bytes.length, EXCERPT_BYTES), UTF_8);
  }

  private static Cell cell(Optional<String> text) {
    return text.map(it ->
            it.codePointCount(0, it.length()) > CELL_CHARACTERS
                ? it.substring(0, it.offsetByCodePoints(0, CELL_CHARACTERS - 1)) + "…"
                : it)
        .map(Cell::of)
        .orElse(new Cell("-", Style.DIM));
  }
}
