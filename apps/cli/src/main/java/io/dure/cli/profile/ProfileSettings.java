package io.dure.cli.profile;

import io.dure.cli.client.ClientKeys;
import io.dure.cli.client.ClientSettings;
import io.dure.cli.client.ClusterSelection;
import io.dure.cli.terminal.CommandException;
import io.dure.config.ConfigException;
import io.dure.config.file.SettingValues;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.ConfigTransformer;

/** Prepares the settings of a profile for storage and for display. */
final class ProfileSettings {
  static final String BOOTSTRAP = "bootstrap.servers";

  /** The settings that are known to hold no secret. The values of all others are hidden. */
  private static final Pattern PUBLIC =
      Pattern.compile(
          "bootstrap\\.servers|client\\.id|sasl\\.mechanism|config\\.providers"
              + "|.*\\.(protocols?|location|type|ms|bytes|class|algorithm|url)");

  private ProfileSettings() {}

  /**
   * Merges the settings of a new profile. Later arguments take precedence. File locations become
   * absolute, because the profile is used from any directory.
   */
  static Map<String, String> of(
      Map<String, String> file, Map<String, String> options, Optional<String> bootstrap)
      throws ConfigException {
    var settings = new TreeMap<>(ClientKeys.translate(file));
    ClientKeys.requireKnown(settings.keySet());
    settings.putAll(ClientKeys.translate(options));
    String addresses = bootstrap.orElse(settings.getOrDefault(BOOTSTRAP, ""));
    if (addresses.isBlank()) {
      throw new CommandException(
          "a profile requires an address; use -b HOST:PORT, or a --command-config file that sets "
              + BOOTSTRAP
              + ClientKeys.unknown(settings.keySet()).map(it -> "; found " + it).orElse(""));
    }
    settings.put(
        BOOTSTRAP, isReference(addresses) ? addresses : ClusterSelection.withPorts(addresses));
    settings.replaceAll((key, value) ->
        key.endsWith(".location") && !value.isBlank() && !isReference(value)
            ? Path.of(value.strip()).toAbsolutePath().toString()
            : withAbsoluteReferences(value, settings));
    return settings;
  }

  private static String withAbsoluteReferences(String value, Map<String, String> settings) {
    return ConfigTransformer.DEFAULT_PATTERN
        .matcher(value)
        .replaceAll(it -> {
          String provider = settings.getOrDefault("config.providers." + it.group(1) + ".class", "");
          return Matcher.quoteReplacement(
              it.group(3) != null && provider.matches(".*\\.(File|Directory)ConfigProvider\\s*")
                  ? "${%s:%s:%s}"
                      .formatted(it.group(1), Path.of(it.group(3)).toAbsolutePath(), it.group(4))
                  : it.group());
        });
  }

  /**
   * Checks the settings as a command would, and returns warnings. A reference that has no value is
   * only a warning, because it may have one when the profile is used.
   */
  static List<String> check(Map<String, String> written, Map<String, String> variables)
      throws ConfigException {
    try {
      SettingValues.resolve(written, variables);
    } catch (ConfigException e) {
      return List.of("the profile cannot be used yet: " + e.getMessage());
    }
    Map<String, String> settings = ClientSettings.resolve(written, variables);
    for (String address :
        ClusterSelection.withPorts(settings.getOrDefault(BOOTSTRAP, "")).split(",", 0)) {
      ClusterSelection.requireValid(address, BOOTSTRAP);
    }
    AdminClientConfig.configDef().parse(settings);
    return ClientKeys.unknown(settings.keySet()).map(it -> "unknown settings: " + it).stream()
        .toList();
  }

  /** Returns whether a config provider supplies all or part of the value. */
  private static boolean isReference(String value) {
    return value.contains("${");
  }

  static Map<String, String> withoutSecrets(Map<String, String> settings) {
    var shown = new TreeMap<>(settings);
    // A URL may contain a user and a password.
    shown.replaceAll(
        (key, value) -> PUBLIC.matcher(key).matches() && !value.contains("@") ? value : "(hidden)");
    return shown;
  }
}
