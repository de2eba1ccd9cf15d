package io.dure.cli.files;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.SettingText;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A value in a YAML file. Every scalar is text, whatever it looks like, so {@code 007} and {@code
 * on} are names; the key alone decides how a value is parsed. The accessors throw a {@link
 * CommandException} with the location if the value has another form.
 *
 * @param at the line of the value's key, or of the value itself in a list
 */
record Yaml(Location at, Value value) {
  sealed interface Value {}

  record Text(String text) implements Value {}

  record Items(List<Yaml> items) implements Value {}

  record Entries(Map<String, Yaml> entries) implements Value {}

  /**
   * @param isExplicit true for {@code null}, false if nothing follows the key
   */
  record Nothing(boolean isExplicit) implements Value {}

  boolean isNothing() {
    return value instanceof Nothing;
  }

  String text() {
    if (value instanceof Text(String text)) {
      return text;
    }
    throw at.error(
        isNothing() ? "the value is missing" : "expected a single value, not a list or mapping");
  }

  /** Converts the text, and adds the location to the parser's error. */
  <T> T parse(Function<String, T> parser) {
    String text = text();
    try {
      return parser.apply(text);
    } catch (CommandException | IllegalArgumentException e) {
      throw at.error(String.valueOf(e.getMessage()));
    }
  }

  int count() {
    if (!text().matches("[1-9]\\d{0,8}")) {
      throw at.error("expected a positive whole number, but got " + text());
    }
    return Integer.parseInt(text());
  }

  boolean isTrue() {
    if (!text().matches("(?i)true|false")) {
      throw at.error("expected true or false, but got " + text());
    }
    return Boolean.parseBoolean(text());
  }

  /** Returns a file that is named relative to the YAML file. */
  Path path() {
    return parse(it -> at.file().resolveSibling(it));
  }

  /** Returns the items of a list. Any other value is a list of one item. */
  List<Yaml> items() {
    return value instanceof Items(List<Yaml> items)
        ? items
        : isNothing() ? List.of() : List.of(this);
  }

  Map<String, Yaml> entries() {
    return switch (value) {
      case Entries(Map<String, Yaml> entries) -> entries;
      case Nothing _ -> Map.of();
      case Text(String _), Items _ ->
          throw at.error(
              "expected a mapping with a space after each colon, as in KEY: VALUE, but got a "
                  + (value instanceof Text ? "single value" : "list"));
    };
  }

  /** Returns the entries of a mapping that may have only these keys. */
  Map<String, Yaml> entries(Collection<String> known) {
    entries()
        .forEach((key, entry) -> {
          if (!known.contains(key)) {
            throw entry.unknown(key, known);
          }
        });
    return entries();
  }

  Optional<Yaml> get(String key) {
    return Optional.ofNullable(entries().get(key));
  }

  /** Returns the items of the list under a key; none if the key is absent. */
  List<Yaml> items(String key) {
    return get(key).map(Yaml::items).orElse(List.of());
  }

  Yaml required(String key) {
    return get(key).orElseThrow(() -> at.error("the key " + key + " is missing"));
  }

  CommandException unknown(String key, Collection<String> known) {
    List<String> similar = key.contains(":") ? List.of() : SettingText.similar(key, known);
    String hint = "; valid keys: " + String.join(", ", known);
    if (key.contains(":") || key.contains("=")) {
      hint = "; write KEY: VALUE, with a space after the colon";
    } else if (!similar.isEmpty()) {
      hint = " (did you mean " + String.join(", ", similar) + "?)";
    } else if (known.size() > 20) {
      hint = "";
    }
    // What follows a misplaced colon may be a secret.
    return at.error("unknown key " + key.replaceFirst("(?s)([:=]).*", "$1...") + hint);
  }

  /** Merges mappings key by key. Any other override replaces, and {@code null} removes the key. */
  Yaml with(Yaml override) {
    if (!(override.value instanceof Entries)) {
      return override.isNothing() ? this : override;
    }
    var merged = new LinkedHashMap<>(value instanceof Entries ? entries() : Map.<String, Yaml>of());
    override
        .entries()
        .forEach((key, entry) -> {
          if (entry.value.equals(new Nothing(true))) {
            merged.remove(key);
          } else {
            merged.merge(key, entry, Yaml::with);
          }
        });
    return new Yaml(at, new Entries(merged));
  }
}
