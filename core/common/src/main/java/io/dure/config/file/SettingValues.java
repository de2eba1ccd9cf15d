package io.dure.config.file;

import io.dure.config.ConfigException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Converts raw settings into the values that Kafka would use. */
public final class SettingValues {
  private SettingValues() {}

  /**
   * Substitutes references to config providers, trims every value, and normalizes the case of
   * values in which Kafka ignores it. The result has no {@code config.providers} settings.
   *
   * @param variables the environment, for the provider that reads it
   */
  public static Map<String, String> resolve(
      Map<String, String> written, Map<String, String> variables) throws ConfigException {
    var values = new HashMap<>(ConfigProviders.substitute(written, variables));
    values.replaceAll((key, value) -> foldCase(key, value.trim()));
    return values;
  }

  private static String foldCase(String key, String value) {
    if (key.equals("security.protocol")) {
      return value.toUpperCase(Locale.ROOT);
    }
    return key.endsWith("ssl.client.auth") ? value.toLowerCase(Locale.ROOT) : value;
  }

  /** Splits a comma-separated list; items are trimmed, and empty ones are dropped. */
  public static List<String> items(String list) {
    List<String> items = new ArrayList<>();
    for (String item : list.split(",", -1)) {
      if (!item.isBlank()) {
        items.add(item.trim());
      }
    }
    return items;
  }
}
