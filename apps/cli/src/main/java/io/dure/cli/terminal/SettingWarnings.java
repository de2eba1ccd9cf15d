package io.dure.cli.terminal;

import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import java.util.Collection;
import java.util.List;

/** Tells the user which of the settings that a command sets have no effect. */
public final class SettingWarnings {
  private SettingWarnings() {}

  /** Prints the warnings on standard error, and returns them for the JSON output. */
  public static List<String> print(Scope scope, Collection<String> keys) {
    return print(
        keys.stream()
            .distinct()
            .flatMap(key -> Settings.find(scope, key).flatMap(Setting::warning).stream())
            .toList());
  }

  /** Prints the given warnings on standard error, and returns them. */
  public static List<String> print(List<String> warnings) {
    warnings.forEach(warning -> TerminalOutput.standardError().line("warning: " + warning));
    return warnings;
  }
}
