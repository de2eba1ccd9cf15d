package io.dure.backup.tier;

import io.dure.backup.core.RemoteRetention.Block;
import io.dure.backup.format.ChunkFooter;
import io.dure.backup.host.BackupServices;
import io.dure.backup.read.GapException;
import io.dure.backup.read.Series;
import io.dure.backup.read.SeriesCursor;
import io.dure.base.PartitionId;
import io.dure.metadata.backup.MeasuredSize;
import io.dure.metadata.backup.RemoteRange.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the sizes and times of a span's blocks from the footers, for one task. Its methods block.
 */
final class BlockCursor {
  /** Limits the duration of the task. */
  private static final int MAX_CHUNKS = 100;

  private final SeriesCursor cursor;
  private int chunks;

  BlockCursor(BackupServices services, PartitionId id, Span span) {
    this.cursor = new SeriesCursor(Series.of(services::reader, services.ownUrl(), id, span));
  }

  boolean mayContinue() {
    return chunks < MAX_CHUNKS;
  }

  /**
   * Returns the blocks from this offset to the end of its chunk, or to {@code end} (exclusive).
   *
   * @throws GapException if no chunk has the offset
   */
  List<Block> read(long from, long end) {
    chunks++;
    return cursor.read(
        from, it -> blocksOf(cursor.open(it), from, Math.min(end, it.chunk().end())));
  }

  /** Returns the total size of the blocks that {@link #read} returns. */
  MeasuredSize measure(long from, long end) {
    return read(from, end).stream().map(Block::size).reduce(MeasuredSize::plus).orElseThrow();
  }

  private static List<Block> blocksOf(SeriesCursor.Opened chunk, long from, long end) {
    List<Block> blocks = new ArrayList<>();
    for (long next = from; next < end; next = blocks.getLast().size().end()) {
      ChunkFooter.Range block = chunk.footer().range(next, next, 0);
      long limit = Math.min(end, block.end());
      long bytes = bytesFrom(chunk, block, next) - bytesFrom(chunk, block, limit);
      blocks.add(
          new Block(
              new MeasuredSize(next, limit, bytes),
              Optional.of(block.maxTimestampMs()).filter(ms -> ms >= 0)));
    }
    return blocks;
  }

  /** A footer has only the sizes of whole blocks, so a part of one is downloaded. */
  private static long bytesFrom(SeriesCursor.Opened chunk, ChunkFooter.Range block, long offset) {
    if (offset == block.from()) {
      return block.sizeBytes();
    }
    return offset == block.end() ? 0 : chunk.block(offset, block.end()).remaining();
  }
}
