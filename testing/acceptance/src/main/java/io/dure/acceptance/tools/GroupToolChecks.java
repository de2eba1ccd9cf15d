package io.dure.acceptance.tools;

import static io.dure.acceptance.tools.Tool.CONSUMER_GROUPS;
import static io.dure.acceptance.tools.Tool.GROUPS;

import io.dure.acceptance.Await;
import io.dure.acceptance.Clients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/** Tool checks for consumer groups: members, lag and offset resets. */
final class GroupToolChecks {
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(20);

  private final ToolRunner runner;

  GroupToolChecks(ToolRunner runner) {
    this.runner = runner;
  }

  void all() throws Exception {
    listed();
    described();
    reset();
    deleted();
  }

  private void listed() throws Exception {
    runner.run(CONSUMER_GROUPS, "--list").succeedsWith("^readers$", "^modern$", "^verified$");
    runner.run(CONSUMER_GROUPS, "--list --state").succeedsWith("readers\\s+.*Empty");
    runner
        .run(CONSUMER_GROUPS, "--list --state stable")
        .succeedsWith()
        .doesNotPrint("(?m)^readers");
    runner
        .run(CONSUMER_GROUPS, "--list --type")
        .succeedsWith("readers\\s+Classic", "modern\\s+Consumer");
    runner
        .run(CONSUMER_GROUPS, "--list --type consumer")
        .succeedsWith("modern")
        .doesNotPrint("(?m)^readers");
    runner
        .run(GROUPS, "--list")
        .succeedsWith("readers\\s+Classic\\s+consumer", "modern\\s+Consumer\\s+consumer");
    runner
        .run(GROUPS, "--list --group-type consumer")
        .succeedsWith("modern")
        .doesNotPrint("(?m)^readers");
  }

  private void described() throws Exception {
    runner
        .run(CONSUMER_GROUPS, "--describe --group readers")
        .succeedsWith("has no active members", "readers\\s+lines\\s+0\\s+5\\s+5\\s+0");
    for (String protocol : List.of("classic", "consumer")) {
      String group = "live-" + protocol;
      try (KafkaConsumer<String, String> member =
          Clients.consumer(
              runner.brokers().bootstrap(),
              Map.of("group.id", group, "group.protocol", protocol, "client.id", "looker"))) {
        member.subscribe(List.of("lines"));
        Await.until(
            "a member of " + group,
            JOIN_TIMEOUT,
            () -> !member.poll(Duration.ofMillis(100)).isEmpty());
        member.commitSync();
        runner
            .run(CONSUMER_GROUPS, "--describe --group " + group)
            .succeedsWith(
                group
                    + "\\s+lines\\s+0\\s+5\\s+5\\s+0\\s+\\S*looker|"
                    + group
                    + "\\s+lines\\s+0\\s+5\\s+5\\s+0\\s+\\S+\\s+\\S+\\s+looker");
        runner
            .run(CONSUMER_GROUPS, "--describe --members --group " + group)
            .succeedsWith("looker\\s+1");
        runner
            .run(CONSUMER_GROUPS, "--describe --members --verbose --group " + group)
            .succeedsWith("looker", "lines:0|lines\\(0\\)");
        runner
            .run(CONSUMER_GROUPS, "--describe --state --group " + group)
            .succeedsWith(group + "\\s+127\\.0\\.0\\.1:\\d+ +\\(\\d\\)\\s+\\w+\\s+Stable\\s+1");
        runner
            .run(CONSUMER_GROUPS, "--describe --state --verbose --group " + group)
            .succeedsWith("Stable");
        runner
            .run(CONSUMER_GROUPS, "--describe --offsets --verbose --group " + group)
            .succeedsWith("LEADER-EPOCH", "looker");
        runner
            .run(CONSUMER_GROUPS, "--delete --group " + group)
            .succeedsWith("Error: Deletion", "not empty");
        runner
            .run(
                CONSUMER_GROUPS,
                "--reset-offsets --to-earliest --execute --topic lines --group " + group)
            .succeedsWith("Error: .*inactive");
        runner
            .run(CONSUMER_GROUPS, "--delete-offsets --topic lines --group " + group)
            .succeedsWith("Error: .*partition-level", "subscribed");
      }
    }
    runner.run(CONSUMER_GROUPS, "--describe --all-groups").succeedsWith("readers", "live-classic");
    runner.run(CONSUMER_GROUPS, "--describe --group nobody").succeedsWith("Error: .*not found");
  }

  private void reset() throws Exception {
    resetTo("--to-earliest", 2);
    resetTo("--to-latest", 5);
    resetTo("--to-offset 3", 3);
    resetTo("--shift-by 1", 4);
    resetTo("--shift-by -100", 2);
    resetTo("--to-datetime 2001-01-01T00:00:00.000", 2);
    resetTo("--by-duration PT0S", 5);
    resetTo("--by-duration PT10H", 2);
    resetTo("--to-current", 2);
    runner
        .run(CONSUMER_GROUPS, "--reset-offsets --to-latest --dry-run --all-topics --group readers")
        .succeedsWith("lines\\s+0\\s+5");
    runner
        .run(CONSUMER_GROUPS, "--describe --group readers")
        .succeedsWith("lines\\s+0\\s+2\\s+5\\s+3");
    ToolRunner.ToolRun exported =
        runner
            .run(
                CONSUMER_GROUPS,
                "--reset-offsets --to-offset 4 --export --topic lines:0 --group readers")
            .succeedsWith("\"?lines\"?,0,4");
    Path plan = runner.file("reset.csv", exported.find("^(\"?lines\"?,0,4)") + "\n");
    runner
        .run(CONSUMER_GROUPS, "--reset-offsets --from-file " + plan + " --execute --group readers")
        .succeedsWith("readers\\s+lines\\s+0\\s+4");
    runner
        .run(CONSUMER_GROUPS, "--describe --offsets --group readers")
        .succeedsWith("lines\\s+0\\s+4\\s+5\\s+1");
    runner
        .run(CONSUMER_GROUPS, "--reset-offsets --to-earliest --execute --topic lines --group fresh")
        .succeedsWith("fresh\\s+lines\\s+0\\s+2");
  }

  private void resetTo(String how, long offset) throws Exception {
    runner
        .run(CONSUMER_GROUPS, "--reset-offsets " + how + " --execute --topic lines --group readers")
        .succeedsWith("readers\\s+lines\\s+0\\s+" + offset + "\\b");
  }

  private void deleted() throws Exception {
    runner
        .run(CONSUMER_GROUPS, "--delete-offsets --topic lines --group readers")
        .succeedsWith("Request succeed", "lines\\s+0\\s+Successful");
    runner.run(CONSUMER_GROUPS, "--describe --group readers").doesNotPrint("lines\\s+0");
    runner
        .run(CONSUMER_GROUPS, "--delete --group readers --group modern")
        .succeedsWith("Deletion of requested consumer groups .*successful");
    runner.run(CONSUMER_GROUPS, "--list").succeedsWith().doesNotPrint("(?m)^modern$");
    runner
        .run(CONSUMER_GROUPS, "--delete --group nobody")
        .succeedsWith("Error: Deletion", "'nobody'");
  }
}
