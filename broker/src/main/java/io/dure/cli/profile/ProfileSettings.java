package io.dure.cli.profile;

import io.dure.cli.client.ClusterSelection;
import io.dure.cli.terminal.CommandException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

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
      Map<String, String> file, Map<String, String> options, Optional<String> bootstrap) {
    var settings = new TreeMap<>(file);
    settings.putAll(options);
    String addresses = bootstrap.orElse(settings.getOrDefault(BOOTSTRAP, ""));
    if (addresses.isBlank()) {
      throw new CommandException(
          "a profile requires an address; use -b HOST:PORT, or a --command-config file that sets "
              + BOOTSTRAP);
    }
    settings.put(
        BOOTSTRAP, isReference(addresses) ? addresses : ClusterSelection.withPorts(addresses));
    settings.replaceAll((key, value) ->
        key.endsWith(".location") && !value.isBlank() && !isReference(value)
            ? Path.of(value.strip()).toAbsolutePath().toString()
            : value);
    return settings;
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
