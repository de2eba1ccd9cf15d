package io.dure.broker.produce;

import io.dure.config.TopicKeys;
import io.dure.log.format.Recompression;
import io.dure.metadata.TopicSettings;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a topic that apply to produced batches, parsed once instead of for each batch.
 *
 * @param maxBatchBytes maximum size of a compressed batch
 * @param appendTime true if records get the time of their append as timestamp, instead of the
 *     producer's
 * @param beforeMaxMs maximum age of a timestamp; {@link #NO_LIMIT_MS} if unlimited
 * @param afterMaxMs maximum distance of a timestamp into the future
 * @param keys true if each record needs a key, as in compacted topics
 * @param packing compression in which batches are stored; empty to keep that of the producer
 * @param maxDecompressedBytes maximum size of a record in a compressed batch
 */
record ProduceSettings(
    int maxBatchBytes,
    boolean appendTime,
    long beforeMaxMs,
    long afterMaxMs,
    boolean keys,
    Optional<Recompression.Target> packing,
    int maxDecompressedBytes) {
  /** Names of the codecs; the index is the codec number in a batch's attributes. */
  static final List<String> CODECS = List.of("uncompressed", "gzip", "snappy", "lz4", "zstd");

  static final long NO_LIMIT_MS = Long.MAX_VALUE;

  static ProduceSettings of(TopicSettings topic) {
    int codec = CODECS.indexOf(topic.get(TopicKeys.COMPRESSION_TYPE));
    return new ProduceSettings(
        topic.get(TopicKeys.MAX_MESSAGE_BYTES),
        topic.get(TopicKeys.TIMESTAMP_TYPE).equals("LogAppendTime"),
        topic.get(TopicKeys.TIMESTAMP_BEFORE_MAX_MS),
        topic.get(TopicKeys.TIMESTAMP_AFTER_MAX_MS),
        topic.get(TopicKeys.CLEANUP_POLICY).contains("compact"),
        codec < 0
            ? Optional.empty()
            : Optional.of(new Recompression.Target(codec, level(topic, codec))),
        topic.get(TopicKeys.MAX_DECOMPRESSED_BYTES));
  }

  private static int level(TopicSettings topic, int codec) {
    return switch (CODECS.get(codec)) {
      case "gzip" -> topic.get(TopicKeys.COMPRESSION_GZIP_LEVEL);
      case "lz4" -> topic.get(TopicKeys.COMPRESSION_LZ4_LEVEL);
      case "zstd" -> topic.get(TopicKeys.COMPRESSION_ZSTD_LEVEL);
      default -> 0;
    };
  }

  /** The limits for a batch that arrives at {@code nowMs} (since 1970). */
  BatchValidator.Limits limits(long nowMs) {
    if (appendTime) {
      return new BatchValidator.Limits(maxBatchBytes, Long.MIN_VALUE, Long.MAX_VALUE);
    }
    long latestMs = nowMs + afterMaxMs;
    return new BatchValidator.Limits(
        maxBatchBytes, nowMs - beforeMaxMs, latestMs < 0 ? Long.MAX_VALUE : latestMs);
  }

  /** True if compressed batches have to be decompressed to check the size of their records. */
  boolean sizes() {
    return maxDecompressedBytes < TopicKeys.NO_DECOMPRESSION_LIMIT;
  }

  /** True if the timestamp of every record has to be checked, not only the largest one. */
  boolean times() {
    return !appendTime && beforeMaxMs != NO_LIMIT_MS;
  }
}
