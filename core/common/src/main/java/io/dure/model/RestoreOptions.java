package io.dure.model;

import io.dure.codec.Tag;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a restore takes from its point. The tagged fields default to the behavior of release 0.2.0.
 *
 * @param topic the first of {@code topics}, which is the only one that release 0.2.0 knows
 * @param newName the name of the only selected topic in this cluster, if it is to differ
 * @param settings topic settings that replace those in the point
 * @param withoutUsers whether the users are omitted, so that no secret is needed
 * @param topics the selected topics; empty for all
 * @param excluded the topics that are omitted if none is selected
 * @param groups whether the positions of groups and queues in the restored topics are restored. By
 *     default, they are if no topic is selected
 * @param withMetadata whether a selection of topics comes with the settings, ACLs, quotas and users
 */
public record RestoreOptions(
    Optional<String> topic,
    Optional<String> newName,
    Map<String, String> settings,
    boolean withoutUsers,
    @Tag(0) List<String> topics,
    @Tag(1) List<String> excluded,
    @Tag(2) Optional<Boolean> groups,
    @Tag(3) boolean withMetadata) {
  public static final RestoreOptions CLUSTER = of(List.of());

  /** Gives options with the same meaning the same fields. */
  public RestoreOptions {
    topics = topics.isEmpty() ? topic.stream().toList() : topics.stream().distinct().toList();
    topic = topics.stream().findFirst();
    groups = Optional.of(groups.orElse(topics.isEmpty()));
    withMetadata &= !topics.isEmpty();
  }

  /** Selects these topics, or all if there are none, with the positions of their groups. */
  public static RestoreOptions of(List<String> topics) {
    Optional<String> none = Optional.empty();
    return new RestoreOptions(
        none, none, Map.of(), false, topics, List.of(), Optional.of(true), false);
  }

  /** Returns these options with another name for the topic. */
  public RestoreOptions as(String name) {
    return new RestoreOptions(
        topic, Optional.of(name), settings, withoutUsers, topics, excluded, groups, withMetadata);
  }

  public RestoreOptions withoutGroups() {
    return new RestoreOptions(
        topic, newName, settings, withoutUsers, topics, excluded, Optional.of(false), withMetadata);
  }

  /** Returns these options with further excluded topics. */
  public RestoreOptions excluding(List<String> names) {
    List<String> all = Stream.concat(excluded.stream(), names.stream()).distinct().toList();
    return new RestoreOptions(
        topic, newName, settings, withoutUsers, topics, all, groups, withMetadata);
  }

  /** Returns whether a restore with these options is expected to have the topic. */
  public boolean selects(String name) {
    return topics.isEmpty() ? !excluded.contains(name) : topics.contains(name);
  }

  public RestoreOptions omittingUsers() {
    return new RestoreOptions(
        topic, newName, settings, true, topics, excluded, groups, withMetadata);
  }

  public boolean hasGroups() {
    return groups.orElseThrow();
  }

  /** Returns whether the settings, ACLs, quotas and users are restored. */
  public boolean hasMetadata() {
    return topics.isEmpty() || withMetadata;
  }
}
