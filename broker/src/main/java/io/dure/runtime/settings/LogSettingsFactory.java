package io.dure.runtime.settings;

import io.dure.config.Feature;
import io.dure.config.TopicKeys;
import io.dure.log.settings.CompactionSettings;
import io.dure.log.settings.LogSettings;
import io.dure.log.settings.Retention;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicSettings;
import java.util.List;

/** Derives log settings from topic and node settings. */
public final class LogSettingsFactory {
  private LogSettingsFactory() {}

  /** Returns the settings with the file formats that the cluster's storage version allows. */
  public static LogSettings withFormatsOf(ClusterImage image, LogSettings settings) {
    return settings.withRecordsEpochs(image.level(Feature.STORAGE_VERSION) >= 1);
  }

  /**
   * Returns the log settings of a topic.
   *
   * @param internal whether the topic is internal
   */
  public static LogSettings topic(TopicSettings topic, boolean internal, long producerExpiryMs) {
    List<String> policies = topic.get(TopicKeys.CLEANUP_POLICY);
    return LogSettings.DEFAULT
        .withProducerExpiryMs(producerExpiryMs)
        .withSegmentBytes(topic.segmentBytes())
        .withSegmentMs(topic.get(TopicKeys.SEGMENT_MS))
        .withSegmentJitterMs(topic.get(TopicKeys.SEGMENT_JITTER_MS))
        .withIndexIntervalBytes(topic.get(TopicKeys.INDEX_INTERVAL_BYTES))
        .withIndexBytes(topic.get(TopicKeys.SEGMENT_INDEX_BYTES))
        .withPreallocate(topic.get(TopicKeys.PREALLOCATE))
        .withAcknowledgesUnflushed(topic.acknowledgesUnflushed(internal))
        .withAppendTime(topic.get(TopicKeys.TIMESTAMP_TYPE).equals("LogAppendTime"))
        .withRetention(
            policies.contains("delete")
                ? new Retention(
                    topic.get(TopicKeys.RETENTION_MS), topic.get(TopicKeys.RETENTION_BYTES))
                : Retention.FOREVER)
        .withCompaction(
            new CompactionSettings(
                policies.contains("compact"),
                topic.get(TopicKeys.MIN_CLEANABLE_DIRTY_RATIO),
                topic.get(TopicKeys.MIN_COMPACTION_LAG_MS),
                topic.get(TopicKeys.MAX_COMPACTION_LAG_MS),
                topic.get(TopicKeys.DELETE_RETENTION_MS)));
  }
}
