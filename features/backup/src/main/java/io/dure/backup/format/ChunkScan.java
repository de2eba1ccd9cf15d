package io.dure.backup.format;

import io.dure.backup.store.Bucket;
import io.dure.backup.store.Content;
import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.log.LogView;
import io.dure.log.format.BatchCheck;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.EpochHistory;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.BatchCursor;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Verifies and indexes the batches of a new chunk in their segment files, with a fixed amount of
 * memory. Throws {@link DiskException} if they are corrupt.
 */
public final class ChunkScan {
  private static final int BLOCK_BYTES = 128 << 10;

  /** Remote records expire in whole blocks, so those of a quiet partition also end by time. */
  private static final long BLOCK_MS = 3_600_000;

  private static final int MAX_TIMED_BLOCKS = 1_024;

  private static final ThreadLocal<ByteBuffer> WINDOWS =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(256 << 10));

  private final ByteBuffer window = WINDOWS.get();
  private final CRC32C crc = new CRC32C();
  private final EpochHistory history;
  private final int maxBytes;
  private final List<Content.Part> parts = new ArrayList<>();
  private final List<ChunkFooter.Block> blocks = new ArrayList<>();

  /** The indexes of the blocks that have records without a timestamp. */
  private final BitSet undated = new BitSet();

  private long windowPosition;
  private long blockBeginMs;
  private long next;
  private int bytes;
  private long records;

  /**
   * Scans from {@code from} to the end of the history or of the extents, or until the chunk has at
   * least {@code maxBytes}.
   */
  public ChunkScan(List<LogView.Extent> extents, long from, EpochHistory history, int maxBytes) {
    this.history = history;
    this.maxBytes = maxBytes;
    this.next = from;
    extents.forEach(this::scan);
    if (parts.isEmpty()) {
      throw DiskException.corrupt("no batch contains offset " + from);
    }
  }

  /** Returns the offset after the last batch. */
  public long end() {
    return next;
  }

  public int batchBytes() {
    return bytes;
  }

  public long records() {
    return records;
  }

  /**
   * Stores the chunk.
   *
   * @param wallMs the time from which the age of records without a timestamp counts
   */
  public Chunk upload(
      Bucket bucket,
      PartitionId partition,
      ChunkSeries series,
      ChunkFooter.SeriesState state,
      long lastStable,
      List<AbortedTxn> aborted,
      long wallMs) {
    long from = blocks.getFirst().offset();
    var content =
        new Content(
            parts,
            new ChunkFooter(partition, from, bytes, datedBlocks(wallMs), state, lastStable, aborted)
                .encode());
    long maxTimestampMs =
        blocks.stream().mapToLong(ChunkFooter.Block::maxTimestampMs).max().orElseThrow();
    var chunk =
        new Chunk(
            series, from, next, history.epochAt(next - 1), maxTimestampMs, content.sizeBytes());
    bucket.put(Keys.ofChunk(partition, chunk), content);
    return chunk;
  }

  private List<ChunkFooter.Block> datedBlocks(long wallMs) {
    List<ChunkFooter.Block> dated = new ArrayList<>();
    for (ChunkFooter.Block it : blocks) {
      boolean isUndated = undated.get(dated.size()) || it.maxTimestampMs() < 0;
      long timeMs = isUndated ? Math.max(it.maxTimestampMs(), wallMs) : it.maxTimestampMs();
      dated.add(new ChunkFooter.Block(it.offset(), it.position(), timeMs));
    }
    return dated;
  }

  private void scan(LogView.Extent extent) {
    window.limit(0);
    int before = bytes;
    long position = extent.position();
    while (position < extent.limit() && next < history.end() && bytes < maxBytes) {
      int at = load(extent, position, BatchFormat.HEADER_BYTES);
      require(BatchFormat.flaw(window, at, extent.limit() - position), extent, position);
      int size = (int) BatchFormat.sizeBytes(window, at);
      if (bytes > 0 || BatchFormat.endOffset(window, at) > next) {
        add(extent, position, at, size);
      }
      position += size;
    }
    if (bytes > before) {
      parts.add(new Content.Part(extent.file(), position - (bytes - before), bytes - before));
    }
  }

  private void add(LogView.Extent extent, long position, int at, int size) {
    // Compaction may have merged the offsets before the chunk into its first batch.
    boolean isMerged = bytes == 0 && EmptyBatch.is(window, at);
    long base = isMerged ? Math.min(next, BatchFormat.baseOffset(window, at)) : next;
    require(BatchCheck.headerFlaw(window, at, size, base), extent, position);
    require(BatchCheck.epochFlaw(window, at, history), extent, position);
    long end = BatchFormat.endOffset(window, at);
    require(end > history.end() ? "the batch exceeds the committed records" : "", extent, position);
    long timestampMs = BatchFormat.maxTimestamp(window, at);
    if (blocks.isEmpty()
        || bytes - blocks.getLast().position() >= BLOCK_BYTES
        || (timestampMs - blockBeginMs > BLOCK_MS && blocks.size() < MAX_TIMED_BLOCKS)) {
      blocks.add(new ChunkFooter.Block(next, bytes, -1));
      blockBeginMs = timestampMs;
    }
    ChunkFooter.Block block = blocks.getLast();
    if (timestampMs > block.maxTimestampMs()) {
      blocks.set(
          blocks.size() - 1, new ChunkFooter.Block(block.offset(), block.position(), timestampMs));
    }
    if (timestampMs < 0 && BatchFormat.count(window, at) > 0) {
      undated.set(blocks.size() - 1);
    }
    records += BatchFormat.count(window, at);
    long expected = BatchFormat.crcOf(window, at);
    crc.reset();
    for (long done = BatchFormat.COVERED_FROM; done < size; ) {
      int from = load(extent, position + done, 1);
      int count = (int) Math.min(size - done, window.limit() - from);
      crc.update(window.slice(from, count));
      done += count;
    }
    require(crc.getValue() == expected ? "" : "the checksum does not match", extent, position);
    if (isMerged) {
      // Only its successor confirms the base offset of such a batch.
      long after = position + size;
      long following =
          after == extent.limit() ? extent.end() : window.getLong(load(extent, after, Long.BYTES));
      require(following == end ? "" : "the next batch has another offset", extent, position);
    }
    next = end;
    bytes += size;
  }

  /** Makes at least {@code count} bytes available, and returns their index in the window. */
  private int load(LogView.Extent extent, long position, int count) {
    if (position + count > windowPosition + window.limit() || window.limit() == 0) {
      window.clear().limit((int) Math.min(window.capacity(), extent.limit() - position));
      extent.file().read(position, window);
      window.flip();
      windowPosition = position;
      require(window.limit() < count ? "incomplete batch" : "", extent, position);
    }
    return (int) (position - windowPosition);
  }

  private static void require(String flaw, LogView.Extent extent, long position) {
    if (!flaw.isEmpty()) {
      throw BatchCursor.corrupt(extent.file(), position, flaw);
    }
  }
}
