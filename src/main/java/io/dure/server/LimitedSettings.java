package io.dure.server;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits Kafka's sizes, counts and intervals to the ranges that this broker supports, so that a
 * file with a value that Kafka accepts starts a broker. Each change is reported.
 */
final class LimitedSettings {
  /** Settings for which the nearest value would change identity, layout or durability. */
  private static final Set<Setting<?>> EXACT =
      Set.of(
          Settings.NODE_ID,
          Settings.NUM_PARTITIONS,
          Settings.DEFAULT_REPLICATION_FACTOR,
          Settings.MIN_INSYNC_REPLICAS,
          GroupServerSettings.OFFSETS_PARTITIONS,
          TransactionServerSettings.TRANSACTION_PARTITIONS);

  private LimitedSettings() {}

  static Map<String, String> limit(Map<String, String> given, Consumer<String> notices) {
    var limited = new HashMap<>(given);
    for (Setting<?> setting : Settings.ALL) {
      String text = given.get(setting.key());
      if (text == null || setting.bounds().isEmpty() || EXACT.contains(setting)) {
        continue;
      }
      long value;
      try {
        value = setting.type() == Setting.Type.INT ? Integer.parseInt(text) : Long.parseLong(text);
      } catch (NumberFormatException e) {
        continue; // the setting's reader rejects it
      }
      Setting.Bounds bounds = setting.bounds().get();
      long nearest = Math.clamp(value, bounds.min(), bounds.max());
      // Zero and negative values have meanings of their own.
      if (value > 0 && nearest != value && new KafkaSettings().has(setting.key())) {
        limited.put(setting.key(), Long.toString(nearest));
        notices.accept(
            "%s=%d is outside the supported range (%s); using %d"
                .formatted(setting.key(), value, setting.range(), nearest));
      }
    }
    return limited;
  }
}
