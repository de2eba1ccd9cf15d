package io.dure.cli.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.admin.DeadLetterSetup;
import io.dure.admin.Position;
import io.dure.cli.client.ShareGroups;
import io.dure.config.GroupKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class QueueSettingOptionsTest {
  private static Map<String, String> changes(
      String group, Map<String, String> current, String... args) {
    var options = new QueueSettingOptions();
    new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(args);
    return options.changes(group, current, new DeadLetterSetup("dlq."));
  }

  @Test
  void allOptionsYieldValidSettings() {
    Map<String, String> settings =
        changes(
            "g",
            Map.of(),
            "--retry-delay=1s",
            "--max-retry-delay=1m",
            "--delivery-limit=4",
            "--ordering=key",
            "--start=1h");

    assertThat(settings).hasSize(7).containsEntry(QueueSettingOptions.DEAD_LETTER_TOPIC, "dlq.g");
    assertThat(GroupKeys.rejection(settings, GroupKeys.Brokers.DEFAULTS)).isEmpty();
    assertThat(QueueSettingOptions.position(settings.get(ShareGroups.OFFSET_RESET), 3_600_005))
        .isEqualTo(new Position.Since(5));
  }

  @Test
  void defaultsDoNotReplaceEarlierChoices() {
    Map<String, String> first = changes("g", Map.of(), "--no-dead-letters", "--start=latest");

    assertThat(changes("g", first, "--ordering=key")).containsOnlyKeys("share.ordering");
  }

  @Test
  void unusableDeadLetterTopicIsRejected() {
    assertThatThrownBy(() -> changes("a b", Map.of())).hasMessageContaining("--dead-letter-topic");
    assertThatThrownBy(() -> changes("g", Map.of(), "--dead-letter-topic=orders"))
        .hasMessageContaining("starts with dlq.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1", "0", "30", "999", "14999"})
  void shortLockIsRejectedWithTheBrokersRange(String lock) {
    Map<String, String> settings = changes("g", Map.of(), "--lock=" + lock);

    assertThat(GroupKeys.rejection(settings, GroupKeys.Brokers.DEFAULTS).orElseThrow())
        .contains("range 15000 to 43200000");
  }

  private static List<String> warnings(String... args) {
    List<String> lines = new ArrayList<>();
    CommandLine.populateCommand(new QueueSettingOptions(), args).warnOfMissingUnits(lines::add);
    return lines;
  }

  @Test
  void durationWithoutUnitMeansMillisecondsAndCausesAWarning() {
    assertThat(changes("g", Map.of(), "--retry-delay=30"))
        .containsEntry("share.retry.delay.ms", "30");
    assertThat(warnings("--retry-delay=30", "--max-retry-delay=60", "--lock=20000"))
        .map(line -> line.substring(0, line.indexOf(';')))
        .containsExactly(
            "warning: --retry-delay 30 means milliseconds",
            "warning: --max-retry-delay 60 means milliseconds",
            "warning: --lock 20000 means milliseconds");
    assertThat(warnings("--retry-delay=0", "--lock=30s", "--delivery-limit=4")).isEmpty();
  }
}
