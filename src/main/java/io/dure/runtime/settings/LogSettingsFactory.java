package io.dure.runtime.settings;

import io.dure.log.settings.CompactionSettings;
import io.dure.log.settings.LogSettings;
import io.dure.log.settings.Retention;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigKey;
import io.dure.metadata.Feature;
import io.dure.metadata.TopicSettings;
import java.util.List;

/** Derives the settings of logs from those of their topic and node. */
public final class LogSettingsFactory {
  private LogSettingsFactory() {}

  /** The settings with the file formats that the cluster's storage version allows. */
  public static LogSettings withFormatsOf(ClusterImage image, LogSettings settings) {
    return settings.withRecordsEpochs(image.level(Feature.STORAGE_VERSION) >= 1);
  }

  /**
   * @param internal whether the topic is one of the cluster's own
   */
  public static LogSettings topic(TopicSettings topic, boolean internal, long producerExpiryMs) {
    List<String> policies = ConfigKey.items(topic.text(TopicSettings.CLEANUP_POLICY));
    return LogSettings.DEFAULT
        .withProducerExpiryMs(producerExpiryMs)
        .withSegmentBytes(topic.segmentBytes())
        .withSegmentMs(topic.longValue(TopicSettings.SEGMENT_MS))
        .withSegmentJitterMs(topic.longValue(TopicSettings.SEGMENT_JITTER_MS))
        .withIndexIntervalBytes(topic.intValue(TopicSettings.INDEX_INTERVAL_BYTES))
        .withIndexBytes(topic.intValue(TopicSettings.SEGMENT_INDEX_BYTES))
        .withPreallocate(topic.flag(TopicSettings.PREALLOCATE))
        .withAcknowledgesUnflushed(topic.acknowledgesUnflushed(internal))
        .withAppendTime(topic.text(TopicSettings.TIMESTAMP_TYPE).equals("LogAppendTime"))
        .withRetention(
            policies.contains("delete")
                ? new Retention(
                    topic.longValue(TopicSettings.RETENTION_MS),
                    topic.longValue(TopicSettings.RETENTION_BYTES))
                : Retention.FOREVER)
        .withCleaning(
            new CompactionSettings(
                policies.contains("compact"),
                topic.fraction(TopicSettings.MIN_CLEANABLE_DIRTY_RATIO),
                topic.longValue(TopicSettings.MIN_COMPACTION_LAG_MS),
                topic.longValue(TopicSettings.MAX_COMPACTION_LAG_MS),
                topic.longValue(TopicSettings.DELETE_RETENTION_MS)));
  }
}
