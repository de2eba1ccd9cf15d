package io.dure.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProduceTimestampsTest {
  private static final long NOW_MS = 1_800_000_000_000L;
  private static final long HOUR_MS = 3_600_000;

  private static List<String> warnings(Optional<Map<String, String>> settings, long... agesMs) {
    var lines = new ArrayList<String>();
    var timestamps = new ProduceTimestamps("rows", settings, lines::add);
    for (int i = 0; i < agesMs.length; i++) {
      timestamps.check(i + 1, NOW_MS - agesMs[i], NOW_MS);
    }
    return lines;
  }

  private static Optional<Map<String, String>> topic(String policy, long retentionMs) {
    return Optional.of(Map.of("cleanup.policy", policy, "retention.ms", "" + retentionMs));
  }

  @Test
  void firstRecordBeyondTheRetentionIsNamed() {
    assertThat(warnings(topic("compact,delete", HOUR_MS), HOUR_MS, 24 * HOUR_MS, 48 * HOUR_MS))
        .singleElement()
        .asString()
        .contains("record 2 is 1d old", "retention.ms=1h");
  }

  @Test
  void topicWithoutATimeLimitCausesNoWarning() {
    assertThat(warnings(topic("delete", -1), NOW_MS)).isEmpty();
    assertThat(warnings(topic("compact", HOUR_MS), NOW_MS)).isEmpty();
  }

  @Test
  void replacedTimestampsAndUnknownSettingsAreNamed() {
    assertThat(warnings(Optional.of(Map.of("message.timestamp.type", "LogAppendTime")), 0))
        .singleElement()
        .asString()
        .contains("replaces the timestamps");
    assertThat(warnings(Optional.empty(), 0, 0)).singleElement().asString().contains("cannot read");
  }
}
