package io.dure.controller.mirror;

import io.dure.base.TopicId;
import io.dure.config.TopicKeys;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.TopicSettings;
import io.dure.metadata.backup.TieredTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The changes that give a topic the settings of its source. Overrides that a mirror never copies
 * are kept.
 *
 * @param changes the valid changes; an empty value removes an override
 * @param rejected the reason for each setting that cannot be changed
 */
record FollowedSettings(Map<String, Optional<String>> changes, Map<String, String> rejected) {

  /** Returns the changes for a topic with these overrides. */
  static FollowedSettings of(
      ControllerContext context, MirrorChange.FollowedTopic source, Map<String, String> overrides) {
    Map<String, Optional<String>> wanted = new TreeMap<>();
    overrides.keySet().stream()
        .filter(key -> TopicKeys.isCopied(key) && !source.settings().containsKey(key))
        .forEach(key -> wanted.put(key, Optional.empty()));
    source
        .settings()
        .forEach((key, value) -> {
          if (!value.equals(overrides.get(key))) {
            wanted.put(key, Optional.of(value));
          }
        });
    if (wanted.isEmpty() || rejection(context, source.id(), overrides, wanted).isEmpty()) {
      return new FollowedSettings(wanted, Map.of());
    }
    Map<String, Optional<String>> changes = new TreeMap<>();
    Map<String, String> rejected = new TreeMap<>();
    // A value may be valid only after another has changed, as with the two compaction lags.
    for (int pass = 0; pass < 2; pass++) {
      rejected.clear();
      wanted.forEach((key, value) -> {
        changes.put(key, value);
        rejection(context, source.id(), overrides, changes)
            .ifPresent(why -> {
              changes.remove(key);
              rejected.put(key, why);
            });
      });
    }
    return new FollowedSettings(changes, rejected);
  }

  List<MirrorChange.Problem> problems(String topic) {
    return rejected.entrySet().stream()
        .map(it ->
            "The setting %.100s cannot be copied: %.500s".formatted(it.getKey(), it.getValue()))
        .map(it -> new MirrorChange.Problem(topic, it))
        .toList();
  }

  private static Optional<String> rejection(
      ControllerContext context,
      TopicId topic,
      Map<String, String> overrides,
      Map<String, Optional<String>> changes) {
    Map<String, String> after = new TreeMap<>(overrides);
    List<MetadataRecord> records = new ArrayList<>();
    changes.forEach((key, value) -> {
      value.ifPresentOrElse(text -> after.put(key, text), () -> after.remove(key));
      records.add(new MetadataRecord.TopicConfigured(topic, key, value));
    });
    Map<String, Optional<String>> values = new TreeMap<>();
    after.forEach((key, value) -> values.put(key, Optional.of(value)));
    return TopicSettings.rejection(values)
        .or(() -> context.shareTopics().compactionConflict(after))
        .or(() ->
            TieredTopics.rejection(context.image(), overrides, context.effectiveSettings(after)))
        .or(() -> context.levelRejection(records).flatMap(CommandResult.Result::message));
  }
}
