package io.dure.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.config.ConfigException;
import io.dure.config.Setting;
import io.dure.config.ShareKeys;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShareStartupSettingsTest {
  @Test
  void defaultsAreThoseOfKafkaExceptForLongJobs() {
    var kafka = new KafkaSettings();
    Map<String, String> previous = ShareKeys.inPreviousRelease(Map.of());

    assertThat(previous)
        .containsOnlyKeys(
            "group.share.max.record.lock.duration.ms", "group.share.max.delivery.count.limit");
    for (Setting<?> setting : ShareKeys.KEYS.settings()) {
      assertThat(kafka.defaultOf(setting.key()))
          .as(setting.key())
          .contains(previous.getOrDefault(setting.key(), setting.defaultValue()));
    }
  }

  @Test
  void validSettingsAreAppliedWithoutNotice() throws ConfigException {
    var given =
        Map.of(
            "group.share.min.record.lock.duration.ms", "1000",
            "group.share.record.lock.duration.ms", "2000",
            "group.share.max.partition.max.record.locks", "10000",
            "group.share.partition.max.record.locks", "10000",
            "errors.deadletterqueue.topic.name.prefix", "");

    Config config = Config.of(given);

    assertThat(ShareKeys.KEYS.valuesOf(config::get)).containsAllEntriesOf(given);
    assertThat(config.notices()).isEmpty();
  }

  /** Earlier releases started with each of these values. */
  @ParameterizedTest
  @CsvSource({
    "max.size, many, max.size, 200",
    "max.size, 0, max.size, 200",
    "max.size, 5000, max.size, 1000",
    "record.lock.duration.ms, 5000, min.record.lock.duration.ms, 5000",
    "session.timeout.ms, 90000, max.session.timeout.ms, 90000",
    "min.session.timeout.ms, 70000, max.session.timeout.ms, 70000",
    "max.heartbeat.interval.ms, 1000, heartbeat.interval.ms, 1000",
    "session.timeout.ms, 3000, heartbeat.interval.ms, 1000"
  })
  void unusableValueIsCorrectedAndReported(String key, String value, String other, String expected)
      throws ConfigException {
    Config config = Config.of(Map.of("group.share." + key, value));

    assertThat(ShareKeys.KEYS.valuesOf(config::get))
        .containsEntry("group.share." + other, expected);
    assertThat(config.notices())
        .anyMatch(it -> it.startsWith("group.share." + other) && it.endsWith("using " + expected));
    for (ShareKeys.Bounded each : ShareKeys.BOUNDED) {
      assertThat(config.get(each.standard()))
          .isBetween(config.get(each.min()), config.get(each.max()));
    }
  }

  @Test
  void settingsOfKafkasShareCoordinatorAreTolerated() throws ConfigException {
    Config config =
        Config.of(
            Map.of(
                "share.coordinator.state.topic.min.isr", "1",
                "group.share.assignors", "simple",
                "group.share.enable", "true",
                "group.share.max.size", "",
                "group.coordinator.rebalance.protocols", "classic,consumer,share"));

    assertThat(config.ignoredKeys())
        .containsExactly(
            "group.coordinator.rebalance.protocols",
            "group.share.enable",
            "share.coordinator.state.topic.min.isr");
  }
}
