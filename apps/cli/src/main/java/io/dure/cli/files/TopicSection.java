package io.dure.cli.files;

import io.dure.config.Scope;
import io.dure.config.TopicKeys;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

/** The section {@code topics}. */
final class TopicSection {
  private static final String PARTITIONS = "partitions";
  private static final String REPLICAS = "replicas";
  private static final List<String> KEYS = List.of(PARTITIONS, REPLICAS, "schema", "key-schema");
  static final String DEAD_LETTERS = TopicKeys.DEAD_LETTER_QUEUE.key();

  /**
   * @param isComplete false for a dead-letter topic that only a queue names, whose other settings
   *     are left alone
   */
  record Declared(
      Location at,
      Optional<Integer> partitions,
      Optional<Integer> replicas,
      Map<String, String> settings,
      boolean isComplete) {}

  final Map<String, Declared> declared = new TreeMap<>();

  TopicSection(ResourceFiles files, Problems problems) {
    var similar = new HashMap<String, String>();
    files.forEach(
        "topics",
        problems,
        (name, topic) -> {
          if (!name.matches("(?!\\.\\.?$)[a-zA-Z0-9._-]{1,249}")) {
            throw topic
                .at()
                .error(
                    "invalid topic name '%s'; use up to 249 letters, digits, '.', '_' and '-'"
                        .formatted(name));
          }
          String other = similar.put(name.replace('.', '_'), name);
          if (other != null) {
            throw topic
                .at()
                .error(
                    "%s collides with %s, because '.' and '_' are equivalent"
                        .formatted(name, other));
          }
          var settings = new TreeMap<String, String>();
          topic
              .entries()
              .forEach((key, value) -> {
                if (!KEYS.contains(key)) {
                  settings.put(
                      key,
                      SettingValues.parse(
                          SettingValues.find(Scope.TOPIC, key, value, KEYS), value));
                }
              });
          Optional<Integer> replicas = topic.get(REPLICAS).map(Yaml::count);
          if (replicas.orElse(1) > Short.MAX_VALUE) {
            throw topic.at().error("a topic cannot have " + replicas.get() + " replicas");
          }
          declared.put(
              name,
              new Declared(
                  topic.at(), topic.get(PARTITIONS).map(Yaml::count), replicas, settings, true));
        });
  }

  void addDeadLetterTopic(String name, Location at) {
    Declared topic =
        declared.computeIfAbsent(
            name,
            _ -> new Declared(at, Optional.empty(), Optional.empty(), new TreeMap<>(), false));
    topic.settings().putIfAbsent(DEAD_LETTERS, "true");
  }

  /**
   * Omits the throttles that Kafka's tools set for the duration of a reassignment, and the origin
   * of the schema IDs, which describes the records of one cluster.
   */
  static Map<String, String> managed(ClusterState.Topic topic) {
    var settings = new TreeMap<>(topic.settings());
    settings.keySet().removeIf(key -> key.endsWith(".throttled.replicas"));
    settings.remove(TopicKeys.REGISTRY_ID.key());
    return settings;
  }

  static Map<String, String> fields(
      Optional<Integer> partitions, Optional<Integer> replicas, Map<String, String> settings) {
    var fields = new LinkedHashMap<String, String>();
    partitions.ifPresent(it -> fields.put(PARTITIONS, it.toString()));
    replicas.ifPresent(it -> fields.put(REPLICAS, it.toString()));
    fields.putAll(SettingValues.withUnits(settings));
    return fields;
  }

  static void export(ClusterState state, Export export)
      throws ExecutionException, InterruptedException {
    var topics = state.topics(state.topicNames().stream().filter(export::includes).toList());
    export.checkFailures(topics);
    export.open("topics", state.hidingTopics(export.prefixes()));
    topics
        .found()
        .forEach((name, it) ->
            export.put(
                "topics",
                name,
                fields(Optional.of(it.partitions()), Optional.of(it.replicas()), managed(it))));
  }
}
