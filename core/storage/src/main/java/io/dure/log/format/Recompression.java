package io.dure.log.format;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Recompresses a produced batch if its topic has a different compression type. */
public final class Recompression {
  private Recompression() {}

  /**
   * The compression type of a topic.
   *
   * @param codec as in a batch's attributes: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd
   * @param level the compression level for gzip, lz4 and zstd; unused for other codecs
   */
  public record Target(int codec, int level) {}

  /** Returns whether the batch's compression type differs from {@code target}. */
  public static boolean isNeeded(ByteBuffer batch, Target target) {
    return BatchFormat.codec(batch, batch.position()) != target.codec();
  }

  /**
   * Returns the batch with the target compression type, or empty if it would be uncompressed and
   * larger than {@code maxBytes}.
   *
   * @param batch a single batch whose records are known to be well formed
   */
  public static Optional<ByteBuffer> of(ByteBuffer batch, Target target, int maxBytes) {
    RecordBatch from = MemoryRecords.readableRecords(batch.duplicate()).batches().iterator().next();
    MemoryRecordsBuilder into =
        MemoryRecords.builder(
            ByteBuffer.allocate(Math.max(512, batch.remaining())),
            RecordBatch.MAGIC_VALUE_V2,
            compression(target),
            TimestampType.CREATE_TIME,
            from.baseOffset(),
            RecordBatch.NO_TIMESTAMP,
            from.producerId(),
            from.producerEpoch(),
            from.baseSequence(),
            from.isTransactional(),
            from.partitionLeaderEpoch());
    try (var records = from.streamingIterator(BufferSupplier.NO_CACHING)) {
      while (records.hasNext()) {
        Record record = records.next();
        into.appendWithOffset(record.offset(), record);
        if (target.codec() == 0 && into.estimatedSizeInBytes() > maxBytes) {
          return Optional.empty();
        }
      }
    }
    return Optional.of(into.build().buffer().duplicate());
  }

  private static Compression compression(Target target) {
    return switch (target.codec()) {
      case 0 -> Compression.NONE;
      case 1 -> Compression.gzip().level(target.level()).build();
      case 2 -> Compression.snappy().build();
      case 3 -> Compression.lz4().level(target.level()).build();
      default -> Compression.zstd().level(target.level()).build();
    };
  }
}
