package io.dure.log;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.files.ReadMemory;
import io.dure.log.format.BatchCheck;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EpochHistory;
import io.dure.log.segment.BatchCursor;
import io.dure.log.segment.BatchStart;
import io.dure.log.segment.LogSlice;
import io.dure.log.segment.Segment;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a window of a segment into {@link ReadMemory}, and verifies its batches there. The result
 * is the run of intact batches from the one that contains an offset. If that batch is not
 * completely in the window, the next step reads a window that begins with it.
 *
 * <p>The steps run on a thread for reads. Any thread may use the result afterward.
 */
final class BatchLoad {
  /** The JDK copies a heap buffer through a direct one of the same size, which it then keeps. */
  static final int MAX_TRANSFER_BYTES = 1 << 20;

  /**
   * A segment at one time.
   *
   * @param limit the position at which a batch ends, and beyond which nothing is read
   * @param pageCacheFrom the position from which the bytes were written through the page cache
   */
  record Source(
      DiskFile file, int limit, int pageCacheFrom, EpochHistory history, ReadMemory memory) {
    static Source of(Segment segment, long limit, EpochHistory history, ReadMemory memory) {
      int pageCacheFrom = segment.readCheck().pageCacheFrom();
      return new Source(segment.file(), (int) limit, pageCacheFrom, history, memory);
    }
  }

  private final Source source;
  private final long offset;
  private final int requiredBytes;
  private BatchStart start;
  private int windowBytes;

  private ReadMemory.@Nullable Buffer buffer;
  private boolean isPinned;

  /** The file position of the buffer's first byte. */
  private int bufferStart;

  /** The end of the verified batches, which begin at {@link #start}. Null until there are any. */
  private @Nullable BatchStart end;

  private Optional<DiskException> failure = Optional.empty();
  private boolean isLocated;

  /**
   * @param start a batch at or before the one that contains {@code offset}
   * @param requiredBytes a flaw within this distance of that batch fails the load; a later one only
   *     ends the result
   */
  BatchLoad(Source source, BatchStart start, long offset, int windowBytes, int requiredBytes) {
    this.source = source;
    this.start = start;
    this.offset = offset;
    this.windowBytes = windowBytes;
    this.requiredBytes = requiredBytes;
  }

  /** Returns whether the load is finished. Its memory then stays pinned until {@link #release}. */
  boolean step() {
    try {
      int from = start.position();
      int bytes = Math.max(windowBytes, BatchFormat.HEADER_BYTES);
      read(from, (int) Math.min(source.limit(), (long) from + bytes)).ifPresent(this::verify);
    } catch (DiskException e) {
      failure = Optional.of(e);
    }
    if (end == null) {
      release();
    }
    return isFinished();
  }

  /** Returns the bytes from {@link #bufferStart}, or empty if no memory is available now. */
  private Optional<ByteBuffer> read(int from, int to) {
    int block = source.memory().blockBytes();
    bufferStart = from - (from % block);
    int count = Math.max(0, to - bufferStart);
    buffer = source.memory().take(Math.ceilDiv(Math.max(1, count), block) * block).orElse(null);
    if (buffer == null) {
      return Optional.empty();
    }
    isPinned = true;
    ByteBuffer bytes = buffer.pin().orElseThrow();
    buffer.unpin();
    DiskFile file = source.file();
    if (from >= source.pageCacheFrom() || file.readBlocks(bufferStart, bytes.slice()) < count) {
      for (int at = from, size; at < to; at += size) {
        size = Math.min(to - at, MAX_TRANSFER_BYTES);
        if (file.read(at, bytes.slice(at - bufferStart, size)) < size) {
          throw BatchCursor.corrupt(file, at, "the file ends before byte " + (at + size));
        }
      }
    }
    return Optional.of(bytes.limit(count));
  }

  private void verify(ByteBuffer bytes) {
    int at = start.position() - bufferStart;
    long next = start.offset();
    BatchStart first = null;
    int neededBytes = 0;
    while (bytes.limit() - at >= BatchFormat.HEADER_BYTES) {
      int position = bufferStart + at;
      next -= position == start.position() ? start.offsetDelta(bytes, at) : 0;
      String flaw = BatchCheck.headerFlaw(bytes, at, source.limit() - position, next);
      int size = (int) BatchFormat.sizeBytes(bytes, at);
      if (flaw.isEmpty() && BatchFormat.endOffset(bytes, at) > offset) {
        isLocated = true;
        if (size > bytes.limit() - at) {
          if (first == null) {
            verifyLength(position, size, BatchFormat.endOffset(bytes, at));
            neededBytes = size;
          }
          break;
        }
        first = first == null ? BatchStart.of(position, next) : first;
        flaw = BatchCheck.flaw(bytes, at, size, next, source.history());
        flaw = flaw.isEmpty() ? BatchCheck.paddingFlaw(bytes, at, source.history().start()) : flaw;
      }
      if (!flaw.isEmpty()) {
        if (first == null || position - first.position() < Math.max(1, requiredBytes)) {
          throw BatchCursor.corrupt(source.file(), position, flaw);
        }
        break;
      }
      next = BatchFormat.endOffset(bytes, at);
      at += size;
    }
    BatchStart reached = BatchStart.of(bufferStart + at, next);
    if (first == null && source.limit() - reached.position() < BatchFormat.HEADER_BYTES) {
      throw BatchCursor.corrupt(source.file(), reached.position(), "ends before offset " + offset);
    }
    start = first == null ? reached : first;
    end = first == null ? null : reached;
    windowBytes = Math.max(windowBytes, neededBytes);
  }

  /** A changed length must not decide how much memory is allocated. */
  private void verifyLength(int position, int size, long endOffset) {
    var following = ByteBuffer.allocate(Long.BYTES);
    if (size > source.memory().maxLoadBytes()
        && position + size < source.limit()
        && (source.file().read(position + size, following) < Long.BYTES
            || BatchFormat.baseOffset(following, 0) != endOffset)) {
      throw BatchCursor.corrupt(source.file(), position, "the next batch has another offset");
    }
  }

  /** See {@link ReadMemory.Buffer#whenReused}. */
  void whenReused(Runnable task) {
    Objects.requireNonNull(buffer).whenReused(task);
  }

  void release() {
    if (isPinned) {
      isPinned = false;
      Objects.requireNonNull(buffer).unpin();
    }
  }

  // ---- the result ----

  boolean isFinished() {
    return end != null || failure.isPresent();
  }

  Optional<DiskException> failure() {
    return failure;
  }

  /** Returns whether the batch with the offset was found, which confirms the start of the walk. */
  boolean isLocated() {
    return isLocated;
  }

  BatchStart start() {
    return start;
  }

  /** Returns the end of the verified batches. */
  BatchStart end() {
    return end == null ? start : end;
  }

  /** See {@link ReadMemory.Buffer#ageBytes}; 0 until {@link #release}. */
  long ageBytes() {
    return isPinned ? 0 : buffer == null ? Long.MAX_VALUE : buffer.ageBytes();
  }

  /** Like {@link io.dure.log.segment.TailCachedFile#lend}. */
  boolean lend(long position, long limit, Consumer<ByteBuffer> reader) {
    if (position < start.position() || position >= end().position()) {
      return false;
    }
    ReadMemory.Buffer held = Objects.requireNonNull(buffer);
    Optional<ByteBuffer> bytes = held.pin();
    if (bytes.isPresent()) {
      try {
        int count = (int) (Math.min(limit, end().position()) - position);
        reader.accept(bytes.get().slice((int) position - bufferStart, count));
      } finally {
        held.unpin();
      }
    }
    return bytes.isPresent();
  }

  /** Like {@link LogReader#read}, among the verified batches. Empty if their memory is reused. */
  Optional<LogSlice> slice(long wanted, int maxBytes, long endExclusive) {
    var slice = new LogSlice[1];
    lend(
        start.position(),
        Long.MAX_VALUE,
        it -> slice[0] = slice(it, wanted, maxBytes, endExclusive));
    return Optional.ofNullable(slice[0]);
  }

  private LogSlice slice(ByteBuffer bytes, long wanted, int maxBytes, long endExclusive) {
    int first = 0;
    while (BatchFormat.endOffset(bytes, first) <= wanted) {
      first += (int) BatchFormat.sizeBytes(bytes, first);
    }
    long from = BatchFormat.baseOffset(bytes, first);
    long reached = from;
    boolean hasEmptyBatches = false;
    int at = first;
    while (at < bytes.limit()
        && BatchFormat.endOffset(bytes, at) <= endExclusive
        && (at == first || at - first + BatchFormat.sizeBytes(bytes, at) <= maxBytes)) {
      hasEmptyBatches |= BatchFormat.count(bytes, at) == 0;
      reached = BatchFormat.endOffset(bytes, at);
      at += (int) BatchFormat.sizeBytes(bytes, at);
    }
    return at == first
        ? LogSlice.emptyAt(wanted)
        : new LogSlice(
            source.file(), start.position() + first, at - first, from, reached, hasEmptyBatches);
  }
}
