package io.dure.cli.records;

import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.OptionalDetails;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.Topics;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.config.TopicKeys;
import io.dure.contract.TopicContract;
import io.dure.text.Json;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure schema scan}: applies the brokers' validation to the records that a topic has. */
@Command(
    name = "scan",
    mixinStandardHelpOptions = true,
    exitCodeOnExecutionException = 2,
    description =
        "Check the stored records of a topic against its subjects and its rule. Exits with 1 if some"
            + " are invalid, and with 2 after an error.")
public final class SchemaScanCommand implements Callable<Integer>, RequiredAccess.Known {
  private static final int MAX_REASONS = 20;
  private static final String OTHER_REASONS = "other reasons";
  private static final long PROGRESS_EVERY_NS = Duration.ofSeconds(5).toNanos();

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "TOPIC", description = "Topic to check.")
  String topic = "";

  @Option(
      names = "--rule",
      paramLabel = "EXPRESSION",
      description = "Try this rule instead of the topic's record.rule; an empty one checks none.")
  Optional<String> rule = Optional.empty();

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "Start at this time, such as 1h, yesterday or 2026-01-31T08:00.")
  Optional<String> since = Optional.empty();

  /** The records that are invalid for one reason, and the position of the first. */
  private record Problem(String reason, long records, int partition, long offset) {}

  private final Map<String, Problem> problems = new LinkedHashMap<>();
  private long scanned;
  private long reportedNs = System.nanoTime();

  @Override
  public RequiredAccess requiredAccess() {
    return new RequiredAccess(
        cluster, List.of(RequiredAccess.grant("--read", topic)), List.of(topic));
  }

  @Override
  public Integer call() throws ExecutionException, InterruptedException {
    var read = new ConsumeCommand();
    read.cluster = cluster;
    read.topics = List.of(topic);
    read.range.toEnd = true;
    read.range.since = since;
    read.filters.raw = true;
    TopicContract contract = TopicContracts.of(cluster.connection().registry(), topic, ruleText());
    var _ = read.printWith(record -> check(contract, record));
    long invalid = problems.values().stream().mapToLong(Problem::records).sum();
    print(invalid, read.isComplete());
    return invalid > 0 ? 1 : read.isComplete() ? 0 : 2;
  }

  private String ruleText() throws ExecutionException, InterruptedException {
    try (Admin admin = cluster.connection().admin()) {
      if (new ProduceTopic(admin, topic).state() instanceof ProduceTopic.Missing) {
        throw Topics.missing(admin, List.of(topic));
      }
      if (rule.isPresent()) {
        return rule.get();
      }
      return OptionalDetails.topicSettings(admin, topic)
          .map(TopicKeys.RECORD_RULE::get)
          .orElseThrow(() ->
              new CommandException(
                  "cannot read the settings of %s, so its rule is unknown; add --rule, which may be empty"
                      .formatted(topic)));
    }
  }

  private boolean check(TopicContract contract, ConsumedRecord record) {
    ConsumerRecord<byte[], byte[]> raw = record.raw();
    TopicContracts.check(
            contract,
            new TopicContract.Candidate(
                raw.partition(),
                raw.timestamp(),
                raw.key(),
                raw.value(),
                record.content().headers()))
        .map(it ->
            problems.size() < MAX_REASONS || problems.containsKey(it.reason())
                ? it.reason()
                : OTHER_REASONS)
        .ifPresent(reason ->
            problems.merge(
                reason,
                new Problem(reason, 1, raw.partition(), raw.offset()),
                (first, _) ->
                    new Problem(reason, first.records() + 1, first.partition(), first.offset())));
    if (++scanned % 1_024 == 0 && System.nanoTime() - reportedNs > PROGRESS_EVERY_NS) {
      reportedNs = System.nanoTime();
      TerminalOutput.standardError().line(Plural.count(scanned, "record") + " checked so far");
    }
    return true;
  }

  private void print(long invalid, boolean isComplete) {
    List<Problem> all = List.copyOf(problems.values());
    TerminalOutput out = TerminalOutput.standard();
    if (cluster.json()) {
      cluster
          .format()
          .print(
              Json.object(
                  "topic", topic,
                  "records", scanned,
                  "invalid", invalid,
                  "complete", isComplete,
                  "problems", all),
              "");
      return;
    }
    out.line(
        "%d of %s would be rejected%s"
            .formatted(
                invalid,
                Plural.count(scanned, "record"),
                isComplete ? "" : "; others were not read"));
    if (invalid > 0) {
      out.table(
          List.of("RECORDS", "FIRST PARTITION", "FIRST OFFSET", "REASON"),
          all.stream()
              .map(it ->
                  Stream.of(it.records(), it.partition(), it.offset(), it.reason())
                      .map(Cell::of)
                      .toList())
              .toList());
    }
  }
}
