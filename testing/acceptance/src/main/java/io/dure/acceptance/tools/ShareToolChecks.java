package io.dure.acceptance.tools;

import static io.dure.acceptance.tools.Tool.CONFIGS;
import static io.dure.acceptance.tools.Tool.CONSOLE_PRODUCER;
import static io.dure.acceptance.tools.Tool.CONSOLE_SHARE_CONSUMER;
import static io.dure.acceptance.tools.Tool.GROUPS;
import static io.dure.acceptance.tools.Tool.SHARE_GROUPS;
import static io.dure.acceptance.tools.Tool.TOPICS;

import io.dure.acceptance.Await;
import io.dure.acceptance.Clients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;

/** Tool checks for share groups: consuming, members, lag, offset resets and deletion. */
final class ShareToolChecks {
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(20);
  private static final String CONSUME = "--topic tasks --group sharers --timeout-ms 20000 ";

  private final ToolRunner runner;

  ShareToolChecks(ToolRunner runner) {
    this.runner = runner;
  }

  void all() throws Exception {
    consumed();
    listed();
    reset();
    described();
    deleted();
  }

  private void consumed() throws Exception {
    String group = "--entity-type groups --entity-name sharers ";
    runner.run(TOPICS, "--create --topic tasks --partitions 1").succeedsWith("Created");
    runner.run(CONSOLE_PRODUCER, "--topic tasks", "one\ntwo\nthree\n").succeedsWith();
    runner
        .run(CONFIGS, group + "--alter --add-config share.auto.offset.reset=earliest")
        .succeedsWith("Completed");
    runner.run(CONFIGS, group + "--describe").succeedsWith("share.auto.offset.reset=earliest");
    runner
        .run(CONSOLE_SHARE_CONSUMER, CONSUME + "--max-messages 3 --release")
        .succeedsWith("^one$", "^two$", "^three$", "Processed a total of 3 messages");
    runner
        .run(
            CONSOLE_SHARE_CONSUMER,
            CONSUME + "--max-messages 3 --formatter-property print.delivery=true")
        .succeedsWith("Delivery:2\\s+one", "Delivery:2\\s+three");
    runner.run(CONSOLE_PRODUCER, "--topic tasks", "four\n").succeedsWith();
    runner
        .run(CONSOLE_SHARE_CONSUMER, CONSUME + "--max-messages 1 --reject")
        .succeedsWith("^four$");
    hasOffsets(4, 0);
  }

  private void listed() throws Exception {
    runner.run(SHARE_GROUPS, "--list").succeedsWith("^sharers$").doesNotPrint("verified");
    runner.run(SHARE_GROUPS, "--list --state").succeedsWith("sharers\\s+Empty");
    runner.run(GROUPS, "--list --share").succeedsWith("sharers\\s+Share\\s+share");
  }

  private void reset() throws Exception {
    String reset = "--reset-offsets --topic tasks --group sharers ";
    runner.run(SHARE_GROUPS, reset + "--to-earliest --dry-run").succeedsWith("tasks\\s+0\\s+0");
    hasOffsets(4, 0);
    runner.run(SHARE_GROUPS, reset + "--to-earliest --execute").succeedsWith("tasks\\s+0\\s+0");
    hasOffsets(0, 4);
    runner.run(SHARE_GROUPS, reset + "--to-latest --execute").succeedsWith("tasks\\s+0\\s+4");
    hasOffsets(4, 0);
    runner
        .run(SHARE_GROUPS, reset + "--to-datetime 2001-01-01T00:00:00.000 --execute")
        .succeedsWith("tasks\\s+0\\s+0");
  }

  /** Describes the group while a member consumes the records that the reset made available. */
  private void described() throws Exception {
    String describe = "--describe --group sharers ";
    try (KafkaShareConsumer<String, String> member =
        Clients.shareConsumer(
            runner.brokers().bootstrap(), "sharers", Map.of("client.id", "looker"))) {
      member.subscribe(List.of("tasks"));
      Await.until(
          "a member of sharers",
          JOIN_TIMEOUT,
          () -> !member.poll(Duration.ofMillis(100)).isEmpty());
      runner.run(SHARE_GROUPS, describe + "--members").succeedsWith("looker\\s+1\\s+tasks:0");
      runner
          .run(SHARE_GROUPS, describe + "--members --verbose")
          .succeedsWith("MEMBER-EPOCH", "looker");
      runner
          .run(SHARE_GROUPS, describe + "--state")
          .succeedsWith("sharers\\s+127\\.0\\.0\\.1:\\d+ +\\(\\d\\)\\s+Stable\\s+1");
      runner
          .run(SHARE_GROUPS, describe + "--offsets --verbose")
          .succeedsWith("LEADER-EPOCH", "sharers\\s+tasks\\s+0");
      runner.run(SHARE_GROUPS, "--delete --group sharers").succeedsWith("not EMPTY");
    }
    runner.run(SHARE_GROUPS, describe + "--members").succeedsWith("has no active members");
  }

  private void deleted() throws Exception {
    runner
        .run(SHARE_GROUPS, "--delete-offsets --topic tasks --group sharers")
        .succeedsWith("tasks\\s+Successful");
    runner
        .run(SHARE_GROUPS, "--describe --group sharers")
        .succeedsWith("has no offset information");
    runner
        .run(SHARE_GROUPS, "--delete --group sharers")
        .succeedsWith("Deletion of requested share groups .*successful");
    runner.run(SHARE_GROUPS, "--list").succeedsWith().doesNotPrint("sharers");
  }

  private void hasOffsets(long start, long lag) throws Exception {
    runner
        .run(SHARE_GROUPS, "--describe --offsets --group sharers")
        .succeedsWith("sharers\\s+tasks\\s+0\\s+" + start + "\\s+" + lag + "\\b");
  }
}
