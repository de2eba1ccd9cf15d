package io.dure.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.config.ConfigException;
import io.dure.config.Setting;
import io.dure.config.ShareKeys;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShareStartupSettingsTest {
  @Test
  void defaultsAreThoseOfKafkaExceptForLongJobs() {
    var kafka = new KafkaSettings();
    Map<String, String> differing =
        Map.of(
            "group.share.max.record.lock.duration.ms",
            "60000",
            "group.share.max.delivery.count.limit",
            "10");
    for (Setting<?> setting : ShareKeys.KEYS.settings()) {
      assertThat(kafka.defaultOf(setting.key()))
          .as(setting.key())
          .contains(differing.getOrDefault(setting.key(), setting.defaultValue()));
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

  @ParameterizedTest
  @CsvSource({
    "max.size, many",
    "max.size, 0",
    "max.size, 5000",
    "record.lock.duration.ms, 5000",
    "session.timeout.ms, 90000",
    "min.session.timeout.ms, 70000",
    "max.heartbeat.interval.ms, 1000",
    "session.timeout.ms, 3000"
  })
  void unusableValueIsRejected(String key, String value) {
    var given = new HashMap<>(Map.of("group.share.min.session.timeout.ms", "1000"));
    given.put("group.share." + key, value);

    assertThatThrownBy(() -> Config.of(given))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("group.share." + key + "=" + value);
  }

  @Test
  void settingsOfKafkasShareCoordinatorAreTolerated() throws ConfigException {
    Config config =
        Config.of(
            Map.of(
                "share.coordinator.state.topic.min.isr", "1",
                "group.share.assignors", "simple",
                "group.share.enable", "true",
                "group.coordinator.rebalance.protocols", "classic,consumer,share"));

    assertThat(IgnoredKeys.of(config))
        .containsExactly(
            "group.coordinator.rebalance.protocols",
            "group.share.enable",
            "share.coordinator.state.topic.min.isr");
  }
}
