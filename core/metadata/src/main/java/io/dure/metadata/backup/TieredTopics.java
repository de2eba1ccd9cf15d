package io.dure.metadata.backup;

import io.dure.config.Setting;
import io.dure.config.TopicKeys;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The rules for the settings of tiered storage. The messages follow Kafka's. */
public final class TieredTopics {
  private TieredTopics() {}

  /** Returns why a topic cannot change from these overrides to those with these settings. */
  public static Optional<String> rejection(
      ClusterImage image, Map<String, String> before, TopicSettings after) {
    boolean was = TopicKeys.REMOTE_STORAGE_ENABLE.get(before);
    if (!after.get(TopicKeys.REMOTE_STORAGE_ENABLE)) {
      return Optional.of(
              "It is invalid to disable remote storage without deleting remote data. To keep the remote data read-only, set remote.storage.enable=true,remote.log.copy.disable=true. To delete it, set remote.storage.enable=false,remote.log.delete.on.disable=true.")
          .filter(_ -> was && !after.get(TopicKeys.REMOTE_LOG_DELETE_ON_DISABLE));
    }
    if (image.backup().claim().isEmpty()) {
      return Optional.of(
          "Tiered storage functionality is disabled in the broker. Topic cannot be configured with remote log storage."
              + " Start all brokers with backup.url, and wait until backup status shows a restore point.");
    }
    return conflict(after, was);
  }

  /** Returns why a tiered topic cannot have these settings. A new one inherits all defaults. */
  public static Optional<String> conflict(TopicSettings after, boolean was) {
    Setting<List<String>> policy = TopicKeys.CLEANUP_POLICY;
    if ((was ? after.get(policy) : after.getWithBrokers(policy)).contains("compact")) {
      return Optional.of("Remote log storage is unsupported for the compacted topics.");
    }
    if (!(was ? after.get(TopicKeys.BACKUP) : after.getWithBrokers(TopicKeys.BACKUP))) {
      return Optional.of("A tiered topic must have backup.enable=true.");
    }
    return conflict(after, TopicKeys.LOCAL_RETENTION_BYTES, TopicKeys.RETENTION_BYTES)
        .or(() -> conflict(after, TopicKeys.LOCAL_RETENTION_MS, TopicKeys.RETENTION_MS));
  }

  private static Optional<String> conflict(
      TopicSettings settings, Setting<Long> ofDisks, Setting<Long> ofBoth) {
    long local = settings.get(ofDisks);
    long total = settings.get(ofBoth);
    if (local == -2 || local == total) {
      return Optional.empty();
    } else if (total >= 0 && (local == -1 || local > total)) {
      return Optional.of(
          "Invalid value %d for configuration %s: Value must not be more than %s property value: %d"
              .formatted(local, ofDisks.key(), ofBoth.key(), total));
    }
    return Optional.of(
            "When remote.log.copy.disable is true, %s must be equal to %s, or -2."
                .formatted(ofDisks.key(), ofBoth.key()))
        .filter(_ -> settings.get(TopicKeys.REMOTE_LOG_COPY_DISABLE));
  }

  /** Returns the records that delete the remote part of a topic that is no longer tiered. */
  public static List<MetadataRecord> onChange(
      ClusterImage image, TopicImage topic, Map<String, String> after) {
    if (!topic.isTiered() || TopicKeys.REMOTE_STORAGE_ENABLE.get(after)) {
      return List.of();
    }
    return topic.partitions().stream()
        .map(PartitionImage::id)
        .<MetadataRecord>map(id ->
            new MetadataRecord.RemoteRangeChanged(
                id, image.backup().remoteOf(id).startAt(Long.MAX_VALUE)))
        .toList();
  }
}
