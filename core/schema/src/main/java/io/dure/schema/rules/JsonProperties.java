package io.dure.schema.rules;

import com.google.re2j.Pattern;
import io.dure.text.LinearPattern;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the schemas that apply to a property. Patterns are matched with RE2, which takes linear
 * time. The result is unknown if RE2 lacks the syntax, or if it may differ from a validator's.
 */
final class JsonProperties {
  private static final int MAX_PATTERN_CHARS = 1_000;

  private final Limits limits;
  private final Map<String, Optional<Pattern>> patterns = new HashMap<>();

  JsonProperties(Limits limits) {
    this.limits = limits;
  }

  /** Returns the schemas that are known to apply, which suits a writer. */
  List<Subschema> certain(Collection<Subschema> objects, String name) {
    return objects.stream()
        .flatMap(object -> find(object, name, false, Set.of()).stream())
        .toList();
  }

  /** Returns the schemas that may apply, which suits a reader. */
  List<Subschema> possible(Subschema object, String name, Set<String> exceptPatterns) {
    return find(object, name, true, exceptPatterns);
  }

  private List<Subschema> find(
      Subschema object, String name, boolean ifUnknown, Set<String> exceptPatterns) {
    limits.step(1 + name.length() / 256);
    var found = new ArrayList<Subschema>();
    Subschema declared = object.children("properties").get(name);
    boolean additional = declared == null;
    if (declared != null) {
      found.add(declared);
    }
    for (var pattern : object.children("patternProperties").entrySet()) {
      Optional<Boolean> matches = matches(pattern.getKey(), name);
      if (matches.orElse(ifUnknown) && !exceptPatterns.contains(pattern.getKey())) {
        found.add(pattern.getValue());
      }
      additional &= !matches.orElse(!ifUnknown);
    }
    if (additional) {
      found.add(object.child("additionalProperties"));
    }
    found.removeIf(Subschema.ANYTHING::equals);
    return found;
  }

  private Optional<Boolean> matches(String regex, String text) {
    Optional<Pattern> pattern = patterns.computeIfAbsent(regex, this::compile);
    limits.step(1 + (1L + text.length()) * pattern.map(Pattern::programSize).orElse(1) / 64);
    return pattern
        .filter(_ -> text.chars().allMatch(c -> c >= ' ' && c <= '~'))
        .map(it -> it.matcher(text).find());
  }

  private Optional<Pattern> compile(String regex) {
    Optional<Pattern> pattern =
        LinearPattern.validationError(regex, MAX_PATTERN_CHARS).isPresent()
            ? Optional.empty()
            : Optional.of(Pattern.compile(regex));
    limits.step(100 + 10L * pattern.map(Pattern::programSize).orElse(0));
    return pattern;
  }
}
