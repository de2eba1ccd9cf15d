package io.dure.rpc;

import io.dure.text.LinearPattern;
import io.dure.text.SimilarName;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The topics that an operator's patterns select. */
public sealed interface TopicSelection {
  /** The maximum number of patterns that are not names of topics. */
  int MAX_PATTERNS = 100;

  int MAX_PATTERN_CHARS = 1_000;

  /** The selected names, in ascending order. */
  record Selected(List<String> topics) implements TopicSelection {}

  /** A pattern is invalid or matches no topic. */
  record Rejected(String message) implements TopicSelection {}

  /**
   * Selects among the topics of a mirror. A pattern that is the name of a topic selects only that
   * topic, so that {@code a.b} does not also select {@code a-b}.
   *
   * @param patterns regular expressions that must match a whole name; empty for all topics
   */
  static TopicSelection of(String mirror, Collection<String> topics, List<String> patterns) {
    return among("mirror '" + mirror + "'", topics, patterns);
  }

  /** Like {@link #of}, for the topics of any {@code owner}, which a message names. */
  static TopicSelection among(String owner, Collection<String> topics, List<String> patterns) {
    var known = new TreeSet<>(topics);
    if (patterns.isEmpty()) {
      return new Selected(List.copyOf(known));
    }
    var selected = new TreeSet<>(patterns);
    selected.retainAll(known);
    List<String> expressions = patterns.stream().filter(it -> !known.contains(it)).toList();
    if (expressions.size() > MAX_PATTERNS) {
      return new Rejected("Use at most " + MAX_PATTERNS + " topic patterns.");
    }
    for (String expression : expressions) {
      Optional<String> error = LinearPattern.validationError(expression, MAX_PATTERN_CHARS);
      if (error.isPresent()) {
        return new Rejected("The topic pattern '%s' %s.".formatted(expression, error.get()));
      }
      List<String> matches = known.stream().filter(LinearPattern.of(expression)::matches).toList();
      if (matches.isEmpty()) {
        return new Rejected(
            "No topic of %s matches '%s'.%s"
                .formatted(owner, expression, suggestion(expression, known)));
      }
      selected.addAll(matches);
    }
    return new Selected(List.copyOf(selected));
  }

  private static String suggestion(String expression, Set<String> topics) {
    if (expression.contains("*") && !expression.contains(".*")) {
      return " A pattern is a regular expression: use .* for any characters.";
    }
    // The comparison takes quadratic time, so names of a very different length are left out.
    List<String> candidates =
        topics.stream().filter(it -> Math.abs(it.length() - expression.length()) <= 2).toList();
    return SimilarName.of(expression, candidates).map(it -> " Did you mean " + it + "?").orElse("");
  }
}
