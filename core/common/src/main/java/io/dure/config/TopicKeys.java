package io.dure.config;

import static io.dure.config.Setting.Trait.CLUSTER_WIDE;
import static io.dure.config.Setting.Trait.INTERNAL;
import static io.dure.config.Setting.Trait.MIRRORED;
import static io.dure.config.Setting.Trait.MIRRORED_IF_SET;
import static io.dure.config.ValueType.BOOLEAN;
import static io.dure.config.ValueType.LIST;
import static io.dure.config.ValueType.RATIO;
import static io.dure.config.ValueType.int32;
import static io.dure.config.ValueType.int64;
import static io.dure.config.ValueType.listOf;
import static io.dure.config.ValueType.oneOf;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The settings of a topic, with the names, ranges and defaults of Apache Kafka 4.4. Each also
 * declares its broker synonym, which is {@code log.KEY} unless specified otherwise.
 */
public final class TopicKeys {
  public static final Section KEYS = new Section("Topic settings");

  /** The default of {@link #MAX_DECOMPRESSED_BYTES}: the size of the largest Java array. */
  public static final int NO_DECOMPRESSION_LIMIT = Integer.MAX_VALUE - 8;

  /** Value of {@link #DURABILITY}: a replica acknowledges a record once it is on disk. */
  private static final String FLUSHED = "flushed";

  /** Value of {@link #DURABILITY}: a replica acknowledges a record once it is in memory. */
  public static final String REPLICATED = "replicated";

  /** Value of {@link #REGISTRY_ID}: the registry of the topic's cluster. */
  public static final String LOCAL_REGISTRY = "local";

  private static final ValueType<String> CODECS =
      oneOf("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer");

  /** The repetition is possessive, because matching would otherwise recurse for each replica. */
  private static final ValueType<List<String>> REPLICAS =
      LIST.matching("|\\*|none|\\d+:\\d+(,\\d+:\\d+)*+", "expected PARTITION:BROKER,… or *");

  public static final Setting<Boolean> BACKUP =
      KEYS.topic("backup.enable", BOOLEAN, "true")
          .with(CLUSTER_WIDE)
          .text("Includes the topic in the backup, if the brokers have a backup.url.");

  public static final Setting<List<String>> CLEANUP_POLICY =
      KEYS.topic("cleanup.policy", listOf("compact", "delete"), "delete")
          .with(MIRRORED)
          .text("The retention policy for old records: delete, compact, or both.");
  public static final Setting<String> COMPRESSION_TYPE =
      KEYS.topic("compression.type", CODECS, "producer")
          .synonym("compression.type")
          .with(MIRRORED_IF_SET)
          .text("The codec of stored batches; producer keeps the producer's.");
  public static final Setting<Integer> COMPRESSION_GZIP_LEVEL =
      KEYS.topic("compression.gzip.level", int32(-1, 9), -1)
          .synonym("compression.gzip.level")
          .with(MIRRORED_IF_SET)
          .text("The level for compression.type=gzip. Level 0 has the effect of 1.");
  public static final Setting<Integer> COMPRESSION_LZ4_LEVEL =
      KEYS.topic("compression.lz4.level", int32(1, 17), 9)
          .synonym("compression.lz4.level")
          .with(MIRRORED_IF_SET)
          .text("The level for compression.type=lz4.");
  public static final Setting<Integer> COMPRESSION_ZSTD_LEVEL =
      KEYS.topic("compression.zstd.level", int32(-131_072, 22), 3)
          .synonym("compression.zstd.level")
          .with(MIRRORED_IF_SET)
          .text("The level for compression.type=zstd.");
  public static final Setting<Long> DELETE_RETENTION_MS =
      KEYS.topic("delete.retention.ms", int64(0), 86_400_000)
          .synonym("log.cleaner.delete.retention.ms")
          .with(MIRRORED)
          .text("The time to retain tombstones in a compacted topic.");
  public static final Setting<Boolean> KEY_ID_VALIDATION = idValidation("key");
  public static final Setting<String> KEY_SUBJECT_STRATEGY = subjectStrategy("key");
  public static final Setting<Boolean> VALUE_ID_VALIDATION = idValidation("value");
  public static final Setting<String> VALUE_SUBJECT_STRATEGY = subjectStrategy("value");
  public static final Setting<Boolean> DEAD_LETTER_QUEUE =
      KEYS.topic("errors.deadletterqueue.group.enable", BOOLEAN, "false")
          .withoutSynonym()
          .with(MIRRORED_IF_SET)
          .requires(Feature.SHARE_VERSION, 2, enabled -> enabled)
          .text(
              "Allows share groups to write dead letters to the topic, which must not be"
                  + " compacted.");
  public static final Setting<Boolean> DELETION_PROTECTION =
      KEYS.topic("deletion.protection", BOOLEAN, "false")
          .withoutSynonym()
          .text(
              "Rejects requests to delete the topic. It does not prevent truncation, retention or"
                  + " compaction. Internal topics are protected unless it is set to false on them.");
  public static final Setting<String> DESCRIPTION =
      KEYS.topic(
              "description",
              ValueType.string("up to 1,000 characters")
                  .matching("(?s).{0,1000}", "expected at most 1,000 characters"),
              "")
          .withoutSynonym()
          .requires(Feature.DURE_VERSION, 5)
          .text(
              "What the topic contains, and whom to ask about it. The console and topic describe show it.");
  public static final Setting<String> DURABILITY =
      KEYS.topic("durability", oneOf(FLUSHED, REPLICATED), FLUSHED)
          .synonym("durability")
          .with(CLUSTER_WIDE)
          .text(
              "Controls whether a replica acknowledges records on disk (flushed) or, as in"
                  + " Apache Kafka, in memory (replicated).");
  public static final Setting<Long> FILE_DELETE_DELAY_MS =
      KEYS.topic("file.delete.delay.ms", int64(0), 60_000)
          .synonym("log.segment.delete.delay.ms")
          .withoutEffect("segment files are deleted immediately");
  public static final Setting<Long> FLUSH_MESSAGES =
      KEYS.topic("flush.messages", int64(1), Long.MAX_VALUE)
          .synonym("log.flush.interval.messages")
          .withoutEffect("the durability setting controls when records are flushed");
  public static final Setting<Long> FLUSH_MS =
      KEYS.topic("flush.ms", int64(0), Long.MAX_VALUE)
          .synonym("log.flush.interval.ms")
          .withoutEffect("the durability setting controls when records are flushed");
  public static final Setting<List<String>> FOLLOWER_THROTTLED =
      KEYS.topic("follower.replication.throttled.replicas", REPLICAS)
          .withoutSynonym()
          .text("The new replicas to throttle, as PARTITION:BROKER or *.");
  public static final Setting<Integer> INDEX_INTERVAL_BYTES =
      KEYS.topic("index.interval.bytes", int32(0), 4096)
          .with(MIRRORED_IF_SET)
          .text("The bytes between offset index entries.");
  public static final Setting<List<String>> LEADER_THROTTLED =
      KEYS.topic("leader.replication.throttled.replicas", REPLICAS)
          .withoutSynonym()
          .text("The leaders to throttle, as PARTITION:BROKER or *.");
  public static final Setting<Long> LOCAL_RETENTION_BYTES =
      KEYS.topic("local.retention.bytes", int64(-2), -2)
          .text(
              "With tiered storage, the size above which records leave the disks; -2 for retention.bytes.");
  public static final Setting<Long> LOCAL_RETENTION_MS =
      KEYS.topic("local.retention.ms", int64(-2), -2)
          .text(
              "With tiered storage, the age at which records leave the disks; -2 for retention.ms.");
  public static final Setting<Long> MAX_COMPACTION_LAG_MS =
      KEYS.topic("max.compaction.lag.ms", int64(1), Long.MAX_VALUE)
          .synonym("log.cleaner.max.compaction.lag.ms")
          .with(MIRRORED)
          .text("The maximum time that a record remains uncompacted.");
  public static final Setting<Integer> MAX_DECOMPRESSED_BYTES =
      KEYS.topic("max.decompressed.message.bytes", int32(0), NO_DECOMPRESSION_LIMIT)
          .synonym("max.decompressed.message.bytes")
          .with(MIRRORED)
          .text("The maximum size of a record after decompression.");
  public static final Setting<Integer> MAX_MESSAGE_BYTES =
      KEYS.topic("max.message.bytes", int32(0).in("bytes"), 1_048_588)
          .synonym("message.max.bytes", "The largest record batch size that a producer may send.")
          .with(MIRRORED)
          .text("The largest allowed record batch size, after compression.");
  public static final Setting<Long> TIMESTAMP_AFTER_MAX_MS =
      KEYS.topic("message.timestamp.after.max.ms", int64(0), 3_600_000)
          .with(MIRRORED)
          .text("The maximum time by which a timestamp may be ahead of the broker's clock.");
  public static final Setting<Long> TIMESTAMP_BEFORE_MAX_MS =
      KEYS.topic("message.timestamp.before.max.ms", int64(0), Long.MAX_VALUE)
          .with(MIRRORED)
          .text("The maximum time by which a timestamp may be behind the broker's clock.");
  public static final Setting<String> TIMESTAMP_TYPE =
      KEYS.topic("message.timestamp.type", oneOf("CreateTime", "LogAppendTime"), "CreateTime")
          .with(MIRRORED)
          .text("Selects the producer's time or the broker's as the timestamp of a record.");
  public static final Setting<Double> MIN_CLEANABLE_DIRTY_RATIO =
      KEYS.topic("min.cleanable.dirty.ratio", RATIO, "0.5")
          .synonym("log.cleaner.min.cleanable.ratio")
          .with(MIRRORED)
          .text("The ratio of uncompacted bytes above which a log is compacted.");
  public static final Setting<Long> MIN_COMPACTION_LAG_MS =
      KEYS.topic("min.compaction.lag.ms", int64(0), 0)
          .synonym("log.cleaner.min.compaction.lag.ms")
          .with(MIRRORED)
          .text("The minimum time that a record remains uncompacted.");
  public static final Setting<Integer> MIN_INSYNC_REPLICAS =
      KEYS.topic("min.insync.replicas", int32(1), 1)
          .synonym(
              "min.insync.replicas",
              "The minimum number of replicas that must have a record on disk before it is"
                  + " acknowledged. A majority is always required, unless a topic with two replicas"
                  + " itself sets 1.")
          .text(
              "The number of replicas that must store a write before it is acknowledged."
                  + " At least a majority and at most all replicas are required. As an exception,"
                  + " one of two replicas continues alone if the topic itself sets 1. A topic"
                  + " without a value of its own gets three replicas instead of two.");
  public static final Setting<Boolean> PREALLOCATE =
      KEYS.topic("preallocate", BOOLEAN, "false").text("Preallocates the files of new segments.");
  public static final Setting<String> RECORD_RULE =
      KEYS.topic(
              "record.rule",
              ValueType.string("a CEL expression")
                  .matching("(?s).{0,1000}", "expected at most 1,000 characters"),
              "")
          .withoutSynonym()
          .with(MIRRORED_IF_SET)
          .requires(Feature.DURE_VERSION, 5)
          .text(
              "A condition that every record must meet, such as value.total >= 0. It enables"
                  + " validation, which rejects records unless schema.validation is warn.");
  public static final Setting<Boolean> REGISTRY =
      KEYS.topic("registry.enable", BOOLEAN, "false")
          .withoutSynonym()
          .with(MIRRORED_IF_SET)
          .text(
              "Makes the topic _schemas the store of the built-in schema registry. Clients can then"
                  + " neither write to it nor delete it.");
  public static final Setting<String> REGISTRY_ID =
      KEYS.topic(
              "registry.id",
              ValueType.string("local, or the name of a registry")
                  .matching("[\\w.=-]{1,100}", "expected local or the name of a registry"),
              LOCAL_REGISTRY)
          .withoutSynonym()
          .requires(Feature.DURE_VERSION, 5)
          .text(
              "The schema registry whose IDs the records have; on _schemas, the name of the"
                  + " registry. Mirrors, restores and the deletion of _schemas set it.");
  public static final Setting<Boolean> REMOTE_LOG_COPY_DISABLE =
      KEYS.topic("remote.log.copy.disable", BOOLEAN, "false")
          .withoutSynonym()
          .text("Stops moving records off the disks. The remote records stay readable.");
  public static final Setting<Boolean> REMOTE_LOG_DELETE_ON_DISABLE =
      KEYS.topic("remote.log.delete.on.disable", BOOLEAN, "false")
          .withoutSynonym()
          .text("Permits disabling tiered storage, which deletes the remote records.");
  public static final Setting<Long> REMOTE_COPY_LAG_BYTES =
      KEYS.topic("remote.copy.lag.bytes", int64(-2), -1)
          .withoutEffect("records are uploaded by the backup");
  public static final Setting<Long> REMOTE_COPY_LAG_MS =
      KEYS.topic("remote.copy.lag.ms", int64(-2), 0)
          .withoutEffect("records are uploaded by the backup");
  public static final Setting<Boolean> REMOTE_STORAGE_ENABLE =
      KEYS.topic("remote.storage.enable", BOOLEAN, "false")
          .withoutSynonym()
          .text("Enables tiered storage in the location of backup.url.");
  public static final Setting<Long> RESTORE_WINDOW_MS =
      KEYS.topic("restore.window.ms", int64(0, Long.MAX_VALUE / 2).in("ms"), 86_400_000)
          .synonym("restore.window.ms")
          .with(CLUSTER_WIDE)
          .text("The time during which a deleted topic can be restored. 0 erases it immediately.");
  public static final Setting<Long> RETENTION_BYTES =
      KEYS.topic("retention.bytes", int64(Long.MIN_VALUE), -1)
          .with(MIRRORED)
          .text("The partition size above which old records are deleted. Negative for no limit.");
  public static final Setting<Long> RETENTION_MS =
      KEYS.topic("retention.ms", int64(-1), 604_800_000)
          .with(MIRRORED)
          .text(
              "The maximum time to retain records before they are deleted. If set to -1,"
                  + " no time limit is applied.");
  public static final Setting<String> SCHEMA_VALIDATION =
      KEYS.topic("schema.validation", oneOf("none", "warn", "reject"), "none")
          .withoutSynonym()
          .with(MIRRORED_IF_SET)
          .requires(Feature.DURE_VERSION, 5)
          .text(
              "Checks that records have a schema of the topic's subjects, and match it. With warn,"
                  + " invalid records are stored, and counted for their client.");
  public static final Setting<Integer> SEGMENT_BYTES =
      KEYS.topic("segment.bytes", int32(1 << 20).in("bytes"), 1_073_741_824)
          .synonym("log.segment.bytes", "The maximum size of a single log segment file.")
          .with(MIRRORED_IF_SET)
          .text("The size at which a new segment is rolled.");
  public static final Setting<Integer> SEGMENT_INDEX_BYTES =
      KEYS.topic("segment.index.bytes", int32(4), 10_485_760)
          .synonym("log.index.size.max.bytes")
          .with(MIRRORED_IF_SET)
          .text("The maximum size of a segment's index.");
  public static final Setting<Long> SEGMENT_JITTER_MS =
      KEYS.topic("segment.jitter.ms", int64(0), 0)
          .synonym("log.roll.jitter.ms")
          .with(MIRRORED_IF_SET)
          .text("The maximum random jitter applied to the segment roll time.");
  public static final Setting<Long> SEGMENT_MS =
      KEYS.topic("segment.ms", int64(1), 604_800_000)
          .synonym("log.roll.ms")
          .with(MIRRORED_IF_SET)
          .text("The time after which a new segment is rolled.");
  public static final Setting<Boolean> DELIVER_LATER =
      KEYS.topic("share.deliver.later.enable", BOOLEAN, "false")
          .withoutSynonym()
          .with(MIRRORED_IF_SET)
          .requires(Feature.SHARE_VERSION, 1)
          .text(
              "Hides a record from share consumers until the time in its dure-deliver-at header."
                  + " The topic must not be compacted.");
  public static final Setting<Long> SHARE_RETENTION_BYTES =
      KEYS.topic("share.retention.bytes", int64(0), 1L << 30)
          .withoutSynonym()
          .with(MIRRORED_IF_SET)
          .text(
              "The partition size up to which retention spares records that a share group"
                  + " has not completed. The default applies only to queues and to groups with members,"
                  + " and is 0 if the topic or its broker sets retention.ms, limits retention.bytes"
                  + " or enables tiered storage.");
  public static final Setting<Boolean> UNCLEAN_LEADER_ELECTION_ENABLE =
      KEYS.topic("unclean.leader.election.enable", BOOLEAN, "false")
          .synonym("unclean.leader.election.enable")
          .withoutEffect(
              "a leader can be missing acknowledged records only with" + " durability=replicated");

  /** Allows smaller segments than {@link #SEGMENT_BYTES}; Kafka's own tests use it. */
  public static final Setting<Integer> INTERNAL_SEGMENT_BYTES =
      KEYS.topic("internal.segment.bytes", int32(1), 1 << 30)
          .withoutSynonym()
          .with(INTERNAL)
          .text("The size at which a new segment is rolled. For testing only.");

  private TopicKeys() {}

  /** Not mirrored, because the source may check against a registry that stays where it is. */
  private static Setting<Boolean> idValidation(String part) {
    return KEYS.topic("confluent." + part + ".schema.validation", BOOLEAN, "false")
        .withoutSynonym()
        .requires(Feature.DURE_VERSION, 5)
        .text(
            "Rejects a %1$s without a schema ID of the subject TOPIC-%1$s. Its contents are not checked."
                .formatted(part));
  }

  private static Setting<String> subjectStrategy(String part) {
    String byTopic = "io.confluent.kafka.serializers.subject.TopicNameStrategy";
    return KEYS.topic(
            "confluent." + part + ".subject.name.strategy",
            ValueType.string("only the default")
                .matching(
                    Pattern.quote(byTopic),
                    "only subjects that are named after their topic (TopicNameStrategy) are supported"),
            byTopic)
        .withoutSynonym()
        .requires(Feature.DURE_VERSION, 5)
        .text("How validation finds the subject of a %s.".formatted(part));
  }

  /**
   * Returns whether a mirror copies the setting from its source. The other settings describe the
   * replication, the storage and the protection of a topic, which each cluster decides for itself.
   */
  public static boolean isCopied(String key) {
    return isAlwaysCopied(key) || has(key, MIRRORED_IF_SET);
  }

  /** Returns whether the setting is copied even if the source's topic does not override it. */
  public static boolean isAlwaysCopied(String key) {
    return has(key, MIRRORED);
  }

  private static boolean has(String key, Setting.Trait trait) {
    return Settings.find(Scope.TOPIC, key).filter(setting -> setting.is(trait)).isPresent();
  }
}
