package io.dure.sim;

import io.dure.base.Modified;
import io.dure.broker.StartupSettings;
import io.dure.config.SecurityKeys;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.runtime.settings.NodeSettings;
import io.dure.security.Authorizer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The configuration file of a simulated process. Its values take precedence over the simulator's
 * tuning. They are not validated, so that intervals and sizes can be below the minimum that an
 * operator can set.
 */
record GivenSettings(Map<String, String> given) {
  GivenSettings {
    given = Map.copyOf(given);
  }

  NodeSettings applyTo(NodeSettings tuned) {
    Map<String, String> topicDefaults = new HashMap<>(tuned.started());
    Settings.TOPIC_DEFAULTS.stream()
        .map(Setting::key)
        .filter(given::containsKey)
        .forEach(key -> topicDefaults.put(key, given.get(key)));
    Setting.Values values =
        new Setting.Values() {
          @Override
          public <V> V get(Setting<V> setting) {
            return setting.in(given).orElseGet(() -> tuned.get(setting));
          }
        };
    return Modified.of(tuned)
        .with(NodeSettings::started, topicDefaults)
        .with(NodeSettings::values, values)
        .get();
  }

  /**
   * @param node the result of {@link #applyTo}
   */
  StartupSettings startupOf(NodeSettings node) {
    Optional<Authorizer> authorizer =
        SecurityKeys.AUTHORIZER.get(given)
            ? Optional.of(
                new Authorizer(
                    SecurityKeys.SUPER_USERS.get(given), SecurityKeys.ALLOW_EVERYONE.get(given)))
            : Optional.empty();
    return new StartupSettings(
        node.values(),
        it -> given.containsKey(it.key()),
        it -> given.getOrDefault(it.key(), it.defaultValue()),
        node.started(),
        authorizer);
  }
}
