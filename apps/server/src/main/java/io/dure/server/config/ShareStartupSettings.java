package io.dure.server.config;

import io.dure.config.Setting;
import io.dure.config.ShareKeys;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Replaces invalid or contradictory startup settings for share groups, and reports each change.
 * Earlier releases ignored these settings, so no value may prevent an upgraded broker from
 * starting.
 */
final class ShareStartupSettings {
  private final Map<String, String> values;
  private final Consumer<String> notices;

  private ShareStartupSettings(Map<String, String> given, Consumer<String> notices) {
    this.values = new HashMap<>(given);
    this.notices = notices;
  }

  static Map<String, String> correct(Map<String, String> given, Consumer<String> notices) {
    var settings = new ShareStartupSettings(given, notices);
    ShareKeys.KEYS.settings().forEach(settings::removeIfInvalid);
    ShareKeys.BOUNDED.forEach(settings::clampDefault);
    settings.limitHeartbeat();
    ShareKeys.BOUNDED.forEach(settings::widenBounds);
    return settings.values;
  }

  private void removeIfInvalid(Setting<?> setting) {
    String text = values.get(setting.key());
    if (text != null && setting.rejection(text).isPresent()) {
      values.remove(setting.key());
      if (!text.isBlank()) {
        notices.accept(
            "%s=%s is invalid (allowed: %s); using %s"
                .formatted(setting.key(), text, setting.type().range(), setting.defaultValue()));
      }
    }
  }

  /** Moves a value that is not configured to within the configured bounds. */
  private void clampDefault(ShareKeys.Bounded bounded) {
    if (values.containsKey(bounded.standard().key())) {
      return;
    }
    int value = bounded.standard().get(values);
    if (value < bounded.min().get(values)) {
      replace(bounded.standard(), bounded.min().get(values), bounded.min());
    } else if (value > bounded.max().get(values)) {
      replace(bounded.standard(), bounded.max().get(values), bounded.max());
    }
  }

  private void limitHeartbeat() {
    Setting<Integer> heartbeat = ShareKeys.HEARTBEAT_INTERVAL_MS.standard();
    Setting<Integer> session = ShareKeys.SESSION_TIMEOUT_MS.standard();
    if (heartbeat.get(values) >= session.get(values)) {
      replace(heartbeat, Math.max(1, session.get(values) / 3), session);
    }
  }

  private void widenBounds(ShareKeys.Bounded bounded) {
    int value = bounded.standard().get(values);
    if (value < bounded.min().get(values)) {
      replace(bounded.min(), value, bounded.standard());
    }
    if (value > bounded.max().get(values)) {
      replace(bounded.max(), value, bounded.standard());
    }
  }

  private void replace(Setting<Integer> setting, int value, Setting<Integer> cause) {
    notices.accept(
        "%s=%d conflicts with %s=%d; using %d"
            .formatted(setting.key(), setting.get(values), cause.key(), cause.get(values), value));
    values.put(setting.key(), Integer.toString(value));
  }
}
