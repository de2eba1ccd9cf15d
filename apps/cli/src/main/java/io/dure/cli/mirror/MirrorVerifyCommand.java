package io.dure.cli.mirror;

import io.dure.cli.client.DefaultTimeout;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.CopyProgress;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.Verification;
import io.dure.text.Bytes;
import io.dure.text.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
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
            + " or cannot be compared, or if a selected topic has no copy. A difference stops its partition.")
final class MirrorVerifyCommand implements Callable<Integer> {
  private static final long RETRY_MS = 2_000;
  private static final long PROGRESS_MS = 3_000;
  private static final int MAX_FAILED_ROWS = 20;
  @Mixin MirrorTarget target = new MirrorTarget();
  @Mixin TopicPatterns topics = new TopicPatterns();

  private final TerminalOutput output = TerminalOutput.standard();

  private record Result(
      String name,
      boolean equal,
      long records,
      long bytes,
      List<Map<String, Object>> partitions,
      List<String> notCopied) {}

  @Override
  public Integer call() throws Exception {
    AdminCalls admin = AdminCalls.to(target.cluster);
    // A copy that is created after the listing is reported, and one created before is compared.
    List<String> notCopied =
        topics.isAll() ? notCopied(admin, admin.describe(target.name)) : List.of();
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

    boolean isEqual = equal.size() == results.size() && notCopied.isEmpty();
    if (target.cluster.json()) {
      var compared = results.stream().map(Verifier.Result::asMap).toList();
      output.line(
          Json.write(new Result(target.name, isEqual, records, bytes, compared, notCopied)));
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
      notCopied.forEach(it -> output.line("not compared: " + it));
    }
    noteIncomplete(selected);
    return isEqual ? 0 : 1;
  }

  /** Returns why selected topics or partitions have no copy, or why that is unknown. */
  static List<String> notCopied(AdminCalls admin, MirrorReport mirror)
      throws ExecutionException, InterruptedException {
    if (mirror.paused() || mirror.switchPhase().filter(it -> !it.isCopying()).isPresent()) {
      return List.of(
          "It is unknown whether every selected topic has a copy, because the mirror is paused or is switching. To compare only the existing copies, add: --topics '.*'");
    }
    return admin.call(new MirrorAdminRequest.ListMissingCopies(mirror.name())).reasons();
  }

  private void showUnequal(List<Verifier.Result> results) {
    List<List<Cell>> rows =
        new ArrayList<>(rows(results, Verification.State.DIFFERENT, "different"));
    List<List<Cell>> failed = rows(results, Verification.State.FAILED, "not compared");
    failed.stream().limit(MAX_FAILED_ROWS).forEach(rows::add);
    if (!rows.isEmpty()) {
      output.table(List.of("PARTITION", "RESULT", "DETAIL"), rows);
    }
    if (!failed.isEmpty()) {
      output.line(
          "%s not compared; for the state of the source, see %s"
              .formatted(Plural.count(failed.size(), "partition"), target.command("status")));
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
