package io.dure.cli.terminal;

import io.dure.text.SimilarName;
import io.dure.text.Units;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Converts between the settings that a user types or reads and those that a broker stores. */
public final class SettingText {
  private static final int MAX_SUGGESTIONS = 3;

  private SettingText() {}

  /** Returns the value for the broker, such as {@code 604800000} for {@code 7d}. */
  public static String parse(String key, String value) {
    try {
      return Units.parse(key, value);
    } catch (IllegalArgumentException e) {
      throw new CommandException("invalid value for " + key + ": " + e.getMessage());
    }
  }

  /** Returns a stored value followed by its form with a unit, such as {@code 604800000 (7d)}. */
  public static String withUnit(String key, String value) {
    String formatted = Units.format(key, value);
    return formatted.equals(value) ? value : value + " (" + formatted + ")";
  }

  /** Returns the known keys that the user may have meant by an unknown one. */
  public static List<String> similar(String key, Collection<String> known) {
    return SimilarName.of(key, known)
        .map(List::of)
        .orElseGet(() ->
            known.stream()
                .filter(each -> each.contains(key) || key.contains(each))
                .sorted(Comparator.comparingInt(String::length))
                .limit(MAX_SUGGESTIONS)
                .toList());
  }
}
