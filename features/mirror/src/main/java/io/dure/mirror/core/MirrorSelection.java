package io.dure.mirror.core;

import io.dure.metadata.TopicOwner;
import io.dure.model.MirrorOptions;
import io.dure.text.LinearPattern;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/** The topics and groups of a source that a mirror copies. Immutable. */
public final class MirrorSelection {
  /** Further topics that hold the state of the source's brokers, and may not be marked internal. */
  private static final Set<String> INTERNAL = Set.of("__cluster_metadata", "__remote_log_metadata");

  private final List<LinearPattern> topics;
  private final List<LinearPattern> excludedTopics;
  private final List<LinearPattern> groups;

  private MirrorSelection(MirrorOptions options) {
    topics = compile(options.topics());
    excludedTopics = compile(options.excludedTopics());
    groups = compile(options.groups());
  }

  /** Compiles options that have no {@link MirrorOptions#rejection}. */
  public static MirrorSelection of(MirrorOptions options) {
    return new MirrorSelection(options);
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
        && !TopicOwner.isInternal(name)
        && !INTERNAL.contains(name)
        && (topics.isEmpty() || matches(topics, name))
        && !matches(excludedTopics, name);
  }

  public boolean copiesGroup(String id) {
    return groups.isEmpty() || matches(groups, id);
  }

  /** Returns the valid patterns that match none of the names. */
  public static List<String> unmatched(List<String> patterns, Collection<String> names) {
    return patterns.stream()
        .filter(it -> names.stream().noneMatch(LinearPattern.of(it)::matches))
        .toList();
  }

  private static boolean matches(List<LinearPattern> patterns, String name) {
    return patterns.stream().anyMatch(pattern -> pattern.matches(name));
  }
}
