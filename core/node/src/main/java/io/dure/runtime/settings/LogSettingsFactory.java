package io.dure.runtime.settings;

import io.dure.config.TopicKeys;
import io.dure.log.settings.CompactionSettings;
import io.dure.log.settings.LogSettings;
import io.dure.log.settings.Retention;
import io.dure.metadata.TopicSettings;
import java.util.List;

/** Derives log settings from topic and node settings. */
public final class LogSettingsFactory {
  private LogSettingsFactory() {}

  /**
   * Returns the log settings of a topic.
   *
   * @param internal whether the topic is internal
   */
  public static LogSettings topic(TopicSettings topic, boolean internal, long producerExpiryMs) {
    List<String> policies = topic.get(TopicKeys.CLEANUP_POLICY);
    return new LogSettings(
        topic.segmentBytes(),
        topic.get(TopicKeys.SEGMENT_MS),
        topic.get(TopicKeys.SEGMENT_JITTER_MS),
        topic.get(TopicKeys.INDEX_INTERVAL_BYTES),
        topic.get(TopicKeys.SEGMENT_INDEX_BYTES),
        LogSettings.DEFAULT.checkpointBytes(),
        LogSettings.DEFAULT.tailBytes(),
        producerExpiryMs,
        topic.get(TopicKeys.TIMESTAMP_TYPE).equals("LogAppendTime"),
        topic.get(TopicKeys.PREALLOCATE),
        topic.acknowledgesUnflushed(internal),
        policies.contains("delete")
            ? new Retention(
                topic.get(TopicKeys.RETENTION_MS),
                topic.get(TopicKeys.RETENTION_BYTES),
                topic.sparedBytes())
            : Retention.FOREVER,
        new CompactionSettings(
            policies.contains("compact") && !topic.get(TopicKeys.REMOTE_STORAGE_ENABLE),
            topic.get(TopicKeys.MIN_CLEANABLE_DIRTY_RATIO),
            topic.get(TopicKeys.MIN_COMPACTION_LAG_MS),
            topic.get(TopicKeys.MAX_COMPACTION_LAG_MS),
            topic.get(TopicKeys.DELETE_RETENTION_MS)));
  }
}
