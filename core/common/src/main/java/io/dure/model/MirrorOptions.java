package io.dure.model;

import io.dure.codec.Tag;
import io.dure.text.LinearPattern;
import io.dure.text.PrintableText;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The resources that a mirror copies, and its rate limit. Patterns are regular expressions that
 * must match the whole name ({@link LinearPattern}).
 *
 * @param topics the patterns of the topics to copy; all topics if empty
 * @param excludedTopics the patterns of the topics that are never copied
 * @param groups the patterns of the groups whose offsets are copied; all groups if empty
 * @param bytesPerSecond the maximum rate at which each broker fetches from the source
 * @param wideAcls whether ACLs are copied unchanged, instead of only for the copied resources
 * @param stopOnDeleted whether a partition always stops if the source deletes records before they
 *     are copied
 */
public record MirrorOptions(
    List<String> topics,
    List<String> excludedTopics,
    List<String> groups,
    boolean copyAcls,
    long bytesPerSecond,
    @Tag(1) boolean wideAcls,
    @Tag(2) boolean stopOnDeleted) {
  public static final long DEFAULT_BYTES_PER_SECOND = 100L << 20;

  private static final int MAX_PATTERN_CHARS = 4_096;

  /** Limits the time to match one name against all patterns, which runs on an event loop. */
  private static final long MAX_STEPS = 20_000;

  public static final MirrorOptions DEFAULTS =
      new MirrorOptions(
          List.of(), List.of(), List.of(), true, DEFAULT_BYTES_PER_SECOND, false, false);

  public MirrorOptions {
    topics = List.copyOf(topics);
    excludedTopics = List.copyOf(excludedTopics);
    groups = List.copyOf(groups);
  }

  /** Returns why the options are invalid, as a sentence, or empty if they are valid. */
  public Optional<String> rejection() {
    long steps = 0;
    for (String pattern :
        Stream.of(topics, excludedTopics, groups).flatMap(List::stream).toList()) {
      Optional<String> error = LinearPattern.validationError(pattern, MAX_PATTERN_CHARS);
      if (error.isPresent()) {
        String why = error.get() + (pattern.startsWith("*") ? ". For any text, use '.*'." : ".");
        return Optional.of("The pattern '%.100s' %s".formatted(PrintableText.escape(pattern), why));
      }
      steps += LinearPattern.of(pattern).steps();
      if (steps > MAX_STEPS) {
        return Optional.of(
            "The patterns are too many or too long. Use fewer, such as one for each prefix.");
      }
    }
    return bytesPerSecond > 0
        ? Optional.empty()
        : Optional.of("The rate limit must be positive. To stop copying, pause the mirror.");
  }

  /** Describes all options except the rate limit, for messages and the audit log. */
  public String selectionText() {
    return (topics.isEmpty() ? "all topics" : "topics " + String.join(", ", topics))
        + (excludedTopics.isEmpty() ? "" : " except " + String.join(", ", excludedTopics))
        + (groups.isEmpty() ? "" : ", groups " + String.join(", ", groups))
        + (copyAcls ? "" : ", without ACLs")
        + (wideAcls ? ", with wide ACLs" : "")
        + (stopOnDeleted ? ", stopping at deleted records" : "");
  }

  public MirrorOptions withRate(long limit) {
    return new MirrorOptions(
        topics, excludedTopics, groups, copyAcls, limit, wideAcls, stopOnDeleted);
  }
}
