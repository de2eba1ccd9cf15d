package io.dure.config;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The topic settings that a mirror copies from its source. While a topic is read-only, the mirror
 * replaces all of them together. It never changes other settings: those describe the replication,
 * the storage and the protection of a topic, which each cluster decides for itself.
 */
public final class CopiedKeys {
  /**
   * The settings that decide which records are kept or accepted. They are copied even if the source
   * uses its default, because the default of this cluster may differ.
   */
  private static final Set<String> ALWAYS =
      keys(
          TopicKeys.CLEANUP_POLICY,
          TopicKeys.DELETE_RETENTION_MS,
          TopicKeys.MAX_COMPACTION_LAG_MS,
          TopicKeys.MAX_DECOMPRESSED_BYTES,
          TopicKeys.MAX_MESSAGE_BYTES,
          TopicKeys.MIN_CLEANABLE_DIRTY_RATIO,
          TopicKeys.MIN_COMPACTION_LAG_MS,
          TopicKeys.RETENTION_BYTES,
          TopicKeys.RETENTION_MS,
          TopicKeys.TIMESTAMP_AFTER_MAX_MS,
          TopicKeys.TIMESTAMP_BEFORE_MAX_MS,
          TopicKeys.TIMESTAMP_TYPE);

  private static final Set<String> IF_OVERRIDDEN =
      keys(
          TopicKeys.COMPRESSION_GZIP_LEVEL,
          TopicKeys.COMPRESSION_LZ4_LEVEL,
          TopicKeys.COMPRESSION_TYPE,
          TopicKeys.COMPRESSION_ZSTD_LEVEL,
          TopicKeys.DEAD_LETTER_QUEUE,
          TopicKeys.DELIVER_LATER,
          TopicKeys.INDEX_INTERVAL_BYTES,
          TopicKeys.SEGMENT_BYTES,
          TopicKeys.SEGMENT_INDEX_BYTES,
          TopicKeys.SEGMENT_JITTER_MS,
          TopicKeys.SEGMENT_MS);

  private CopiedKeys() {}

  private static Set<String> keys(Setting<?>... settings) {
    return Arrays.stream(settings).map(Setting::key).collect(Collectors.toUnmodifiableSet());
  }

  public static boolean isCopied(String key) {
    return ALWAYS.contains(key) || IF_OVERRIDDEN.contains(key);
  }

  /** Returns whether the setting is copied even if the source's topic does not override it. */
  public static boolean isAlwaysCopied(String key) {
    return ALWAYS.contains(key);
  }
}
