package io.dure.server.config;

import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.ValueType;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Clamps Kafka's sizes, counts and intervals to the ranges that this broker supports, so that any
 * value that Kafka accepts allows the broker to start. Each change is reported.
 */
final class LimitedSettings {
  private LimitedSettings() {}

  static Map<String, String> limit(Map<String, String> given, Consumer<String> notices) {
    var limited = new HashMap<>(given);
    for (Setting<?> setting : Settings.STARTUP) {
      String text = given.get(setting.key());
      if (text == null || setting.type().bounds().isEmpty() || setting.is(Setting.Trait.EXACT)) {
        continue;
      }
      long value;
      try {
        value =
            setting.type().code() == ValueType.Code.INT
                ? Integer.parseInt(text)
                : Long.parseLong(text);
      } catch (NumberFormatException e) {
        continue; // the setting's reader rejects it
      }
      ValueType.Bounds bounds = setting.type().bounds().get();
      long nearest = Math.clamp(value, bounds.min(), bounds.max());
      // Zero and negative values have special meanings.
      if (value > 0 && nearest != value && new KafkaSettings().has(setting.key())) {
        limited.put(setting.key(), Long.toString(nearest));
        notices.accept(
            "%s=%d is outside the supported range (%s); using %d"
                .formatted(setting.key(), value, setting.type().range(), nearest));
      }
    }
    return limited;
  }
}
