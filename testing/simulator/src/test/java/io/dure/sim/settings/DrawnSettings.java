package io.dure.sim.settings;

import io.dure.config.BackupKeys;
import io.dure.config.CoordinatorKeys;
import io.dure.config.GroupKeys;
import io.dure.config.NetworkKeys;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.ShareGroupKeys;
import io.dure.config.StorageKeys;
import io.dure.config.StreamsKeys;
import io.dure.config.TopicKeys;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The settings that simulations draw. The broker's default of a topic or group setting is drawn
 * like that setting, unless {@link UndrawnSettings} lists it.
 */
final class DrawnSettings {
  /** Shorter intervals of periodic work only make a run expensive. */
  private static final long MIN_INTERVAL_MS = 50;

  /** Within these limits, no client may notice the setting, except by a short delay. */
  static final List<Domain> INVISIBLE =
      extend(
          Settings.ALL.stream()
              .filter(it -> it.noEffect().isPresent() && !UndrawnSettings.isListed(it))
              .map(Domain::of)
              .toList(),
          Domain.of(TopicKeys.COMPRESSION_TYPE),
          Domain.of(TopicKeys.COMPRESSION_GZIP_LEVEL),
          Domain.of(TopicKeys.COMPRESSION_LZ4_LEVEL),
          // Higher levels initialize up to hundreds of megabytes for each batch.
          new Domain(TopicKeys.COMPRESSION_ZSTD_LEVEL, Long.MIN_VALUE, 4),
          Domain.of(TopicKeys.INDEX_INTERVAL_BYTES),
          Domain.of(TopicKeys.INTERNAL_SEGMENT_BYTES),
          Domain.of(TopicKeys.SEGMENT_BYTES),
          Domain.of(TopicKeys.SEGMENT_INDEX_BYTES),
          Domain.of(TopicKeys.SEGMENT_JITTER_MS),
          Domain.of(TopicKeys.SEGMENT_MS),
          Domain.of(TopicKeys.MIN_CLEANABLE_DIRTY_RATIO),
          new Domain(StorageKeys.RETENTION_CHECK_MS, 1, 300),
          new Domain(StorageKeys.COMPACTION_CHECK_MS, 0, 300),
          Domain.of(StorageKeys.SNAPSHOT_RECORDS),
          Domain.of(StorageKeys.WAITING_BYTES),
          Domain.of(NetworkKeys.FETCH_MAX_BYTES),
          Domain.of(NetworkKeys.FETCH_SESSIONS),
          new Domain(CoordinatorKeys.OFFSETS_RETENTION_CHECK_MS, MIN_INTERVAL_MS, Long.MAX_VALUE),
          new Domain(CoordinatorKeys.TRANSACTIONAL_ID_CHECK_MS, MIN_INTERVAL_MS, Long.MAX_VALUE),
          // The settings of groups stay within the brokers' default limits.
          new Domain(GroupKeys.HEARTBEAT_INTERVAL_MS, 100, 900),
          new Domain(GroupKeys.ASSIGNMENT_INTERVAL_MS, 0, 200),
          new Domain(ShareGroupKeys.MAX_LOCKS.setting(), 100, 4_000),
          new Domain(groupSetting("share.assignment.interval.ms"), 0, 15_000),
          new Domain(StreamsKeys.HEARTBEAT_INTERVAL_MS.setting(), 100, 900),
          new Domain(StreamsKeys.ASSIGNMENT_INTERVAL_MS.setting(), 0, 200),
          new Domain(StreamsKeys.INITIAL_DELAY_MS, 0, 200),
          new Domain(StreamsKeys.TASK_OFFSET_INTERVAL_MS, 15_000, Long.MAX_VALUE),
          new Domain(groupSetting("streams.num.warmup.replicas"), 0, 20),
          Domain.of(StreamsKeys.RECOVERY_LAG));

  /** Also the settings and values whose effects the level {@code history} predicts. */
  static final List<Domain> ALL =
      extend(
          INVISIBLE,
          Domain.of(TopicKeys.BACKUP),
          Domain.of(TopicKeys.CLEANUP_POLICY),
          Domain.of(TopicKeys.DELETE_RETENTION_MS),
          Domain.of(TopicKeys.DELETION_PROTECTION),
          Domain.of(TopicKeys.LOCAL_RETENTION_BYTES),
          Domain.of(TopicKeys.LOCAL_RETENTION_MS),
          Domain.of(TopicKeys.MAX_COMPACTION_LAG_MS),
          Domain.of(TopicKeys.MAX_DECOMPRESSED_BYTES),
          Domain.of(TopicKeys.MAX_MESSAGE_BYTES),
          Domain.of(TopicKeys.MIN_COMPACTION_LAG_MS),
          Domain.of(TopicKeys.MIN_INSYNC_REPLICAS),
          Domain.of(TopicKeys.PREALLOCATE),
          Domain.of(TopicKeys.REMOTE_LOG_COPY_DISABLE),
          Domain.of(TopicKeys.REMOTE_LOG_DELETE_ON_DISABLE),
          Domain.of(TopicKeys.REMOTE_STORAGE_ENABLE),
          Domain.of(TopicKeys.RESTORE_WINDOW_MS),
          // Lower values mean the same as -1.
          new Domain(TopicKeys.RETENTION_BYTES, -1, Long.MAX_VALUE),
          Domain.of(TopicKeys.RETENTION_MS),
          Domain.of(TopicKeys.SHARE_RETENTION_BYTES),
          Domain.of(TopicKeys.TIMESTAMP_AFTER_MAX_MS),
          Domain.of(TopicKeys.TIMESTAMP_BEFORE_MAX_MS),
          Domain.of(TopicKeys.TIMESTAMP_TYPE),
          Domain.of(StorageKeys.COMPACTION_CHECK_MS),
          Domain.of(StorageKeys.DELETE_TOPICS),
          Domain.of(StorageKeys.RETENTION_CHECK_MS),
          Domain.of(StorageKeys.SCRUB_INTERVAL_MS),
          Domain.of(BackupKeys.CHUNK_BYTES),
          Domain.of(BackupKeys.RETENTION_MS),
          Domain.of(CoordinatorKeys.OFFSET_METADATA_MAX),
          Domain.of(CoordinatorKeys.OFFSETS_RETENTION_MINUTES),
          Domain.of(CoordinatorKeys.PRODUCER_ID_EXPIRATION_MS),
          Domain.of(CoordinatorKeys.TRANSACTION_MAX_TIMEOUT_MS),
          new Domain(CoordinatorKeys.TRANSACTION_TIMEOUT_SLACK_MS, 1, 60_000),
          Domain.of(CoordinatorKeys.TRANSACTIONAL_ID_EXPIRATION_MS),
          // Each further partition adds to the cost of every turn.
          new Domain(CoordinatorKeys.OFFSETS_PARTITIONS, 1, 3),
          new Domain(CoordinatorKeys.TRANSACTION_PARTITIONS, 1, 3),
          Domain.of(GroupKeys.SESSION_TIMEOUT_MS));

  private DrawnSettings() {}

  private static Setting<?> groupSetting(String key) {
    return Settings.find(Scope.GROUP, key).orElseThrow();
  }

  /** Adds domains and those of their synonyms. They replace others of the same settings. */
  private static List<Domain> extend(List<Domain> base, Domain... more) {
    Map<Setting<?>, Domain> domains = new LinkedHashMap<>();
    base.forEach(it -> domains.put(it.setting(), it));
    for (Domain domain : more) {
      domains.put(domain.setting(), domain);
      domain
          .setting()
          .synonym()
          .filter(it -> !UndrawnSettings.isListed(it))
          .ifPresent(it -> domains.put(it, new Domain(it, domain.min(), domain.max())));
    }
    return List.copyOf(domains.values());
  }
}
