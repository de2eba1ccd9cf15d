package io.dure.log.segment;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.format.BatchCheck;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EpochHistory;
import java.nio.ByteBuffer;

/**
 * Iterates over the batch headers (and complete transaction markers) of a segment file between two
 * batch boundaries. All data in that range was written completely and is below the log end offset,
 * so a malformed batch is reported as corruption.
 *
 * <p>The checksum of a batch covers neither its base offset nor its length. The cursor verifies
 * both by chaining: it starts at a position whose offset is known from another source, and each
 * batch must start at the offset where the previous batch ends. {@link #next} thus verifies the
 * base offset of the new batch and the end of the previous batch; {@link #verifyEnd} verifies the
 * end of the last batch.
 */
public final class BatchCursor {
  /** The size of the first read, which covers the default distance between index entries. */
  private static final int FIRST_READ_BYTES = 4096;

  /** While batches are small, each read is twice as large as the last, up to this size. */
  static final int MAX_READ_BYTES = 32 << 10;

  /** After a batch of this size, a read for each header is cheaper than copying the records. */
  private static final int LARGE_BATCH_BYTES = 4096;

  /** See {@link #verifyIfNearStart}. */
  private static final int NEAR_START_BYTES = 1 << 20;

  private final DiskFile file;
  private final long start;
  private final long limit;
  private ByteBuffer chunk = ByteBuffer.allocate(0);

  /** Reused by {@link #verify}, which a replay calls for every batch. */
  private ByteBuffer whole = ByteBuffer.allocate(0);

  private long chunkStart;
  private long position;
  private long next;
  private long nextOffset;
  private int at;

  /**
   * @param baseOffset the expected base offset of the batch at {@code start}
   */
  public BatchCursor(DiskFile file, long start, long limit, long baseOffset) {
    this.file = file;
    this.start = start;
    this.limit = limit;
    this.position = start;
    this.next = start;
    this.chunkStart = start;
    this.nextOffset = baseOffset;
  }

  /** Creates a cursor before the batch at {@code start}. */
  static BatchCursor at(DiskFile file, BatchStart start, long limit) {
    var cursor = new BatchCursor(file, start.position(), limit, start.offset());
    if (start.isIndexEntry()) {
      cursor.fill(FIRST_READ_BYTES);
      cursor.nextOffset -= start.offsetDelta(cursor.chunk, 0);
    }
    return cursor;
  }

  /** Advances to the next batch. Returns false if no batch remains before the limit. */
  public boolean next() {
    if (next >= limit) {
      return false;
    }
    boolean afterLargeBatch = next - position >= LARGE_BATCH_BYTES;
    position = next;
    if (!isBuffered(position + BatchFormat.HEADER_BYTES)) {
      fill(
          afterLargeBatch
              ? BatchFormat.HEADER_BYTES
              : Math.clamp(2L * chunk.limit(), FIRST_READ_BYTES, MAX_READ_BYTES));
    }
    at = (int) (position - chunkStart);
    if (BatchFormat.isControl(chunk, at)
        && !isBuffered(position + BatchFormat.sizeBytes(chunk, at))) {
      fill(FIRST_READ_BYTES); // a marker's content follows its header and is much smaller than this
      at = 0;
    }
    throwIfCorrupt(BatchCheck.headerFlaw(chunk, at, limit - position, nextOffset));
    next = position + BatchFormat.sizeBytes(chunk, at);
    nextOffset = endOffset();
    return true;
  }

  /** Advances to the batch that contains {@code offset}, which must be before the limit. */
  public BatchCursor seek(long offset) {
    while (next()) {
      if (endOffset() > offset) {
        return this;
      }
    }
    throw corrupt(file, limit, "ends before offset " + offset);
  }

  private boolean isBuffered(long end) {
    return end <= chunkStart + chunk.limit();
  }

  private void fill(int bytes) {
    int size = Math.clamp(limit - position, 0, bytes);
    if (chunk.capacity() < size) {
      chunk = ByteBuffer.allocate(size);
    }
    file.read(position, chunk.clear().limit(size));
    chunk.flip();
    chunkStart = position;
    if (chunk.limit() < BatchFormat.HEADER_BYTES) {
      throwIfCorrupt("incomplete batch header");
    }
  }

  private void throwIfCorrupt(String flaw) {
    if (!flaw.isEmpty()) {
      throw corrupt(file, position, flaw);
    }
  }

  public static DiskException corrupt(DiskFile file, long position, String flaw) {
    return DiskException.corrupt(
        file.name()
            + " is corrupt at byte "
            + position
            + ": "
            + flaw
            + "; the data was written and flushed completely, so it was changed later by a"
            + " device fault or another program");
  }

  public long position() {
    return position;
  }

  /** Returns the file position after this batch. */
  public long nextPosition() {
    return next;
  }

  public long baseOffset() {
    return BatchFormat.baseOffset(chunk, at);
  }

  public long endOffset() {
    return BatchFormat.endOffset(chunk, at);
  }

  public int records() {
    return BatchFormat.count(chunk, at);
  }

  public long maxTimestamp() {
    return BatchFormat.maxTimestamp(chunk, at);
  }

  /**
   * Returns the largest timestamp and the last offset of this batch if it is newer than {@code
   * before}, and otherwise that.
   */
  public TimedOffset larger(TimedOffset before) {
    return maxTimestamp() > before.timestampMs()
        ? new TimedOffset(endOffset() - 1, maxTimestamp())
        : before;
  }

  /** Returns a cursor that continues after this batch, in another handle of the same file. */
  BatchCursor continuedIn(DiskFile reopened) {
    return new BatchCursor(reopened, next, limit, nextOffset);
  }

  /**
   * Throws if the batch's leader epoch differs from the epoch that the log has recorded for its
   * offsets.
   */
  public void verifyEpoch(EpochHistory history) {
    throwIfCorrupt(BatchCheck.epochFlaw(chunk, at, history));
  }

  /** Throws if the batch has overwritten records at or after {@code logStart}. */
  public void verifyNotPadded(long logStart) {
    throwIfCorrupt(BatchCheck.paddingFlaw(chunk, at, logStart));
  }

  /**
   * Throws unless the length and end offset of this batch are correct. They are usually confirmed
   * by the next header; if that header is corrupt, the checksum is used instead.
   *
   * @param offsetAtLimit the end offset (exclusive) of the last batch before the limit
   */
  public void verifyEnd(long offsetAtLimit) {
    if (next < limit) {
      if (!isFollowedByNextOffset()) {
        verify();
      }
    } else if (nextOffset != offsetAtLimit) {
      throwIfCorrupt(
          "the last batch ends at offset " + nextOffset + " instead of " + offsetAtLimit);
    }
  }

  private boolean isFollowedByNextOffset() {
    if (isBuffered(next + Long.BYTES)) {
      return BatchFormat.baseOffset(chunk, (int) (next - chunkStart)) == nextOffset;
    }
    ByteBuffer following = ByteBuffer.allocate(Long.BYTES);
    return file.read(next, following) == Long.BYTES
        && BatchFormat.baseOffset(following, 0) == nextOffset;
  }

  /**
   * Throws if the batch does not match its checksum. A corrupt header may still appear well formed.
   */
  public void verify() {
    int size = (int) (next - position);
    boolean matches;
    if (isBuffered(next)) {
      matches = BatchFormat.crcMatches(chunk, at, size);
    } else {
      if (whole.capacity() < size) {
        whole = ByteBuffer.allocate(size);
      }
      matches =
          file.read(position, whole.clear().limit(size)) == size
              && BatchFormat.crcMatches(whole.flip(), 0, size);
    }
    if (!matches) {
      throwIfCorrupt("the checksum of the batch at offset " + baseOffset() + " does not match");
    }
  }

  /**
   * Like {@link #verify}, but only within a bounded distance of the cursor's starting position. A
   * timestamp search that starts at an index entry goes further only if the timestamps are out of
   * order.
   */
  public void verifyIfNearStart() {
    if (position - start < NEAR_START_BYTES) {
      verify();
    }
  }

  /**
   * Returns a buffer that contains the header of this batch, or the complete marker, at index
   * {@link #headerAt}. Valid until the next call to {@link #next}.
   */
  public ByteBuffer header() {
    return chunk;
  }

  public int headerAt() {
    return at;
  }
}
