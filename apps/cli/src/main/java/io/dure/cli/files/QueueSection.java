package io.dure.cli.files;

import static io.dure.text.Json.object;

import io.dure.admin.DeadLetterSetup;
import io.dure.cli.client.ShareGroups;
import io.dure.cli.queue.QueueSettingOptions;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.ShareGroupKeys;
import io.dure.text.Units;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The section {@code queues}, with the keys and the defaults of {@code dure queue create}. */
final class QueueSection {
  static final String START = ShareGroupKeys.OFFSET_RESET.key();
  static final String DEAD_LETTERS = ShareGroupKeys.DEAD_LETTER_TOPIC.key();
  private static final String COPY = ShareGroupKeys.DEAD_LETTER_COPY.key();
  private static final String NONE = "none";

  /** The settings by their short keys. */
  private static final Map<String, String> SHORT =
      Map.of(
          "retry-delay", ShareGroupKeys.RETRY_DELAY_MS.key(),
          "max-retry-delay", ShareGroupKeys.RETRY_DELAY_MAX_MS.key(),
          "delivery-limit", ShareGroupKeys.DELIVERY_LIMIT.setting().key(),
          "lock", ShareGroupKeys.LOCK_DURATION_MS.setting().key(),
          "ordering", ShareGroupKeys.ORDERING.key(),
          "start", START,
          "dead-letter-topic", DEAD_LETTERS);

  record Declared(Location at, NavigableSet<String> topics, Map<String, String> settings) {}

  final Map<String, Declared> declared = new TreeMap<>();

  QueueSection(ResourceFiles files, Problems problems) {
    List<String> keys = Stream.concat(Stream.of("topics"), SHORT.keySet().stream()).toList();
    files.forEach(
        "queues",
        problems,
        (name, queue) -> {
          var settings = new TreeMap<String, String>();
          queue
              .entries()
              .forEach((key, value) -> {
                if (!key.equals("topics")) {
                  Setting<?> setting =
                      SettingValues.find(Scope.GROUP, SHORT.getOrDefault(key, key), value, keys);
                  String text =
                      key.equals("start")
                          ? value.parse(QueueSettingOptions::offsetReset)
                          : SettingValues.parse(setting, value);
                  if (settings.put(
                          setting.key(),
                          key.equals("dead-letter-topic") && text.equals(NONE) ? "" : text)
                      != null) {
                    throw value.at().error(setting.key() + " is set twice");
                  }
                }
              });
          var topics = new TreeSet<String>();
          queue.required("topics").items().forEach(it -> topics.add(it.text()));
          declared.put(name, new Declared(queue.at(), topics, settings));
        });
  }

  /** Passes on the dead-letter topics that the files name themselves. */
  void forEachDeadLetterTopic(BiConsumer<String, Location> action) {
    declared.values().stream()
        .filter(it -> !it.settings().getOrDefault(DEAD_LETTERS, "").isEmpty())
        .forEach(it -> action.accept(it.settings().getOrDefault(DEAD_LETTERS, ""), it.at()));
  }

  /** Fills in the defaults, and declares the dead-letter topics. */
  void complete(Plan plan, TopicSection topics) throws InterruptedException {
    if (declared.isEmpty()) {
      return;
    }
    DeadLetterSetup setup =
        ShareGroups.deadLetterSetup(plan.state.admin, plan.state.cluster.timeoutMs);
    declared.forEach((name, queue) -> {
      queue.settings().putIfAbsent(START, ShareGroupKeys.EARLIEST);
      String topic = queue.settings().computeIfAbsent(DEAD_LETTERS, _ -> setup.defaultTopic(name));
      if (topic.isEmpty()) {
        return;
      }
      queue.settings().putIfAbsent(COPY, "true");
      setup
          .rejection(topic, queue.topics())
          .ifPresentOrElse(
              it -> plan.problems.add(queue.at().error(it)),
              () -> topics.addDeadLetterTopic(topic, queue.at()));
    });
  }

  /** Omits the author, which the broker sets, and values that mean the same as none. */
  static Map<String, String> effective(Map<String, String> settings) {
    Map<String, String> effective = SettingValues.normalize(Scope.GROUP, settings);
    effective.remove(ShareGroupKeys.DEAD_LETTER_AUTHOR.key());
    effective.computeIfPresent(
        START,
        (_, it) -> ShareGroupKeys.resetDuration(it).map(age -> "by_duration:" + age).orElse(it));
    effective
        .entrySet()
        .removeIf(it ->
            Settings.find(Scope.GROUP, it.getKey())
                .filter(setting -> setting.synonym().isEmpty() && setting.isDefault(it.getValue()))
                .isPresent());
    return effective;
  }

  /** Returns effective settings as a file declares them. */
  static Map<String, String> fields(Map<String, String> effective) {
    Map<String, String> fields = new TreeMap<>(SettingValues.withUnits(effective));
    fields.putIfAbsent(START, "latest");
    fields.remove(START, ShareGroupKeys.EARLIEST);
    fields.computeIfPresent(
        START,
        (_, it) ->
            ShareGroupKeys.resetDuration(it)
                .map(age ->
                    Units.format("age.ms", "" + age.toMillis()).replaceFirst("(?<=\\d)$", "ms"))
                .orElse(it));
    if (fields.putIfAbsent(DEAD_LETTERS, NONE) != null) {
      fields.putIfAbsent(COPY, "false");
      fields.remove(COPY, "true");
    }
    SHORT.forEach((name, key) ->
        Optional.ofNullable(fields.remove(key)).ifPresent(it -> fields.put(name, it)));
    return fields;
  }

  static void export(ClusterState state, Export export)
      throws ExecutionException, InterruptedException {
    var queues = state.queues(state.queueNames().stream().filter(export::includes).toList());
    export.checkFailures(queues);
    export.open(
        "queues",
        state.hidingGroups(
            export.prefixes().stream().filter(it -> !it.startsWith("dlq.")).toList()));
    queues
        .found()
        .forEach((name, it) -> {
          Map<String, Object> queue = object("topics", it.lags().keySet());
          queue.putAll(fields(effective(it.settings())));
          export.put("queues", name, queue);
        });
  }
}
