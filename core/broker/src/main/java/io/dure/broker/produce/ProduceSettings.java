package io.dure.broker.produce;

import io.dure.broker.request.RecordPolicy;
import io.dure.config.TopicKeys;
import io.dure.log.format.Recompression;
import io.dure.metadata.TopicSettings;
import java.util.List;
import java.util.Optional;

/**
 * The topic settings that apply to produced batches, parsed once rather than for each batch.
 *
 * @param maxBatchBytes the maximum size of a batch after compression
 * @param appendTime true if the log append time replaces the producer's timestamp
 * @param beforeMaxMs the maximum age of a timestamp; {@link Long#MAX_VALUE} if unlimited
 * @param afterMaxMs how far in the future a timestamp may be
 * @param requiresKeys true if every record requires a key, as in compacted topics
 * @param compression the compression used to store batches; empty to retain the producer's
 *     compression
 * @param maxDecompressedBytes the maximum size of a record in a compressed batch
 * @param deliveryTimes present if records may specify a delivery time
 * @param policy present if the contents of records are checked
 */
record ProduceSettings(
    int maxBatchBytes,
    boolean appendTime,
    long beforeMaxMs,
    long afterMaxMs,
    boolean requiresKeys,
    Optional<Recompression.Target> compression,
    int maxDecompressedBytes,
    Optional<DeliveryTimeValidator> deliveryTimes,
    Optional<RecordPolicy> policy) {
  /** The codec names, indexed by the codec number in the batch attributes. */
  static final List<String> CODECS = List.of("uncompressed", "gzip", "snappy", "lz4", "zstd");

  static ProduceSettings of(TopicSettings topic) {
    int codec = CODECS.indexOf(topic.get(TopicKeys.COMPRESSION_TYPE));
    boolean appendTime = topic.get(TopicKeys.TIMESTAMP_TYPE).equals("LogAppendTime");
    return new ProduceSettings(
        topic.get(TopicKeys.MAX_MESSAGE_BYTES),
        appendTime,
        topic.get(TopicKeys.TIMESTAMP_BEFORE_MAX_MS),
        topic.get(TopicKeys.TIMESTAMP_AFTER_MAX_MS),
        topic.get(TopicKeys.CLEANUP_POLICY).contains("compact"),
        codec < 0
            ? Optional.empty()
            : Optional.of(new Recompression.Target(codec, level(topic, codec))),
        topic.get(TopicKeys.MAX_DECOMPRESSED_BYTES),
        DeliveryTimeValidator.of(topic, appendTime),
        RecordPolicy.of(topic));
  }

  private static int level(TopicSettings topic, int codec) {
    return switch (CODECS.get(codec)) {
      case "gzip" -> topic.get(TopicKeys.COMPRESSION_GZIP_LEVEL);
      case "lz4" -> topic.get(TopicKeys.COMPRESSION_LZ4_LEVEL);
      case "zstd" -> topic.get(TopicKeys.COMPRESSION_ZSTD_LEVEL);
      default -> 0;
    };
  }

  /**
   * Returns the limits for a batch that arrives at {@code nowMs} (milliseconds since the epoch).
   */
  BatchValidator.Limits limits(long nowMs) {
    if (appendTime) {
      return new BatchValidator.Limits(maxBatchBytes, Long.MIN_VALUE, Long.MAX_VALUE);
    }
    long latestMs = nowMs + afterMaxMs;
    return new BatchValidator.Limits(
        maxBatchBytes, nowMs - beforeMaxMs, latestMs < 0 ? Long.MAX_VALUE : latestMs);
  }
}
