package io.dure.server.config;

import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.Setting;
import io.dure.config.file.SettingValues;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The sources of settings, in increasing order of precedence. A default is also overridden by a
 * legacy name of its setting, such as {@code log.dir} or {@code port}.
 *
 * @param variables the environment if it is a source of settings ({@code --env}), otherwise empty
 */
record SettingSources(
    Map<String, String> defaults,
    Map<String, String> files,
    Map<String, String> variables,
    Map<String, String> flags) {
  /**
   * Returns the effective settings, under their current names.
   *
   * @param environment all variables, for config providers
   */
  Map<String, String> combine(Map<String, String> environment) throws ConfigException {
    var image = new ImageVariables(variables);
    var written = new HashMap<>(defaults);
    // These two defaults are applied last, if no other setting determines them.
    written.keySet().removeAll(Set.of(NodeKeys.LISTENERS.key(), NodeKeys.LOG_DIRS.key()));
    Optional.ofNullable(System.getProperty(JaasFile.KEY))
        .ifPresent(file -> written.put(JaasFile.KEY, file));
    written.putAll(files);
    var overrides = new HashMap<>(EnvironmentSettings.read(variables));
    overrides.putAll(flags);
    written.putAll(overrides);

    Map<String, String> all = resolve(written, environment);
    Map<String, String> fallback = resolveDefaults(written, environment);
    image.deriveListeners(all, fallback);
    AddressAliases.apply(all, fallback);
    EnvironmentSettings.matchListenerNames(all, overrides.keySet());
    image.addSecrets(all);
    new BitnamiSecurity(image).apply(all);
    DataLocation.apply(all, fallback, overrides.containsKey(NodeKeys.LOG_DIRS.key()));
    boolean ownNodeId =
        flags.containsKey(NodeKeys.NODE_ID.key()) || variables.containsKey("DURE_NODE_ID");
    ZooKeeperSettings.applyBrokerId(all, ownNodeId);
    return all;
  }

  private Map<String, String> resolveDefaults(
      Map<String, String> written, Map<String, String> environment) throws ConfigException {
    var withProviders = new HashMap<>(written);
    withProviders.keySet().removeIf(key -> !key.startsWith("config.providers"));
    for (Setting<?> setting : Set.<Setting<?>>of(NodeKeys.LISTENERS, NodeKeys.LOG_DIRS)) {
      Optional.ofNullable(defaults.get(setting.key()))
          .ifPresent(value -> withProviders.put(setting.key(), value));
    }
    return resolve(withProviders, environment);
  }

  private static Map<String, String> resolve(
      Map<String, String> written, Map<String, String> environment) throws ConfigException {
    return new HashMap<>(SettingValues.resolve(written, environment));
  }
}
