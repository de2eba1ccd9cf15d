package io.dure.cli.mirror;

import static io.dure.text.Json.object;

import io.dure.cli.terminal.Bytes;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.Verification;
import io.dure.text.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code dure mirror verify}: compares the copy with the source. */
@Command(
    name = "verify",
    defaultValueProvider = DefaultTimeout.OfRequest.class,
    mixinStandardHelpOptions = true,
    description =
        "Read the read-only topics on both clusters and compare their records. Fails if they differ"
            + " or cannot be compared.")
final class MirrorVerifyCommand implements Callable<Integer> {
  private static final long RETRY_MS = 2_000;
  private static final long PROGRESS_MS = 3_000;
  private static final int MAX_FAILED_ROWS = 20;

  @Mixin MirrorTarget target = new MirrorTarget();
  @Mixin TopicPatterns topics = new TopicPatterns();

  private final TerminalOutput output = TerminalOutput.standard();

  @Override
  public Integer call() throws Exception {
    AdminCalls admin = AdminCalls.to(target.cluster);
    List<MirrorReport.Topic> selected =
        TopicPatterns.readOnly(topics.select(admin.describe(target.name)));
    if (selected.isEmpty()) {
      throw new CommandException(
          "no read-only topic to compare; %s shows the mirror's topics"
              .formatted(target.command("status")));
    }
    List<TopicPartition> partitions = new ArrayList<>();
    for (MirrorReport.Topic topic : selected) {
      topic
          .partitions()
          .forEach(it -> partitions.add(new TopicPartition(topic.name(), it.index())));
    }
    List<Verifier.Result> results =
        new Verifier(admin, target.name, RETRY_MS)
            .run(partitions, PROGRESS_MS, target.messages()::line);
    List<Verifier.Result> equal = results.stream().filter(Verifier.Result::isEqual).toList();
    long records = equal.stream().mapToLong(it -> it.outcome().records()).sum();
    long bytes = equal.stream().mapToLong(it -> it.outcome().bytes()).sum();
    if (target.cluster.json()) {
      output.line(
          Json.write(
              object(
                  "name",
                  target.name,
                  "equal",
                  equal.size() == results.size(),
                  "records",
                  records,
                  "bytes",
                  bytes,
                  "partitions",
                  results.stream().map(Verifier.Result::asMap).toList())));
    } else {
      showUnequal(results);
      equal.stream()
          .filter(it -> !it.outcome().detail().isEmpty())
          .forEach(it -> output.line(it.partition() + ": " + it.outcome().detail()));
      output.line(
          "%d of %s equal: %s, %s"
              .formatted(
                  equal.size(),
                  Plural.count(results.size(), "partition"),
                  Plural.count(records, "record"),
                  Bytes.text(bytes)));
    }
    noteIncomplete(selected);
    return equal.size() == results.size() ? 0 : 1;
  }

  private void showUnequal(List<Verifier.Result> results) {
    List<List<Cell>> rows =
        new ArrayList<>(rows(results, Verification.State.DIFFERENT, "different"));
    List<List<Cell>> failed = rows(results, Verification.State.FAILED, "not compared");
    failed.stream().limit(MAX_FAILED_ROWS).forEach(rows::add);
    if (!rows.isEmpty()) {
      output.table(List.of("PARTITION", "RESULT", "DETAIL"), rows);
    }
    if (failed.size() > MAX_FAILED_ROWS) {
      output.line("and %d more that were not compared".formatted(failed.size() - MAX_FAILED_ROWS));
    }
  }

  private static List<List<Cell>> rows(
      List<Verifier.Result> results, Verification.State state, String label) {
    return results.stream()
        .filter(it -> it.outcome().state() == state)
        .map(it ->
            List.of(
                new Cell(it.partition().toString(), Style.NAME),
                new Cell(label, Style.BAD),
                Cell.of(it.outcome().detail())))
        .toList();
  }

  /** Prevents the conclusion that an equal copy is also complete. */
  private void noteIncomplete(List<MirrorReport.Topic> selected) {
    long behind =
        selected.stream()
            .flatMap(topic -> topic.partitions().stream())
            .filter(
                it -> it.progress().flatMap(CopyProgress::lag).filter(lag -> lag == 0).isEmpty())
            .count();
    if (behind > 0) {
      TerminalOutput.standardError()
          .line(
              "note: %s had not caught up, and only copied records are compared; see %s"
                  .formatted(Plural.count(behind, "partition"), target.command("status")));
    }
  }
}
