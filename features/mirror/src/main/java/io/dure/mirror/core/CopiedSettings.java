package io.dure.mirror.core;

import io.dure.config.Setting;
import io.dure.config.TopicKeys;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The settings of a source's topic, translated for this cluster. The controller validates the
 * values.
 *
 * @param values the overrides of the copy, sorted by key. All keys satisfy {@link
 *     TopicKeys#isCopied}
 * @param omitted the sorted keys that the source's topic overrides and that are not copied
 */
public record CopiedSettings(Map<String, String> values, List<String> omitted) {
  /** Kafka 3.6 replaced this setting with one limit for each direction. */
  private static final String TIMESTAMP_DIFFERENCE = "message.timestamp.difference.max.ms";

  private static final String UNLIMITED = Long.toString(Long.MAX_VALUE);
  private static final int MIN_SEGMENT_BYTES = 1 << 20;

  /**
   * Translates the settings of a topic.
   *
   * @param effective the effective values on the source
   * @param overridden the keys that are set on the topic itself
   */
  public static CopiedSettings of(Map<String, String> effective, Set<String> overridden) {
    Map<String, String> values = new TreeMap<>();
    effective.forEach((key, value) -> {
      if (TopicKeys.isAlwaysCopied(key) || (TopicKeys.isCopied(key) && overridden.contains(key))) {
        values.put(key, value);
      }
    });
    String difference = effective.get(TIMESTAMP_DIFFERENCE);
    if (difference != null) {
      for (Setting<Long> limit :
          List.of(TopicKeys.TIMESTAMP_BEFORE_MAX_MS, TopicKeys.TIMESTAMP_AFTER_MAX_MS)) {
        // Releases that have both settings use the old one while the new one has its default.
        if (values.getOrDefault(limit.key(), UNLIMITED).equals(UNLIMITED)) {
          values.put(limit.key(), difference);
        }
      }
    }
    // Kafka accepts any negative size as unlimited, and smaller segments before 4.0.
    raise(values, TopicKeys.RETENTION_BYTES.key(), -1);
    raise(values, TopicKeys.SEGMENT_BYTES.key(), MIN_SEGMENT_BYTES);
    return new CopiedSettings(
        Collections.unmodifiableMap(values),
        overridden.stream()
            .filter(key -> !TopicKeys.isCopied(key) && !key.equals(TIMESTAMP_DIFFERENCE))
            .sorted()
            .toList());
  }

  private static void raise(Map<String, String> values, String key, long min) {
    values.computeIfPresent(
        key,
        (_, value) -> {
          try {
            return Long.toString(Math.max(min, Long.parseLong(value)));
          } catch (NumberFormatException e) {
            return value;
          }
        });
  }

  /**
   * Returns whether the source has reported the retention time and the cleanup policy. Without
   * them, the defaults of this cluster could delete records that the source keeps.
   */
  public boolean isComplete() {
    return values.containsKey(TopicKeys.RETENTION_MS.key())
        && values.containsKey(TopicKeys.CLEANUP_POLICY.key());
  }

  /** Returns whether a topic with these overrides has exactly the copied settings. */
  public boolean matches(Map<String, String> overrides) {
    Map<String, String> copied = new TreeMap<>(overrides);
    copied.keySet().removeIf(key -> !TopicKeys.isCopied(key));
    return copied.equals(values);
  }
}
