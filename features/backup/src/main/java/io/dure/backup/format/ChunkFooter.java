package io.dure.backup.format;

import io.dure.backup.store.BackupException;
import io.dure.backup.store.BucketReader;
import io.dure.base.PartitionId;
import io.dure.codec.Schema;
import io.dure.codec.Tag;
import io.dure.log.format.EpochHistory;
import io.dure.log.segment.AbortedTxn;
import io.dure.model.Chunk;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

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
  /**
   * Consecutive batches, the first of which contains {@code offset}.
   *
   * @param maxTimestampMs a record without a timestamp counts with the time of the upload. Releases
   *     up to 0.3.0 have ignored it, and stored -1 if no record had one
   */
  public record Block(long offset, int position, long maxTimestampMs) {}

  /** Consecutive blocks, with the offsets from {@code from} (inclusive) to {@code end}. */
  public record Range(long from, long end, int position, int sizeBytes, long maxTimestampMs) {}

  /**
   * The state of a series up to the end of a chunk, from which any leader can continue it.
   *
   * @param history the epochs from the log start offset on. A chunk belongs to the series only if
   *     it agrees with them, because an unclean election reuses offsets
   * @param purgedEnd the log's {@linkplain io.dure.log.PurgeGuard#purgedEnd purged end} when the
   *     series began
   * @param bytes the size of all batches of the series
   * @param records the number of their records; empty if release 0.2.0 has written to the series
   */
  public record SeriesState(
      EpochHistory history, long purgedEnd, long bytes, @Tag(0) Optional<Long> records) {}

  ByteBuffer encode() {
    return Trailer.append(Schema.of(ChunkFooter.class).encode(this));
  }

  /** Reads the footer of a chunk that the partition's own leader has uploaded. */
  public static ChunkFooter read(BucketReader bucket, PartitionId partition, Chunk chunk) {
    String key = Keys.ofChunk(partition, chunk);
    ChunkFooter footer =
        read(bucket.urlOf(key), chunk, (position, length) -> bucket.get(key, position, length));
    footer.requireOf(partition, bucket.urlOf(key));
    return footer;
  }

  /** Reads a footer, and checks it against the chunk's key. */
  public static ChunkFooter read(String url, Chunk chunk, ObjectRanges object) {
    ChunkFooter footer =
        Trailer.read(url, chunk.sizeBytes(), object, Schema.of(ChunkFooter.class)::decode);
    EpochHistory history = footer.series.history();
    if (footer.from != chunk.from()
        || history.end() != chunk.end()
        || !history.isWellFormed()
        || history.entries().isEmpty()
        || history.start() > chunk.from()
        || history.lastEpoch() != chunk.epoch()
        || footer.blocks.isEmpty()
        || footer.blocks.getFirst().offset() != chunk.from()
        || footer.batchBytes > chunk.sizeBytes()) {
      throw BackupException.damaged(url, "its footer describes another chunk");
    }
    for (int i = 0; i < footer.blocks.size(); i++) {
      if (footer.positionOf(i) < 0
          || footer.positionOf(i) >= footer.positionOf(i + 1)
          || footer.offsetOf(i) >= footer.offsetOf(i + 1)) {
        throw BackupException.damaged(url, "its index is invalid");
      }
    }
    return footer;
  }

  public void requireOf(PartitionId expected, String url) {
    if (!partition.equals(expected)) {
      throw BackupException.damaged(url, "its footer describes another partition");
    }
  }

  /**
   * Returns whole blocks: the one that contains the offset, and as many more as begin before {@code
   * end} and fit into {@code maxBytes}.
   */
  public Range range(long offset, long end, int maxBytes) {
    int first = 0;
    while (first + 1 < blocks.size() && offsetOf(first + 1) <= offset) {
      first++;
    }
    long maxTimestampMs = blocks.get(first).maxTimestampMs();
    int next = first + 1;
    while (next < blocks.size()
        && offsetOf(next) < end
        && positionOf(next + 1) - positionOf(first) <= maxBytes) {
      maxTimestampMs = Math.max(maxTimestampMs, blocks.get(next++).maxTimestampMs());
    }
    int position = positionOf(first);
    return new Range(
        offsetOf(first), offsetOf(next), position, positionOf(next) - position, maxTimestampMs);
  }

  private int positionOf(int block) {
    return block < blocks.size() ? blocks.get(block).position() : batchBytes;
  }

  private long offsetOf(int block) {
    return block < blocks.size() ? blocks.get(block).offset() : series.history().end();
  }
}
