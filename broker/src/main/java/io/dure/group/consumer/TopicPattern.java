package io.dure.group.consumer;

import io.dure.base.LinearPattern;
import java.util.Optional;

/** Checks a pattern of topic names, which is in RE2 syntax as in Kafka. */
final class TopicPattern {
  private TopicPattern() {}

  /** Returns why the pattern is refused; empty if it is valid. */
  static Optional<String> complaint(String regex, int maxChars) {
    String what =
        regex.length() > maxChars ? "SubscribedTopicRegex" : "SubscribedTopicRegex `" + regex + "`";
    return LinearPattern.fault(regex, maxChars).map(fault -> what + " " + fault + ".");
  }
}
