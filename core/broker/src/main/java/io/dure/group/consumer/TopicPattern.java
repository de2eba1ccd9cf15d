package io.dure.group.consumer;

import io.dure.text.LinearPattern;
import java.util.Optional;

/** Validates a topic pattern, which uses RE2 syntax as in Kafka. */
final class TopicPattern {
  private TopicPattern() {}

  /** Returns the reason the pattern is invalid, or empty if it is valid. */
  static Optional<String> validationError(String regex, int maxChars) {
    String what =
        regex.length() > maxChars ? "SubscribedTopicRegex" : "SubscribedTopicRegex `" + regex + "`";
    return LinearPattern.validationError(regex, maxChars).map(fault -> what + " " + fault + ".");
  }
}
