package io.dure.runtime.tail;

import io.dure.base.Check;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.segment.BufferedTail;
import io.dure.log.segment.TailCachedFile;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A {@link BufferedTail} in the memory of a {@link TailCache}. The event loop appends, a flush
 * thread writes, and any thread reads through the {@link CachedFile}.
 *
 * <p>Invariants: {@link #chunks} hold all bytes from the start of the block that contains {@code
 * written} to the end, and the file holds all bytes below {@code written}. Bytes in the chunks
 * never change, so they are written without holding {@link #memory}.
 *
 * <ul>
 *   <li>The last block is padded with zeros, by which recovery recognizes a torn write.
 *   <li>Any other change of the segment first moves the unwritten appends to the page cache, and
 *       direct writes do not begin during a repair. They could otherwise restore older bytes.
 *   <li>A write is repeated through the page cache only if the system declines it. Repeating other
 *       failures would hide a failing device.
 *   <li>Checksums are verified whenever bytes are read from the file, because a racing readahead
 *       can leave stale pages.
 * </ul>
 */
final class CachedTail implements BufferedTail {
  /** The maximum size of one write, which limits how long {@link #stop} waits for the disk. */
  private static final int MAX_WRITE_BYTES = 2 << 20;

  private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);

  private final TailCache cache;
  private final CachedFile file;
  private final BooleanSupplier isRead;
  private final int blockBytes;
  private final long start;

  /** Held while the file is modified. It is fair, so that a long flush does not starve the loop. */
  private final ReentrantLock writing = new ReentrantLock(true);

  /** Guards the chunks, {@link #end} and {@link #keepsChunks}. Acquired after {@link #writing}. */
  private final Object memory = new Object();

  /** The chunks that cannot be evicted yet. Each has a reference for this queue. */
  private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();

  private int lastChunkBytes;
  private long end;
  private boolean keepsChunks;

  // Changed only while both locks are held.
  private long written;
  private boolean stopped;

  /** The end of the blocks that were allocated ahead. Guarded by {@link #writing}. */
  private long allocated;

  /**
   * @param first the memory for the first chunk, which the caller frees if this constructor throws
   * @param isRead see {@link TailCache#source}
   */
  CachedTail(
      TailCache cache, CachedFile file, long end, ChunkPool.Unit first, BooleanSupplier isRead) {
    this.cache = cache;
    this.file = file;
    this.isRead = isRead;
    this.blockBytes = cache.blockBytes();
    this.start = end;
    this.written = end;
    this.end = end;
    ByteBuffer head = ByteBuffer.allocate((int) (end - blockStart(end)));
    if (file.read(blockStart(end), head) < head.capacity()) {
      throw DiskException.corrupt(file.name() + " ends before byte " + end);
    }
    addChunk(first, head.flip());
  }

  private long blockStart(long position) {
    return position - (position % blockBytes);
  }

  private Chunk addChunk(ChunkPool.Unit unit, ByteBuffer head) {
    var chunk = new Chunk(unit, file, end, head);
    lastChunkBytes = chunk.capacity();
    chunks.add(chunk);
    file.add(chunk);
    return chunk;
  }

  @Override
  public boolean append(long position, ByteBuffer bytes) {
    synchronized (memory) {
      if (stopped) {
        return false;
      }
      Check.that(position == end, "an append at %d leaves a gap or overlaps", position);
      int room = chunks.isEmpty() ? 0 : chunks.getLast().room();
      int missing = bytes.remaining() - room;
      List<ChunkPool.Unit> more = missing > 0 ? cache.take(missing, lastChunkBytes) : List.of();
      if (missing > 0 && more.isEmpty()) {
        return false;
      }
      keepsChunks = isRead.getAsBoolean();
      cache.addUnwritten(bytes.remaining());
      ByteBuffer rest = bytes.duplicate();
      if (room > 0) {
        appendTo(chunks.getLast(), rest);
      }
      more.forEach(unit -> appendTo(addChunk(unit, NO_BYTES), rest));
      return true;
    }
  }

  private void appendTo(Chunk chunk, ByteBuffer bytes) {
    chunk.append(bytes);
    end = chunk.end();
  }

  // ---- writing ----

  @Override
  public void writeAppends() {
    long target = end();
    long covered;
    do {
      covered = writeNext(target);
    } while (covered < target);
  }

  @Override
  public void flushWritten() {
    file.flush();
  }

  /** Writes the next blocks below {@code target}, if any. Returns the end of the written bytes. */
  private long writeNext(long target) {
    writing.lock();
    try {
      if (written < target) {
        long to = Math.min(end(), blockStart(written) + MAX_WRITE_BYTES);
        cache.withScratch(scratch -> writeBlocks(to, scratch));
        advanceTo(to);
      }
      return written;
    } finally {
      writing.unlock();
    }
  }

  /** Writes the whole blocks that contain the unwritten bytes below {@code to}. */
  private void writeBlocks(long to, ByteBuffer scratch) {
    List<ByteBuffer> blocks;
    synchronized (memory) {
      blocks = slices(blockStart(written), blockStart(to));
      slices(blockStart(to), to).forEach(last -> blocks.add(padded(last, scratch)));
    }
    try (DiskFile.BlockWriter writer = file.stored().openBlockWriter()) {
      if (to > allocated) {
        allocateAhead(writer, to);
      }
      writer.write(blockStart(written), blocks);
    }
  }

  /**
   * Allocates as many bytes after {@code to} as this tail has received, within the limit of the
   * cache. A write to allocated blocks changes less of the file system's metadata.
   */
  private void allocateAhead(DiskFile.BlockWriter writer, long to) {
    long bytes = cache.bytesAhead(to - start);
    if (bytes > 0) {
      writer.allocate(written, to + bytes - written);
      allocated = to + bytes;
    }
  }

  private void advanceTo(long position) {
    synchronized (memory) {
      if (position > written) {
        cache.addUnwritten(written - position);
        written = position;
      }
      while (!chunks.isEmpty()
          && chunks.element().start() + chunks.element().capacity() <= written) {
        cache.onWritten(chunks.remove(), keepsChunks);
      }
    }
  }

  private long end() {
    synchronized (memory) {
      return end;
    }
  }

  /** Returns views of a range. They are valid until {@link #written} passes it. */
  private List<ByteBuffer> slices(long from, long to) {
    List<ByteBuffer> slices = new ArrayList<>(3);
    for (Chunk chunk : chunks) {
      long first = Math.max(from, chunk.start());
      long limit = Math.min(to, chunk.end());
      if (first < limit) {
        slices.add(chunk.slice(first, limit));
      }
    }
    return slices;
  }

  /**
   * Returns a copy of an incomplete block, filled up with zeros. The rest of the block in the chunk
   * holds older data or half of the next append, which recovery would take for damage or for
   * records.
   */
  private static ByteBuffer padded(ByteBuffer last, ByteBuffer scratch) {
    ByteBuffer block = scratch.clear().put(last);
    return block.put(new byte[block.remaining()]).flip();
  }

  @Override
  public TailCachedFile stop() {
    stopAfter(this::writeRest);
    return file;
  }

  private void writeRest() {
    List<ByteBuffer> rest = slices(written, end);
    if (allocated > end) {
      rest.add(ByteBuffer.allocate(1)); // trimming this padding releases all blocks after it
    }
    file.stored().write(written, rest);
  }

  private void stopAfter(Runnable lastWrite) {
    writing.lock();
    try {
      synchronized (memory) {
        if (stopped) {
          return;
        }
        lastWrite.run();
        advanceTo(end);
        stopped = true;
        chunks.forEach(last -> cache.onWritten(last, keepsChunks));
        chunks.clear();
      }
      cache.onStopped();
    } finally {
      writing.unlock();
    }
  }

  @Override
  public void write(long position, ByteBuffer source) {
    stop();
    file.write(position, source);
  }

  @Override
  public void resize(long size) {
    stop();
    file.resize(size);
  }

  @Override
  public void close() {
    try {
      stop();
    } catch (DiskException e) {
      stopAfter(
          () -> {}); // the appends were not flushed, so this replica has not acknowledged them
    }
    file.close();
  }

  // ---- reading ----

  @Override
  public String name() {
    return file.name();
  }

  @Override
  public long size() {
    return file.size();
  }

  @Override
  public boolean holds(long position, long count) {
    return file.holds(position, count);
  }

  @Override
  public int read(long position, ByteBuffer target) {
    return file.read(position, target);
  }

  @Override
  public int readBlocks(long position, ByteBuffer target) {
    return file.readBlocks(position, target);
  }

  @Override
  public boolean lend(long position, long limit, Consumer<ByteBuffer> reader) {
    return file.lend(position, limit, reader);
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) {
    return file.transferTo(position, count, target);
  }
}
