package io.dure.backup.format;

import io.dure.backup.store.BackupException;
import io.dure.backup.store.BucketReader;
import io.dure.base.PartitionId;
import io.dure.codec.Schema;
import io.dure.log.format.EpochHistory;
import io.dure.log.segment.AbortedTxn;
import io.dure.model.Chunk;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The description that follows the batches of a chunk.
 *
 * @param batchBytes the size of the batches
 * @param blocks the index of the batches
 * @param lastStable the partition's last stable offset when the chunk was written
 * @param aborted the aborted transactions with records or a marker in the chunk. Complete for the
 *     offsets below {@code lastStable} that were in the log at that time
 */
public record ChunkFooter(
    PartitionId partition,
    long from,
    int batchBytes,
    List<Block> blocks,
    SeriesState series,
    long lastStable,
    List<AbortedTxn> aborted) {
  /** Consecutive batches, the first of which contains {@code offset}. */
  public record Block(long offset, int position, long maxTimestampMs) {}

  /**
   * The state of a series up to the end of a chunk, from which any leader can continue it.
   *
   * @param history the epochs from the log start offset on. A chunk belongs to the series only if
   *     it agrees with them, because an unclean election reuses offsets
   * @param purgedEnd the log's {@linkplain io.dure.log.PurgeGuard#purgedEnd purged end} when the
   *     series began
   * @param bytes the size of all batches of the series
   */
  public record SeriesState(EpochHistory history, long purgedEnd, long bytes) {}

  ByteBuffer encode() {
    return Trailer.append(Schema.of(ChunkFooter.class).encode(this));
  }

  public static ChunkFooter read(BucketReader bucket, PartitionId partition, Chunk chunk) {
    String key = Keys.ofChunk(partition, chunk);
    ChunkFooter footer =
        Trailer.read(bucket, key, chunk.sizeBytes(), Schema.of(ChunkFooter.class)::decode);
    EpochHistory history = footer.series.history();
    if (!footer.partition.equals(partition)
        || footer.from != chunk.from()
        || history.end() != chunk.end()
        || !history.isWellFormed()
        || history.entries().isEmpty()
        || history.start() > chunk.from()
        || history.lastEpoch() != chunk.epoch()
        || footer.blocks.isEmpty()
        || footer.blocks.getFirst().offset() != chunk.from()
        || footer.batchBytes > chunk.sizeBytes()) {
      throw BackupException.damaged(bucket.urlOf(key), "its footer describes another chunk");
    }
    return footer;
  }
}
