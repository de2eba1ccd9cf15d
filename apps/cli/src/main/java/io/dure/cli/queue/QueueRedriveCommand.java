package io.dure.cli.queue;

import static io.dure.text.Json.object;
import static io.dure.text.ProgramName.DURE;

import io.dure.admin.DeadLetter.Source;
import io.dure.admin.MostRecent;
import io.dure.admin.Position;
import io.dure.admin.QueueTotals;
import io.dure.admin.RecordStates;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Positions;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.client.ShareGroups;
import io.dure.cli.client.Topics;
import io.dure.cli.queue.Redrive.Row;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.DeadRecords.State;
import io.dure.rpc.QueueReport;
import io.dure.text.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * {@code dure queue redrive}: delivers dead records to their share group again.
 *
 * <p>The brokers know which records are dead, except for the oldest. So that {@code --all} does not
 * repeat those, or report deleted records again, it commits its position in the dead-letter topic
 * as the offsets of a consumer group.
 */
@Command(
    name = "redrive",
    mixinStandardHelpOptions = true,
    description = "Deliver dead records to a queue again. Other groups are not affected.")
final class QueueRedriveCommand implements Callable<Integer>, RequiredAccess.Known {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "GROUP", description = QueueCommand.GROUP)
  String group = "";

  @Option(names = "--topic", paramLabel = "NAME", description = "Topic of a single record.")
  Optional<String> topic = Optional.empty();

  @Option(names = "--partition", paramLabel = "N", description = "Partition of a single record.")
  Optional<Integer> partition = Optional.empty();

  @Option(names = "--offset", paramLabel = "N", description = "Offset of a single record.")
  Optional<Long> offset = Optional.empty();

  @Option(names = "--all", description = "Redrive all dead records.")
  boolean all;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "Redrive the dead letters written since this time, such as 1h or 2026-01-31.")
  Optional<String> since = Optional.empty();

  @Option(names = "--last", paramLabel = "N", description = "Redrive the last N dead letters.")
  Optional<Integer> last = Optional.empty();

  @Option(
      names = "--again",
      description = "Include records of unknown state that an earlier --all redrove.")
  boolean again;

  @Option(names = "--yes", description = "Confirm --all, --since or --last.")
  boolean yes;

  @Option(names = "--dry-run", description = "Show what would be redriven.")
  boolean dryRun;

  private final Redrive redrive = new Redrive();
  private Optional<String> deadLetterTopic = Optional.empty();

  /** The number of dead letters that were skipped because of an earlier redrive. */
  private long earlier;

  private String progressGroup() {
    return group + ".redrive";
  }

  @Override
  public RequiredAccess requiredAccess() {
    var grants = new ArrayList<String>();
    grants.add(RequiredAccess.grant("read group", group));
    if (offset.isEmpty()) {
      grants.add(RequiredAccess.grant("read group", progressGroup()));
    }
    Stream.of(
            topic.stream(),
            deadLetterTopic.stream(),
            redrive.partitions().stream().map(TopicPartition::topic))
        .flatMap(names -> names)
        .distinct()
        .forEach(name -> grants.add(RequiredAccess.grant("read topic", name)));
    return new RequiredAccess(cluster, grants);
  }

  @Override
  public Integer call() throws Exception {
    checkOptions();
    long sinceMs = DeadLetters.sinceMs(since);
    boolean runs = !dryRun && (yes || offset.isPresent());
    try (Admin admin = cluster.connection().majorityAdmin()) {
      Map<TopicPartition, OffsetAndMetadata> progress = new HashMap<>();
      var states = new RecordStates(group, cluster.connection().dureAdmin()::call);
      ShareGroups.describe(admin, group);
      if (offset.isPresent()) {
        selectOne(admin, states);
      } else if (!all || selectDead(states, runs).deadLetterTopic().isPresent()) {
        select(admin, states, sinceMs)
            .forEach((at, end) -> progress.put(at, new OffsetAndMetadata(end)));
      }
      redrive.keepWithin(
          Positions.resolve(admin, new Position.Earliest(), existingPartitions(admin)));
      try {
        if (runs) {
          redrive.run(this::send);
        }
      } finally {
        show(runs);
      }
      if (runs && !progress.isEmpty() && all && !redrive.partitions().isEmpty()) {
        admin.alterConsumerGroupOffsets(progressGroup(), progress).all().get();
      }
    }
    if (!runs && !dryRun && redrive.available() > 0) {
      throw new CommandException("no records were redriven; add --yes to confirm");
    }
    String resend =
        "; to resend the copy in a dead letter, use %s consume -o json and %s produce --input json"
            .formatted(DURE, DURE);
    List<String> refusals =
        Stream.of(
                refusal(Row::deleted, "of deletion from the log" + resend),
                refusal(
                    Row::replaced,
                    "the topic was deleted and created again, or was copied without them" + resend),
                refusal(Row::unread, "the queue does not read the partition"),
                refusal(Row::completed, "of an earlier completion; only dead records are redriven"))
            .flatMap(Optional::stream)
            .toList();
    if (runs && !refusals.isEmpty()) {
      throw new CommandException(String.join("; ", refusals));
    }
    return 0;
  }

  private Optional<String> refusal(ToLongFunction<Row> count, String reason) {
    return Optional.of(redrive.sum(count))
        .filter(it -> it > 0)
        .map(it -> Plural.count(it, "record") + " not redriven because " + reason);
  }

  private void checkOptions() {
    long single = Stream.of(topic, partition, offset).filter(Optional::isPresent).count();
    long bulk = Stream.of(all, since.isPresent(), last.isPresent()).filter(it -> it).count();
    if (single == 0 ? bulk != 1 : (single != 3 || bulk != 0 || again)) {
      throw new ParameterException(
          Objects.requireNonNull(cluster.command).commandLine(),
          "Select one record with --topic, --partition and --offset, or dead letters with one of"
              + " --all, --since and --last");
    }
    if (last.filter(count -> count < 1 || count > Redrive.MAX_RECORDS).isPresent()) {
      throw new CommandException("--last must be between 1 and " + Redrive.MAX_RECORDS);
    }
  }

  private void selectOne(Admin admin, RecordStates states)
      throws ExecutionException, InterruptedException {
    List<TopicPartition> one =
        Topics.partitions(
            Topics.describe(admin, topic.orElseThrow()), List.of(partition.orElseThrow()));
    Position.Resolved<TopicPartition> log =
        Positions.resolve(admin, new Position.Latest(), one).getFirst();
    long wanted = offset.orElseThrow();
    if (wanted < 0 || wanted >= log.end()) {
      throw new CommandException(
          "%s has no record at offset %d; it ends before offset %d"
              .formatted(log.partition(), wanted, log.end()));
    }
    var source = new Source(log.partition(), Optional.empty(), wanted);
    states.find(source, redrive::add);
    states.flush();
  }

  /**
   * Selects the known dead records, including those without a dead letter. A run also sends those
   * that compaction has removed, so that the queue no longer counts them.
   */
  private QueueReport selectDead(RecordStates states, boolean runs)
      throws ExecutionException, InterruptedException {
    QueueReport report =
        cluster.connection().dureAdmin().call(new AdminRequest.DescribeQueue(group));
    for (QueueReport.Partition each : report.partitions()) {
      var at = new TopicPartition(each.topic(), each.index());
      if (QueueTotals.of(each).dead() > 0) {
        for (long dead : states.listDead(at, Redrive.MAX_RECORDS)) {
          var source = new Source(at, Optional.empty(), dead);
          if (runs) {
            redrive.add(source, State.DEAD);
          } else {
            states.find(source, redrive::add);
          }
        }
      }
    }
    states.flush();
    return report;
  }

  /** Selects dead letters, and returns the offsets up to which their topic was read. */
  private Map<TopicPartition, Long> select(Admin admin, RecordStates states, long sinceMs)
      throws ExecutionException, InterruptedException {
    String name = DeadLetters.topicOf(cluster, admin, group);
    deadLetterTopic = Optional.of(name);
    Map<TopicPartition, OffsetAndMetadata> done =
        admin.listConsumerGroupOffsets(progressGroup()).partitionsToOffsetAndMetadata().get();
    var recent = new MostRecent<Map.Entry<Source, State>>(last.orElse(0));
    try (var letters = new DeadLetters(cluster, admin, group, name, sinceMs)) {
      letters.forEach((letter, record) -> {
        OffsetAndMetadata end = done.get(new TopicPartition(name, record.partition()));
        boolean isCovered = !again && end != null && record.offset() < end.offset();
        long timeMs = record.timestamp();
        states.find(
            letter.source(),
            (source, state) -> {
              if (state == State.COMPLETED
                  || (isCovered && state != State.DEAD)
                  || (last.isPresent() && state == State.PENDING)) {
                earlier++;
              } else if (last.isPresent()) {
                recent.add(timeMs, source, Map.entry(source, state));
              } else {
                redrive.add(source, state);
              }
            });
      });
      states.flush();
      recent.values().forEach(it -> redrive.add(it.getKey(), it.getValue()));
      return letters.ends();
    }
  }

  /** Returns the selected partitions that exist. Fails if the user may not describe a topic. */
  private List<TopicPartition> existingPartitions(Admin admin)
      throws ExecutionException, InterruptedException {
    List<TopicPartition> selected = redrive.partitions();
    List<String> names = selected.stream().map(TopicPartition::topic).distinct().toList();
    Map<String, Integer> counts = new HashMap<>();
    for (var each : admin.describeTopics(names).topicNameValues().entrySet()) {
      try {
        counts.put(each.getKey(), each.getValue().get().partitions().size());
      } catch (ExecutionException failure) {
        if (!(failure.getCause() instanceof UnknownTopicOrPartitionException
            || failure.getCause() instanceof InvalidTopicException)) {
          throw failure;
        }
      }
    }
    return selected.stream()
        .filter(it -> it.partition() < counts.getOrDefault(it.topic(), 0))
        .toList();
  }

  private AdminRequest.RedriveRecords.Response send(
      TopicPartition at, Optional<String> topicId, List<Long> offsets)
      throws ExecutionException, InterruptedException {
    return cluster
        .connection()
        .dureAdmin()
        .call(new AdminRequest.RedriveRecords(group, at.topic(), at.partition(), offsets, topicId));
  }

  private void show(boolean ran) {
    TerminalOutput output = TerminalOutput.standard();
    if (cluster.json()) {
      output.line(
          Json.write(
              object(
                  "group",
                  group,
                  "dryRun",
                  !ran,
                  "records",
                  redrive.sum(Row::records),
                  "redriven",
                  redrive.sum(Row::redriven),
                  "pending",
                  redrive.sum(Row::pending),
                  "deleted",
                  redrive.sum(Row::deleted),
                  "redrivenEarlier",
                  earlier,
                  "partitions",
                  redrive.rows())));
      return;
    }
    output.line(
        ran
            ? "redrove %s to %s"
                .formatted(Plural.count(redrive.sum(Row::redriven), "record"), group)
            : "would redrive %s to %s"
                .formatted(Plural.count(redrive.available(), "record"), group));
    redrive.printTable(output);
    if (earlier > 0) {
      output.line(
          "skipped %s that an earlier redrive has covered"
              .formatted(Plural.count(earlier, "dead letter")));
    }
  }
}
