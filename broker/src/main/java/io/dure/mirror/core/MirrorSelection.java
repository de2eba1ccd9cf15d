package io.dure.mirror.core;

import io.dure.model.MirrorOptions;
import io.dure.text.LinearPattern;
import io.dure.text.PrintableText;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The topics and groups of a source that a mirror copies. Immutable. */
public final class MirrorSelection {
  private static final int MAX_PATTERN_CHARS = 4_096;

  /** Limits the time to match one name against all patterns, which runs on an event loop. */
  private static final long MAX_STEPS = 20_000;

  /** The topics that hold the state of the source's brokers. Not all are marked as internal. */
  private static final Set<String> INTERNAL =
      Set.of(
          "__cluster_metadata",
          "__consumer_offsets",
          "__remote_log_metadata",
          "__share_group_state",
          "__transaction_state");

  private final List<LinearPattern> topics;
  private final List<LinearPattern> excludedTopics;
  private final List<LinearPattern> groups;

  private MirrorSelection(MirrorOptions options) {
    topics = compile(options.topics());
    excludedTopics = compile(options.excludedTopics());
    groups = compile(options.groups());
  }

  /** Compiles options that have no {@link #rejection}. */
  public static MirrorSelection of(MirrorOptions options) {
    return new MirrorSelection(options);
  }

  /** Returns why the patterns are invalid, as a sentence, or empty if they are valid. */
  public static Optional<String> rejection(MirrorOptions options) {
    long steps = 0;
    for (List<String> patterns :
        List.of(options.topics(), options.excludedTopics(), options.groups())) {
      for (String pattern : patterns) {
        Optional<String> error = LinearPattern.validationError(pattern, MAX_PATTERN_CHARS);
        if (error.isPresent()) {
          return Optional.of(
              "The pattern '%s' %s.".formatted(PrintableText.escape(pattern), error.get()));
        }
        steps += LinearPattern.of(pattern).steps();
        if (steps > MAX_STEPS) {
          return Optional.of(
              "The patterns expand to more than %d steps. Use fewer or shorter patterns."
                  .formatted(MAX_STEPS));
        }
      }
    }
    return Optional.empty();
  }

  private static List<LinearPattern> compile(List<String> patterns) {
    return patterns.stream().map(LinearPattern::of).toList();
  }

  /**
   * Returns whether the topic is copied.
   *
   * @param internal whether the source marks the topic as internal
   */
  public boolean copiesTopic(String name, boolean internal) {
    return !internal
        && !INTERNAL.contains(name)
        && (topics.isEmpty() || matches(topics, name))
        && !matches(excludedTopics, name);
  }

  public boolean copiesGroup(String id) {
    return groups.isEmpty() || matches(groups, id);
  }

  private static boolean matches(List<LinearPattern> patterns, String name) {
    return patterns.stream().anyMatch(pattern -> pattern.matches(name));
  }
}
