package io.dure.cli.records;

import static io.dure.base.Json.object;
import static io.dure.base.ProgramName.DURE;

import io.dure.base.Json;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.ClusterView;
import io.dure.cli.client.RequiredAccess;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.CommandWords;
import io.dure.cli.terminal.MissingName;
import io.dure.cli.terminal.Plural;
import io.dure.cli.terminal.StandardStreams;
import io.dure.cli.terminal.TerminalOutput;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dure group reset}: resets the offsets of a group that has no active members. */
@Command(
    name = "reset",
    mixinStandardHelpOptions = true,
    description = "Reset a group's offsets. The group must have no active members.")
final class GroupResetCommand implements Callable<Integer>, RequiredAccess.Known {
  /** The new position, parsed from the option's value. */
  private sealed interface Target {
    record Earliest() implements Target {}

    record Latest() implements Target {}

    record Exactly(long offset) implements Target {}

    /**
     * The first record at or after the timestamp, or the log end offset if there is no such record.
     */
    record Since(long timestampMs) implements Target {}

    static Target of(String text) {
      if (text.equals("earliest")) {
        return new Earliest();
      }
      if (text.equals("latest")) {
        return new Latest();
      }
      if (text.matches("\\d{1,18}")) {
        return new Exactly(Long.parseLong(text));
      }
      try {
        return new Since(Instant.parse(text).toEpochMilli());
      } catch (DateTimeParseException neither) {
        throw new CommandException(
            "--to expects earliest, latest, an offset, or a timestamp such as"
                + " 2026-01-31T08:00:00Z, but got "
                + text);
      }
    }
  }

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "GROUP", description = "Consumer group ID.")
  String group = "";

  @Option(
      names = "--topic",
      paramLabel = "NAME",
      required = true,
      description = "Topic whose offsets to reset.")
  String topic = "";

  @Option(
      names = "--partition",
      paramLabel = "N",
      split = ",",
      description = "Comma-separated partitions to reset (default: all).")
  List<Integer> partitions = List.of();

  @Option(
      names = "--to",
      paramLabel = "POSITION",
      required = true,
      description =
          "New position: earliest, latest, an offset, or a timestamp (2026-01-31T08:00:00Z).")
  String to = "";

  @Option(names = "--dry-run", description = "Show the new offsets without committing them.")
  boolean dryRun;

  @Option(names = "--create", description = "Create the group if it does not exist.")
  boolean create;

  @Override
  public RequiredAccess requiredAccess() {
    return new RequiredAccess(
        cluster,
        List.of(
            RequiredAccess.grant("--read", topic) + " " + RequiredAccess.grant("--group", group)));
  }

  @Override
  public Integer call() throws Exception {
    Target target = Target.of(to);
    try (Admin admin = cluster.majorityAdmin()) {
      Optional<ConsumerGroupDescription> existing = describe(admin);
      List<OffsetReset> resets = resets(admin, target);
      int members = existing.map(found -> found.members().size()).orElse(0);
      if (existing.isEmpty() && !create) {
        confirmCreation(admin);
      }
      if (!dryRun) {
        commit(admin, resets);
      } else if (members > 0) {
        TerminalOutput.standardError()
            .line("warning: the reset would be rejected: " + activeMembers());
      }
      show(resets, members);
      return 0;
    }
  }

  private Optional<ConsumerGroupDescription> describe(Admin admin)
      throws ExecutionException, InterruptedException {
    try {
      return Optional.ofNullable(
          admin.describeConsumerGroups(List.of(group)).all().get().get(group));
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof GroupIdNotFoundException) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  private void confirmCreation(Admin admin)
      throws ExecutionException, InterruptedException, IOException {
    MissingName missing = MissingName.among("group", group, GroupView.names(admin));
    if (!dryRun && StandardStreams.isInteractive()) {
      missing.confirm();
    } else {
      missing.warn("The reset creates " + group + ". Add --create if that is intended.");
    }
  }

  private String activeMembers() {
    return "group %s has active members; stop its consumers first (%s group describe %s shows them)"
        .formatted(group, DURE, CommandWords.last(group));
  }

  private List<OffsetReset> resets(Admin admin, Target target)
      throws ExecutionException, InterruptedException {
    List<TopicPartition> chosen = chosen(admin);
    Map<TopicPartition, OffsetAndMetadata> committed =
        admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
    Map<TopicPartition, Long> earliest = offsets(admin, chosen, OffsetSpec.earliest());
    Map<TopicPartition, Long> since =
        target instanceof Target.Since(long ms)
            ? offsets(admin, chosen, OffsetSpec.forTimestamp(ms))
            : Map.of();
    // Read last, so that an offset found by timestamp never exceeds the end offset.
    Map<TopicPartition, Long> latest = offsets(admin, chosen, OffsetSpec.latest());
    var resets = new ArrayList<OffsetReset>();
    for (TopicPartition p : chosen) {
      long first = earliest.getOrDefault(p, 0L);
      long end = latest.getOrDefault(p, first);
      long sinceThen = since.getOrDefault(p, -1L);
      resets.add(
          new OffsetReset(
              p,
              first,
              end,
              Optional.ofNullable(committed.get(p)).map(OffsetAndMetadata::offset),
              switch (target) {
                case Target.Earliest() -> first;
                case Target.Latest() -> end;
                case Target.Exactly(long offset) -> offset;
                case Target.Since(long _) -> sinceThen < 0 ? end : sinceThen;
              }));
    }
    return resets;
  }

  private List<TopicPartition> chosen(Admin admin) throws ExecutionException, InterruptedException {
    int count;
    try {
      count = ClusterView.partitions(admin, List.of(topic)).size();
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof UnknownTopicOrPartitionException) {
        throw new CommandException(
            "no such topic: " + topic + "; " + DURE + " topic list shows all topics");
      }
      throw failure;
    }
    var chosen = new ArrayList<TopicPartition>();
    for (int i = 0; i < count; i++) {
      if (partitions.isEmpty() || partitions.contains(i)) {
        chosen.add(new TopicPartition(topic, i));
      }
    }
    if (!partitions.isEmpty() && chosen.size() < Set.copyOf(partitions).size()) {
      throw new CommandException(
          "topic %s has no %s; it has %s"
              .formatted(
                  topic,
                  Plural.list(
                      "partition",
                      partitions.stream().filter(p -> p < 0 || p >= count).distinct().toList()),
                  count == 1 ? "only partition 0" : "partitions 0 to " + (count - 1)));
    }
    return chosen;
  }

  private static Map<TopicPartition, Long> offsets(
      Admin admin, List<TopicPartition> partitions, OffsetSpec spec)
      throws ExecutionException, InterruptedException {
    var found =
        admin
            .listOffsets(partitions.stream().collect(Collectors.toMap(p -> p, _ -> spec)))
            .all()
            .get();
    var offsets = new HashMap<TopicPartition, Long>();
    found.forEach((partition, info) -> offsets.put(partition, info.offset()));
    return offsets;
  }

  private void commit(Admin admin, List<OffsetReset> resets)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    resets.forEach(reset -> offsets.put(reset.partition(), new OffsetAndMetadata(reset.offset())));
    try {
      admin.alterConsumerGroupOffsets(group, offsets).all().get();
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof UnknownMemberIdException
          || failure.getCause() instanceof GroupNotEmptyException) {
        throw new CommandException("offsets were not reset: " + activeMembers());
      }
      throw failure;
    }
  }

  private void show(List<OffsetReset> resets, int members) {
    TerminalOutput terminalOutput = TerminalOutput.standard();
    if (cluster.json()) {
      List<Map<String, Object>> maps = resets.stream().map(OffsetReset::asMap).toList();
      terminalOutput.line(
          Json.write(
              object("group", group, "dryRun", dryRun, "partitions", maps, "members", members)));
      return;
    }
    terminalOutput.line(
        dryRun
            ? "would reset the offsets of " + group + " (dry run)"
            : "reset the offsets of " + group);
    terminalOutput.table(OffsetReset.COLUMNS, resets.stream().map(OffsetReset::asRow).toList());
  }
}
