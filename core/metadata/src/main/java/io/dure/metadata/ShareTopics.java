package io.dure.metadata;

import static io.dure.text.ProgramName.DURE;

import io.dure.config.Setting;
import io.dure.config.ShareGroupKeys;
import io.dure.config.ShareKeys;
import io.dure.config.TopicKeys;
import io.dure.metadata.TopicOwner.Action;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The requirements for dead-letter topics and for topics with delivery times. The controller checks
 * them when a setting is changed. A partition leader checks them again before it writes a dead
 * letter, because the topic may have been deleted or changed since.
 *
 * @param startup the node's startup settings, keyed by the name of the broker setting
 */
public record ShareTopics(ClusterImage image, Map<String, String> startup) {
  /** The settings of a dead-letter topic that a broker creates. */
  public static final Map<String, String> DEAD_LETTER_SETTINGS =
      Map.of(TopicKeys.DEAD_LETTER_QUEUE.key(), "true", TopicKeys.CLEANUP_POLICY.key(), "delete");

  private static final Pattern TOPIC_NAME = Pattern.compile("(?!\\.{1,2}$)[a-zA-Z0-9._-]{1,249}");

  /** Returns why dead letters cannot be written to the topic now, with the remedy. */
  public Optional<String> deadLetterProblem(String name) {
    return deadLetterSettingProblem(name)
        .or(() ->
            image
                .topic(name)
                .flatMap(it -> Action.APPEND.rejection(image, it.id()))
                .map(TopicOwner.Rejection::reason));
  }

  /**
   * Returns why a group cannot name the topic for its dead letters. A mirror's read-only topic is
   * allowed, so that a queue has its dead-letter topic before it moves to this cluster.
   */
  public Optional<String> deadLetterSettingProblem(String name) {
    return nameProblem(name)
        .or(() ->
            image.topic(name).map(this::topicProblem).orElseGet(() -> Optional.of(missing(name))));
  }

  /** Returns whether the topic is missing and a broker may create it for dead letters. */
  public boolean createsDeadLetterTopic(String name) {
    return clusterWide(ShareKeys.DEAD_LETTER_AUTO_CREATE)
        && image.topic(name).isEmpty()
        && nameProblem(name).isEmpty();
  }

  private Optional<String> nameProblem(String name) {
    String key = ShareGroupKeys.DEAD_LETTER_TOPIC.key();
    if (name.startsWith("__")) {
      return Optional.of(key + ": DLQ topic name must not start with '__'");
    }
    if (!TOPIC_NAME.matcher(name).matches()) {
      return Optional.of(
          key
              + ": DLQ topic name is not valid. Use at most 249 ASCII letters, digits, '.', '_'"
              + " and '-'.");
    }
    String prefix = clusterWide(ShareKeys.DEAD_LETTER_PREFIX);
    return name.startsWith(prefix)
        ? Optional.empty()
        : Optional.of(
            ("The name of the dead-letter topic '%s' does not start with '%s'. Use a name with"
                    + " this prefix, or change the broker setting %s.")
                .formatted(name, prefix, ShareKeys.DEAD_LETTER_PREFIX.key()));
  }

  private String missing(String name) {
    return createsDeadLetterTopic(name)
        ? "The dead-letter topic '%s' has not been created yet.".formatted(name)
        : "The dead-letter topic '%s' does not exist. Create it: %s topic create %1$s -c %s=true"
            .formatted(name, DURE, TopicKeys.DEAD_LETTER_QUEUE.key());
  }

  private Optional<String> topicProblem(TopicImage topic) {
    if (isCompacted(topic.configs())) {
      return Optional.of(
          ("The dead-letter topic '%s' is compacted, so dead letters would be lost. Use another"
                  + " topic, or run: %s config set topic %1$s cleanup.policy=delete")
              .formatted(topic.name(), DURE));
    }
    return TopicKeys.DEAD_LETTER_QUEUE.get(topic.configs())
        ? Optional.empty()
        : Optional.of(
            "The topic '%s' does not accept dead letters. Run: %s config set topic %1$s %s=true"
                .formatted(topic.name(), DURE, TopicKeys.DEAD_LETTER_QUEUE.key()));
  }

  /** Returns why a topic cannot have these overrides, given the brokers' cleanup policy. */
  public Optional<String> compactionConflict(Map<String, String> overrides) {
    return excludingCompaction(overrides)
        .filter(_ -> isCompacted(overrides))
        .map(setting ->
            ("%s cannot be true for a compacted topic, because compaction would remove records"
                    + " before they are processed. Set cleanup.policy=delete for the topic.")
                .formatted(setting.key()));
  }

  /** Returns why the brokers' default cleanup policy cannot be changed to compaction. */
  public Optional<String> defaultCompactionConflict() {
    return image.topics().stream()
        .filter(topic -> !topic.configs().containsKey(TopicKeys.CLEANUP_POLICY.key()))
        .flatMap(topic ->
            excludingCompaction(topic.configs())
                .map(setting ->
                    ("The topic '%s' has %s=true and must not be compacted. Set"
                            + " cleanup.policy=delete for the topic first.")
                        .formatted(topic.name(), setting.key()))
                .stream())
        .findFirst();
  }

  private static Optional<Setting<Boolean>> excludingCompaction(Map<String, String> overrides) {
    return Stream.of(TopicKeys.DEAD_LETTER_QUEUE, TopicKeys.DELIVER_LATER)
        .filter(setting -> setting.get(overrides))
        .findFirst();
  }

  /** Returns whether any broker would compact a topic with these overrides. */
  private boolean isCompacted(Map<String, String> overrides) {
    Optional<List<String>> own = TopicKeys.CLEANUP_POLICY.in(overrides);
    if (own.isPresent()) {
      return own.get().contains("compact");
    }
    Setting<List<String>> policy = TopicKeys.CLEANUP_POLICY.synonym().orElseThrow();
    return clusterWide(policy).contains("compact")
        || image.brokers().stream()
            .flatMap(broker -> policy.in(image.configs().ofBroker(broker.node())).stream())
            .anyMatch(value -> value.contains("compact"));
  }

  private <T> T clusterWide(Setting<T> setting) {
    return setting.in(image.configs().ofAllBrokers()).orElseGet(() -> setting.get(startup));
  }
}
