package io.dure.server.config;

import io.dure.config.ConfigException;
import io.dure.config.Setting;
import io.dure.config.ShareKeys;
import java.util.Map;

/** Rejects invalid or contradictory startup settings for share groups, as Kafka does. */
final class ShareStartupSettings {
  private ShareStartupSettings() {}

  static void check(Map<String, String> given) throws ConfigException {
    for (Setting<?> setting : ShareKeys.KEYS.settings()) {
      setting.read(given);
    }
    for (ShareKeys.Bounded each : ShareKeys.BOUNDED) {
      int value = each.standard().get(given);
      if (value < each.min().get(given)) {
        throw conflict(given, each.standard(), "at least", each.min());
      }
      if (value > each.max().get(given)) {
        throw conflict(given, each.standard(), "at most", each.max());
      }
    }
    Setting<Integer> heartbeat = ShareKeys.HEARTBEAT_INTERVAL_MS.standard();
    Setting<Integer> session = ShareKeys.SESSION_TIMEOUT_MS.standard();
    if (heartbeat.get(given) >= session.get(given)) {
      throw conflict(given, heartbeat, "less than", session);
    }
  }

  private static ConfigException conflict(
      Map<String, String> given,
      Setting<Integer> setting,
      String relation,
      Setting<Integer> other) {
    return new ConfigException(
        "%s=%d must be %s %s=%d; change one of them"
            .formatted(setting.key(), setting.get(given), relation, other.key(), other.get(given)));
  }
}
