package io.dure.log.segment;

import io.dure.base.DiskFile;
import io.dure.log.format.BatchCheck;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EpochHistory;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Reads and verifies the complete batches of a segment file sequentially. */
public final class BatchReader {
  private static final int CHUNK_BYTES = 256 << 10;

  private final DiskFile file;
  private final int limit;
  private ByteBuffer chunk = ByteBuffer.allocate(0);
  private final EpochHistory history;
  private int position;
  private long offset;

  /**
   * Creates a reader between two batch boundaries.
   *
   * @param offset the base offset of the first batch
   * @param history the log's epoch history, which the batches must match
   */
  public BatchReader(DiskFile file, int start, int limit, long offset, EpochHistory history) {
    this.file = file;
    this.position = start;
    this.limit = limit;
    this.offset = offset;
    this.history = history;
  }

  /** Passes each batch of a slice to {@code intact} after it has been verified. */
  public static void verify(LogSlice slice, EpochHistory history, Consumer<ByteBuffer> intact) {
    int start = (int) slice.position();
    var batches =
        new BatchReader(slice.file(), start, start + slice.sizeBytes(), slice.from(), history);
    while (batches.hasMore()) {
      intact.accept(batches.next());
    }
  }

  public boolean hasMore() {
    return position < limit;
  }

  /**
   * Returns the next batch as a separate buffer that is valid until the next call.
   *
   * @throws io.dure.base.DiskException if the batch is corrupt
   */
  public ByteBuffer next() {
    if (chunk.remaining() < BatchFormat.HEADER_BYTES) {
      fill(BatchFormat.HEADER_BYTES);
    }
    throwIfCorrupt(BatchFormat.flaw(chunk, chunk.position(), (long) limit - position));
    int size = (int) BatchFormat.sizeBytes(chunk, chunk.position());
    if (chunk.remaining() < size) {
      fill(size);
    }
    int at = chunk.position();
    throwIfCorrupt(BatchCheck.flaw(chunk, at, (long) limit - position, offset, history));
    offset = BatchFormat.endOffset(chunk, at);
    chunk.position(at + size);
    position += size;
    return chunk.slice(at, size);
  }

  private void fill(int minBytes) {
    chunk = ByteBuffer.allocate(Math.min(Math.max(minBytes, CHUNK_BYTES), limit - position));
    file.read(position, chunk);
    chunk.flip();
    if (chunk.remaining() < minBytes) {
      throwIfCorrupt("incomplete batch");
    }
  }

  private void throwIfCorrupt(String flaw) {
    if (!flaw.isEmpty()) {
      throw BatchCursor.corrupt(file, position, flaw);
    }
  }
}
