package io.dure.acceptance.tools;

import static io.dure.acceptance.tools.Tool.CONFIGS;
import static io.dure.acceptance.tools.Tool.CONSOLE_PRODUCER;
import static io.dure.acceptance.tools.Tool.GROUPS;
import static io.dure.acceptance.tools.Tool.STREAMS_GROUPS;
import static io.dure.acceptance.tools.Tool.TOPICS;

import io.dure.acceptance.Await;
import io.dure.acceptance.Clients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;

/** Tool checks for streams groups: members, tasks, lag, offset resets and deletion. */
final class StreamsToolChecks {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final String GROUP = "counter";
  private static final String DESCRIBE = "--describe --group counter ";
  private static final String RESET = "--reset-offsets --group counter --input-topic visits ";
  private static final String DELETE_OFFSETS = "--delete-offsets --group counter ";

  private final ToolRunner runner;

  StreamsToolChecks(ToolRunner runner) {
    this.runner = runner;
  }

  void all() throws Exception {
    configured();
    try (Admin admin = Clients.admin(runner.brokers().bootstrap());
        KafkaStreams one = instance("one");
        KafkaStreams two = instance("two")) {
      one.start();
      two.start();
      Await.until("both instances have tasks", TIMEOUT, () -> isBalanced(describe(admin)));
      Await.until("all records are committed", TIMEOUT, () -> committed(admin) == 6);
      listed();
      described();
      rejectedWhileActive();
      for (KafkaStreams instance : List.of(one, two)) {
        instance.close(
            CloseOptions.groupMembershipOperation(
                CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
      }
      Await.until("the group is empty", TIMEOUT, () -> describe(admin).members().isEmpty());
    }
    reset();
    deleted();
  }

  private void configured() throws Exception {
    String group = "--entity-type groups --entity-name counter ";
    runner.run(TOPICS, "--create --topic visits --partitions 1").succeedsWith("Created");
    runner.run(CONSOLE_PRODUCER, "--topic visits", "a\nb\na\n").succeedsWith();
    runner
        .run(CONFIGS, group + "--alter --add-config streams.num.standby.replicas=1")
        .succeedsWith("Completed");
    runner.run(CONFIGS, group + "--describe").succeedsWith("streams.num.standby.replicas=1");
  }

  /** Creates an instance with two tasks: 0_0 repartitions the values, and 1_0 counts them. */
  private KafkaStreams instance(String name) {
    var builder = new StreamsBuilder();
    var strings = Serdes.String();
    builder.stream("visits", Consumed.with(strings, strings))
        .groupBy((_, page) -> page, Grouped.with("pages", strings, strings))
        .count(Materialized.as("counts"));
    var settings = new Properties();
    settings.putAll(
        Map.of(
            "bootstrap.servers",
            runner.brokers().bootstrap(),
            "application.id",
            GROUP,
            "client.id",
            name,
            "group.protocol",
            "streams",
            "commit.interval.ms",
            100,
            "state.dir",
            runner.context().directory().resolve("state-" + name).toString()));
    return new KafkaStreams(builder.build(), settings);
  }

  private static StreamsGroupDescription describe(Admin admin) throws Exception {
    return admin.describeStreamsGroups(List.of(GROUP)).all().get().get(GROUP);
  }

  private static boolean isBalanced(StreamsGroupDescription group) {
    return group.groupState() == GroupState.STABLE
        && group.members().stream().filter(it -> !it.assignment().activeTasks().isEmpty()).count()
            == 2;
  }

  /** Returns the sum of the offsets of the source topic and the repartition topic. */
  private static long committed(Admin admin) throws Exception {
    return admin
        .listConsumerGroupOffsets(GROUP)
        .partitionsToOffsetAndMetadata()
        .get()
        .values()
        .stream()
        .mapToLong(OffsetAndMetadata::offset)
        .sum();
  }

  private void listed() throws Exception {
    runner.run(STREAMS_GROUPS, "--list").succeedsWith("^counter$").doesNotPrint("verified");
    runner.run(STREAMS_GROUPS, "--list --state").succeedsWith("counter\\s+Stable");
    runner.run(STREAMS_GROUPS, "--list --state Empty").succeedsWith().doesNotPrint("counter");
    runner.run(GROUPS, "--list --streams").succeedsWith("counter\\s+Streams\\s+streams");
  }

  private void described() throws Exception {
    runner
        .run(STREAMS_GROUPS, DESCRIBE + "--state")
        .succeedsWith("counter\\s+127\\.0\\.0\\.1:\\d+ +\\(\\d\\)\\s+Stable\\s+2");
    runner
        .run(STREAMS_GROUPS, DESCRIBE + "--state --verbose")
        .succeedsWith("TARGET-ASSIGNMENT-EPOCH", "Stable\\s+(\\d+)\\s+\\1\\s+2");
    runner
        .run(STREAMS_GROUPS, DESCRIBE + "--members")
        .succeedsWith(
            "one-StreamThread-1",
            "two-StreamThread-1",
            "ACTIVE: 0:\\[0\\];\\s*STANDBY: 1:\\[0\\]",
            "ACTIVE: 1:\\[0\\]");
    runner
        .run(STREAMS_GROUPS, DESCRIBE + "--members --verbose")
        .succeedsWith("MEMBER-EPOCH", "TARGET-ACTIVE: 1:\\[0\\]", "TARGET-STANDBY: 1:\\[0\\]");
    runner
        .run(STREAMS_GROUPS, DESCRIBE + "--offsets")
        .succeedsWith("counter\\s+visits\\s+0\\s+0\\b", "counter-pages-repartition\\s+0\\s+0\\b");
    runner
        .run(STREAMS_GROUPS, DESCRIBE + "--offsets --verbose")
        .succeedsWith("counter\\s+visits\\s+0\\s+3\\s+\\S+\\s+3\\s+0\\b");
    runner.run(STREAMS_GROUPS, "--describe --group absent").failsWith("absent");
  }

  private void rejectedWhileActive() throws Exception {
    runner
        .run(STREAMS_GROUPS, RESET + "--to-earliest --execute")
        .succeedsWith("can only be reset if the group 'counter' is inactive");
    runner.run(STREAMS_GROUPS, DELETE_OFFSETS + "--input-topic visits").succeedsWith("subscribed");
    runner.run(STREAMS_GROUPS, "--delete --group counter").succeedsWith("not EMPTY");
    hasOffset(3);
  }

  private void reset() throws Exception {
    runner.run(STREAMS_GROUPS, "--list --state").succeedsWith("counter\\s+Empty");
    runner.run(STREAMS_GROUPS, RESET + "--to-earliest --dry-run").succeedsWith("visits\\s+0\\s+0");
    hasOffset(3);
    runner.run(STREAMS_GROUPS, RESET + "--to-earliest --execute").succeedsWith("visits\\s+0\\s+0");
    hasOffset(0);
    runner.run(STREAMS_GROUPS, RESET + "--shift-by 2 --execute").succeedsWith("visits\\s+0\\s+2");
    hasOffset(2);
    runner
        .run(
            STREAMS_GROUPS,
            RESET + "--to-latest --execute --delete-internal-topic counter-pages-repartition")
        .succeedsWith("visits\\s+0\\s+3");
    runner
        .run(TOPICS, "--list")
        .succeedsWith("^counter-counts-changelog$")
        .doesNotPrint("counter-pages-repartition");
  }

  private void deleted() throws Exception {
    runner
        .run(STREAMS_GROUPS, DELETE_OFFSETS + "--input-topic visits")
        .succeedsWith("visits\\s+0\\s+Successful");
    runner.checks().checkEqual(Optional.empty(), offset(), "the offset is deleted");
    runner
        .run(STREAMS_GROUPS, "--delete --group counter --delete-all-internal-topics")
        .succeedsWith("Deletion of requested streams groups .*successful");
    runner.run(STREAMS_GROUPS, "--list").succeedsWith().doesNotPrint("counter");
    runner.run(TOPICS, "--list").succeedsWith("^visits$").doesNotPrint("counter-");
  }

  /** Checks the committed offset, which the tool shows only for the tasks of members. */
  private void hasOffset(long expected) throws Exception {
    runner
        .checks()
        .checkEqual(Optional.of(expected), offset(), "the committed offset is " + expected);
  }

  private Optional<Long> offset() throws Exception {
    try (Admin admin = Clients.admin(runner.brokers().bootstrap())) {
      var offsets = admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata().get();
      return Optional.ofNullable(offsets.get(new TopicPartition("visits", 0)))
          .map(OffsetAndMetadata::offset);
    }
  }
}
