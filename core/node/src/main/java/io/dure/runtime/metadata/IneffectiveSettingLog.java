package io.dure.runtime.metadata;

import io.dure.base.Clock;
import io.dure.base.TopicId;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the settings without effect that the controller stores, because Kafka's protocol cannot
 * return a warning to the client. Applications set some of them on every topic, so default values
 * are not logged, and each setting at most once a minute. Accessed only from the metadata loop.
 */
final class IneffectiveSettingLog {
  private static final Logger LOG = LoggerFactory.getLogger(IneffectiveSettingLog.class);
  private static final long INTERVAL_MS = 60_000;

  private final Clock clock;
  private final Function<TopicId, Optional<String>> topicNames;

  /** The time of the last warning, for each declared setting. */
  private final Map<Setting<?>, Long> loggedMs = new HashMap<>();

  IneffectiveSettingLog(Clock clock, Function<TopicId, Optional<String>> topicNames) {
    this.clock = clock;
    this.topicNames = topicNames;
  }

  void onAppended(List<MetadataRecord> records) {
    for (MetadataRecord record : records) {
      if (record instanceof MetadataRecord.TopicConfigured set) {
        check(
            Scope.TOPIC,
            set.key(),
            set.value(),
            () -> "topic " + topicNames.apply(set.topic()).orElse(set.topic().toString()));
      } else if (record instanceof MetadataRecord.ConfigChanged set) {
        check(set.resource().kind().scope(), set.key(), set.value(), () -> name(set.resource()));
      }
    }
  }

  private static String name(ConfigResource resource) {
    return switch (resource.kind()) {
      case BROKER -> resource.name().isEmpty() ? "all brokers" : "broker " + resource.name();
      case GROUP -> "group " + resource.name();
      case CLIENT_METRICS -> "subscription " + resource.name();
    };
  }

  private void check(Scope scope, String key, Optional<String> value, Supplier<String> resource) {
    Settings.find(scope, key)
        .filter(setting -> value.isPresent() && !setting.isDefault(value.get()))
        .ifPresent(setting ->
            setting
                .warning()
                .filter(_ -> tryAcquire(setting))
                .ifPresent(warning -> LOG.warn("{}: {}", resource.get(), warning)));
  }

  private boolean tryAcquire(Setting<?> setting) {
    long nowMs = clock.nowMs();
    loggedMs.values().removeIf(lastMs -> nowMs - lastMs >= INTERVAL_MS);
    return loggedMs.putIfAbsent(setting, nowMs) == null;
  }
}
