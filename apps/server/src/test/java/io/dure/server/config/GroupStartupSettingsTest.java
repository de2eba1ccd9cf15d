package io.dure.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.config.ConfigException;
import io.dure.config.GroupKeys;
import io.dure.config.StreamsKeys;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupStartupSettingsTest {
  private static final String STREAMS = "group.streams.";

  private static Map<String, String> kafkaDefaults() {
    var kafka = new KafkaSettings();
    var all = new HashMap<String, String>();
    kafka.names().stream()
        .filter(key -> key.startsWith(STREAMS))
        .forEach(key -> all.put(key, kafka.defaultOf(key).orElse("")));
    return all;
  }

  @Test
  void kafkasStreamsDefaultsAreAppliedWithoutNotice() throws ConfigException {
    Map<String, String> given = kafkaDefaults();

    Config config = Config.of(given);

    assertThat(given).containsAllEntriesOf(StreamsKeys.BROKER_KEYS.valuesOf(config::getOrDefault));
    assertThat(config.notices()).isEmpty();
    assertThat(IgnoredKeys.of(config)).isEmpty();
  }

  @Test
  void eachOfKafkasStreamsDefaultsIsValidAlone() throws ConfigException {
    for (Map.Entry<String, String> each : kafkaDefaults().entrySet()) {
      assertThat(Config.of(Map.ofEntries(each)).notices()).as(each.getKey()).isEmpty();
    }
  }

  @Test
  void defaultIntervalsRiseToTheConfiguredMinimums() throws ConfigException {
    Config config =
        Config.of(
            Map.of(
                "group.consumer.min.heartbeat.interval.ms", "4000",
                "group.streams.min.heartbeat.interval.ms", "5000",
                "group.streams.min.assignment.interval.ms", "500"));

    GroupKeys.Brokers brokers = GroupKeys.Brokers.of(config::getOrDefault);

    assertThat(brokers.heartbeatMs()).isEqualTo(4_000);
    assertThat(brokers.streams())
        .containsEntry("group.streams.heartbeat.interval.ms", "5000")
        .containsEntry("group.streams.assignment.interval.ms", "500");
  }

  @ParameterizedTest
  @CsvSource({
    "heartbeat.interval.ms, 45000, less than group.streams.session.timeout.ms (45000)",
    "heartbeat.interval.ms, 50, at least group.streams.min.heartbeat.interval.ms (100)",
    "max.heartbeat.interval.ms, 50, at least group.streams.min.heartbeat.interval.ms (100)",
    "session.timeout.ms, 500, at least group.streams.min.session.timeout.ms (1000)",
    "max.session.timeout.ms, 500, at least group.streams.min.session.timeout.ms (1000)",
    "max.session.timeout.ms, 30000, at least group.streams.session.timeout.ms (45000)",
    "task.offset.interval.ms, 9, at least group.streams.min.task.offset.interval.ms (15000)"
  })
  void contradictoryValueIsRejected(String name, String value, String rule) {
    assertThatThrownBy(() -> Config.of(Map.of(STREAMS + name, value)))
        .isInstanceOf(ConfigException.class)
        .hasMessage("%s%s=%s is invalid: it must be %s", STREAMS, name, value, rule);
  }

  @ParameterizedTest
  @CsvSource({
    "num.standby.replicas, 3, max.standby.replicas",
    "assignment.interval.ms, 20000, max.assignment.interval.ms",
    "min.assignment.interval.ms, 20000, max.assignment.interval.ms"
  })
  void valueAboveTheMaximumIsRejected(String name, String value, String maximum) {
    assertThatThrownBy(() -> Config.of(Map.of(STREAMS + name, value)))
        .isInstanceOf(ConfigException.class)
        .hasMessageStartingWith(STREAMS + maximum)
        .hasMessageEndingWith("at least %s%s (%s)", STREAMS, name, value);
  }
}
