package io.dure.cli.topic;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.Position;
import io.dure.admin.Position.Resolved;
import io.dure.admin.RecordLoss;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Consequences;
import io.dure.cli.client.FailureText;
import io.dure.cli.client.Positions;
import io.dure.cli.client.Previews;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.Topics;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.CommandWords;
import io.dure.cli.terminal.Confirmation;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.SettingWarnings;
import io.dure.cli.terminal.StandardStreams;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.MirrorAdminRequest.DescribeMirrors;
import io.dure.rpc.ProposedChange;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DeletedRecords;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure topic truncate}: deletes the records before a position. */
@Command(
    name = "truncate",
    mixinStandardHelpOptions = true,
    description = "Delete all records of a topic, or those before an offset or a time.")
final class TruncateCommand implements Callable<Integer>, RequiredAccess.Known {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", description = "Topic name.")
  String name = "";

  @Option(
      names = "--partition",
      paramLabel = "N",
      split = ",",
      description = "Comma-separated partitions to truncate (default: all).")
  List<Integer> partitions = List.of();

  @Option(
      names = "--to",
      paramLabel = "POSITION",
      description =
          "First offset or time to keep, such as 1500, -7d or 2026-01-31 (default: keep nothing).")
  String to = "latest";

  @Option(names = "--yes", description = "Confirm the deletion, which cannot be undone.")
  boolean yes;

  @Option(names = "--dry-run", description = "Show what would be deleted.")
  boolean dryRun;

  /** The reason for a policy violation, which is the same for all partitions. */
  private Optional<String> policy = Optional.empty();

  @Override
  public RequiredAccess requiredAccess() {
    return RequiredAccess.to(cluster, AclOperation.DELETE, ResourceType.TOPIC, List.of(name));
  }

  @Override
  public Integer call() throws Exception {
    Position position = Positions.parse(to);
    try (Admin admin = cluster.connection().majorityAdmin()) {
      List<Resolved<TopicPartition>> plan =
          Positions.resolve(
              admin, position, Topics.partitions(Topics.describe(admin, name), partitions));
      for (Resolved<TopicPartition> each : plan) {
        if (each.offset() > each.end()) {
          Positions.requireInRange(each);
        }
      }
      Map<Integer, Long> offsets =
          plan.stream()
              .collect(Collectors.toMap(it -> it.partition().partition(), Resolved::offset));
      var change = new ProposedChange.TruncateTopic(name, offsets);
      SettingWarnings.print(Consequences.warnings(Previews.of(cluster, List.of(change)), dryRun));
      if (dryRun || !yes) {
        show(plan, false);
        if (dryRun) {
          return 0;
        }
        if (!StandardStreams.isInteractive() || cluster.json()) {
          throw new CommandException(
              "no records were deleted; add --yes to confirm. The deletion cannot be undone.");
        }
        Confirmation.require(
            "Delete %s permanently?"
                .formatted(Plural.count(RecordLoss.ofTruncation(plan).deleted(), "record")));
      }
      delete(admin, plan);
      return 0;
    }
  }

  private void delete(Admin admin, List<Resolved<TopicPartition>> plan)
      throws InterruptedException {
    Map<TopicPartition, RecordsToDelete> wanted = new HashMap<>();
    plan.stream()
        .filter(each -> each.preceding() > 0)
        .forEach(each -> wanted.put(each.partition(), RecordsToDelete.beforeOffset(each.offset())));
    Map<TopicPartition, KafkaFuture<DeletedRecords>> results =
        admin.deleteRecords(wanted).lowWatermarks();
    var done = new ArrayList<Resolved<TopicPartition>>();
    Map<String, List<Integer>> failed = new LinkedHashMap<>();
    for (Resolved<TopicPartition> each : plan) {
      try {
        KafkaFuture<DeletedRecords> result = results.get(each.partition());
        if (result != null) {
          result.get();
        }
        done.add(each);
      } catch (ExecutionException failure) {
        failed
            .computeIfAbsent(reason(failure), _ -> new ArrayList<>())
            .add(each.partition().partition());
      }
    }
    if (failed.isEmpty() || done.stream().anyMatch(each -> each.preceding() > 0)) {
      show(done, true);
    }
    if (!failed.isEmpty()) {
      throw new CommandException(
          failed.entrySet().stream()
              .map(each ->
                  "failed to truncate %s: %s"
                      .formatted(Plural.list("partition", each.getValue()), each.getKey()))
              .collect(Collectors.joining(System.lineSeparator())));
    }
  }

  private String reason(ExecutionException failure) {
    if (failure.getCause() instanceof InvalidTopicException) {
      return "the topic is internal or belongs to the schema registry";
    }
    if (!(failure.getCause() instanceof PolicyViolationException)) {
      return FailureText.of(failure, this::requiredAccess);
    }
    policy = policy.or(() -> Optional.of(findPolicy()));
    return policy.orElseThrow();
  }

  /** Finds the reason for a policy violation, because the response has only an error code. */
  private String findPolicy() {
    String settings =
        "the topic's settings do not allow it; cleanup.policy must include delete (see %s config describe topic %s)"
            .formatted(DURE, CommandWords.last(name));
    try {
      var mirrors = cluster.connection().dureAdmin().call(new DescribeMirrors(Optional.empty()));
      return Optional.ofNullable(mirrors.mirrorsByCopy().get(name))
          .map(mirror ->
              "the topic is read-only, because mirror %s copies it; truncate it on the source, or promote it first"
                  .formatted(mirror))
          .orElse(settings);
    } catch (AuthorizationException e) {
      return "the topic is read-only because a mirror copies it, or " + settings;
    } catch (KafkaException | ExecutionException withoutMirrors) {
      return settings;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandException("interrupted");
    }
  }

  private void show(List<Resolved<TopicPartition>> plan, boolean isDone) {
    long total = RecordLoss.ofTruncation(plan).deleted();
    var maps = new ArrayList<Map<String, Object>>();
    var rows = new ArrayList<List<Cell>>();
    for (Resolved<TopicPartition> each : plan) {
      long start = each.start() + each.preceding();
      maps.add(
          object(
              "partition", each.partition().partition(),
              "previous", each.start(),
              "start", start,
              "end", each.end(),
              "deleted", each.preceding()));
      rows.add(
          List.of(
              new Cell(each.partition().toString(), Style.NAME),
              Cell.of(start),
              Cell.of(each.start()),
              new Cell(
                  String.valueOf(each.preceding()),
                  each.preceding() > 0 ? Style.WARN : Style.PLAIN),
              Cell.of(each.end() - start)));
    }
    TerminalOutput output = TerminalOutput.standard();
    if (cluster.json()) {
      output.line(
          Json.write(
              object("name", name, "dryRun", !isDone, "deleted", total, "partitions", maps)));
      return;
    }
    output.line(
        "%s %s from %s"
            .formatted(isDone ? "deleted" : "would delete", Plural.count(total, "record"), name));
    output.table(List.of("PARTITION", "START", "PREVIOUS", "DELETED", "REMAINING"), rows);
  }
}
