package io.dure.controller.state;

import io.dure.controller.api.CommandResult;
import io.dure.wire.WireError;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** The rules for topic names, which are those of Apache Kafka. */
public final class TopicNames {
  private static final int MAX_LENGTH = 249;

  /**
   * The name of the metadata log, whose directory is named like that of a topic's first partition.
   */
  private static final String METADATA = "__cluster_metadata";

  private TopicNames() {}

  /** Returns why a topic with this name cannot be created; empty if it can. */
  public static Optional<CommandResult.Result> rejection(String name, ControllerContext context) {
    if (name.equals(METADATA)) {
      return Optional.of(
          CommandResult.Result.rejected(
              WireError.INVALID_REQUEST, "Creation of internal topic " + name + " is prohibited."));
    }
    Optional<String> illegal = validationError(name);
    if (illegal.isPresent()) {
      return Optional.of(
          CommandResult.Result.rejected(
              WireError.INVALID_TOPIC_EXCEPTION, "Topic name is invalid: " + illegal.get()));
    }
    if (context.image().topic(name).isPresent()) {
      return Optional.of(
          CommandResult.Result.rejected(
              WireError.TOPIC_ALREADY_EXISTS, "Topic '" + name + "' already exists."));
    }
    // Topics whose names differ only in '.' and '_' would have the same names in metrics.
    return context
        .similarTopic(name)
        .map(other ->
            CommandResult.Result.rejected(
                WireError.INVALID_TOPIC_EXCEPTION,
                "Topic '" + name + "' collides with existing topic: " + other));
  }

  public static boolean isValid(String name) {
    return validationError(name).isEmpty();
  }

  /** Returns why the name is invalid; empty if it is valid. */
  public static Optional<String> validationError(String name) {
    if (name.isEmpty()) {
      return Optional.of("the empty string is not allowed");
    }
    if (name.equals(".") || name.equals("..")) {
      return Optional.of("'" + name + "' is not allowed");
    }
    if (name.length() > MAX_LENGTH) {
      return Optional.of(
          "the length of '" + name + "' is longer than the max allowed length " + MAX_LENGTH);
    }
    if (!name.chars().allMatch(TopicNames::isLegal)) {
      return Optional.of(
          "'"
              + name
              + "' contains one or more characters other than ASCII alphanumerics, '.', '_' and"
              + " '-'");
    }
    return Optional.empty();
  }

  private static boolean isLegal(int c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || c == '.'
        || c == '_'
        || c == '-';
  }

  static String canonical(String name) {
    return name.replace('.', '_');
  }

  /** Returns the names that occur more than once. */
  public static Set<String> duplicates(Iterable<String> names) {
    Set<String> seen = new HashSet<>();
    Set<String> duplicates = new HashSet<>();
    for (String name : names) {
      if (!seen.add(name)) {
        duplicates.add(name);
      }
    }
    return duplicates;
  }
}
