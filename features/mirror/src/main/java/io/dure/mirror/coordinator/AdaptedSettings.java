package io.dure.mirror.coordinator;

import io.dure.config.TopicKeys;
import io.dure.mirror.core.CopiedSettings;
import io.dure.mirror.source.Source;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The overrides of the source's topics that the copies deliberately lack, or have with another
 * value.
 */
final class AdaptedSettings {
  private static final int MAX_NAMED_TOPICS = 5;

  private record Change(String key, String description) {}

  private final Map<String, List<Change>> byTopic = new TreeMap<>();

  /**
   * @param overrides those of the copy
   */
  void onRead(
      String topic,
      Map<String, Source.SettingValue> source,
      CopiedSettings copied,
      Map<String, String> overrides) {
    List<Change> changes = new ArrayList<>();
    source.forEach((key, it) -> {
      String value = copied.values().getOrDefault(key, it.value());
      if (copied.omitted().contains(key) && !value.equals(overrides.get(key))) {
        changes.add(new Change(key, "is not copied, so this cluster's value applies"));
      } else if (key.equals(TopicKeys.SEGMENT_BYTES.key()) && !value.equals(it.value())) {
        changes.add(new Change(key, "is raised to this cluster's minimum of " + value));
      }
    });
    byTopic.put(topic, changes);
  }

  void retain(Set<String> topics) {
    byTopic.keySet().retainAll(topics);
  }

  /** Returns one note for each setting, because the number of stored findings is limited. */
  List<MirrorFinding> notes(Set<String> topics) {
    Map<Change, List<String>> affected = new TreeMap<>(Comparator.comparing(Change::key));
    byTopic.forEach((topic, changes) -> {
      if (topics.contains(topic)) {
        changes.forEach(it -> affected.computeIfAbsent(it, _ -> new ArrayList<>()).add(topic));
      }
    });
    return affected.entrySet().stream().map(it -> note(it.getKey(), it.getValue())).toList();
  }

  private static MirrorFinding note(Change change, List<String> topics) {
    int named = Math.min(topics.size(), MAX_NAMED_TOPICS);
    String text =
        "The setting %s %s. Topics: %s%s."
            .formatted(
                Messages.quoted(change.key()),
                change.description(),
                String.join(", ", topics.subList(0, named)),
                named < topics.size() ? " and " + (topics.size() - named) + " more" : "");
    return Code.SETTINGS_NOT_COPIED.of(change.key(), text).in(topics).advisory(true);
  }
}
