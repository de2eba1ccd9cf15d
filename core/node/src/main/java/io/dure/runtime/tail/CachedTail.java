package io.dure.runtime.tail;

import io.dure.base.Check;
import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.segment.DirectTail;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A {@link DirectTail} in the memory of a {@link TailCache}. The event loop appends, the event loop
 * or a flush thread writes, and any thread reads.
 *
 * <p>Invariants: the chunks hold all bytes from the start of the block that contains {@code
 * written} to the end, and the file holds all bytes below {@code written}. Bytes in the chunks
 * never change, so they are written without holding {@link #memory}.
 */
final class CachedTail implements DirectTail {
  /** The maximum size of one write, which limits how long {@link #stop} waits for the disk. */
  private static final int MAX_WRITE_CHUNKS = 8;

  private final TailCache cache;
  private final DiskFile file;
  private final int blockBytes;

  /** Held while the file is modified. It is fair, so that a long flush does not starve the loop. */
  private final ReentrantLock writing = new ReentrantLock(true);

  /** Guards the chunks. Acquired after {@link #writing}. */
  private final Object memory = new Object();

  private final TailChunks chunks;

  /** The chunk in which the last, incomplete block is padded. Guarded by {@link #writing}. */
  private final ByteBuffer scratch;

  /** Guarded by {@link #writing}. */
  private final TailWriter writer;

  // Changed only while both locks are held.
  private long written;
  private boolean stopped;

  CachedTail(
      TailCache cache, Disk disk, DiskFile file, long end, ByteBuffer first, ByteBuffer scratch) {
    this.cache = cache;
    this.file = file;
    this.blockBytes = disk.directBlockBytes().orElseThrow();
    this.scratch = scratch;
    this.written = end;
    this.chunks = new TailChunks(blockStart(end), first);
    ByteBuffer head = ByteBuffer.allocate((int) (end - chunks.start()));
    if (file.read(chunks.start(), head) < head.capacity()) {
      throw DiskException.corrupt(file.name() + " ends before byte " + end);
    }
    chunks.append(head.flip(), List.of());
    this.writer =
        new TailWriter(
            disk, file.name(), cache.settings().preallocatedBytes(), cache.asyncWrites());
  }

  private long blockStart(long position) {
    return position - (position % blockBytes);
  }

  @Override
  public boolean append(long position, ByteBuffer bytes) {
    int needed;
    synchronized (memory) {
      Check.that(position == chunks.end(), "an append at %d leaves a gap or overlaps", position);
      needed = chunks.chunksNeeded(bytes.remaining());
    }
    List<ByteBuffer> more = needed == 0 ? List.of() : cache.take(needed);
    synchronized (memory) {
      if (!stopped && more.size() == needed) {
        cache.addUnwritten(bytes.remaining());
        chunks.append(bytes, more);
        return true;
      }
    }
    cache.release(more);
    return false;
  }

  // ---- writing ----

  @Override
  public void flush() {
    long target = end();
    long covered;
    do {
      covered = writeNext(target);
    } while (covered < target);
    file.flush();
    writing.lock();
    try {
      writer.onFlushed(covered);
    } finally {
      writing.unlock();
    }
  }

  /** Writes the next blocks below {@code target}, if any. Returns the end of the written bytes. */
  private long writeNext(long target) {
    writing.lock();
    try {
      settle();
      writer.throwIfFailed();
      if (written < target) {
        long to = Math.min(end(), maxWriteEnd());
        writer.write(blockStart(written), blocksBelow(to), to);
        advanceTo(to);
      }
      return written;
    } finally {
      writing.unlock();
    }
  }

  @Override
  public void flushAsync(Runnable durable, Runnable otherwise) {
    writing.lock();
    try {
      long to = end();
      if (to <= maxWriteEnd() && writer.canStart(written, to)) {
        Runnable ended = () -> (isDurable(to) ? durable : otherwise).run();
        writer.start(blockStart(written), blocksBelow(to), to, ended);
        return;
      }
    } finally {
      writing.unlock();
    }
    otherwise.run();
  }

  private boolean isDurable(long end) {
    writing.lock();
    try {
      return settle() >= end;
    } finally {
      writing.unlock();
    }
  }

  /** Waits for an asynchronous write, and returns the end of the durable bytes. */
  private long settle() {
    long durable = writer.settle();
    advanceTo(durable);
    return durable;
  }

  private void advanceTo(long end) {
    synchronized (memory) {
      if (end > written) {
        cache.addUnwritten(written - end);
        written = end;
      }
    }
  }

  private long end() {
    synchronized (memory) {
      return chunks.end();
    }
  }

  private long maxWriteEnd() {
    return blockStart(written) + ((long) MAX_WRITE_CHUNKS * scratch.capacity());
  }

  /** Returns the whole blocks that contain the unwritten bytes below {@code to}. */
  private List<ByteBuffer> blocksBelow(long to) {
    synchronized (memory) {
      List<ByteBuffer> parts = chunks.slices(blockStart(written), blockStart(to));
      chunks.slices(blockStart(to), to).forEach(last -> parts.add(padded(last)));
      return parts;
    }
  }

  /**
   * Returns a copy of an incomplete block, filled up with zeros. The rest of the block in the chunk
   * holds older data or half of the next append, which recovery would take for damage or for
   * records.
   */
  private ByteBuffer padded(ByteBuffer last) {
    ByteBuffer block = scratch.slice(0, blockBytes).put(last);
    return block.put(new byte[block.remaining()]).flip();
  }

  @Override
  public void stop() {
    stopAfter(() -> file.write(written, chunks.slices(written, chunks.end())));
  }

  private void stopAfter(Runnable lastWrite) {
    writing.lock();
    try {
      settle();
      List<ByteBuffer> unused;
      synchronized (memory) {
        if (stopped) {
          return;
        }
        lastWrite.run();
        advanceTo(chunks.end());
        stopped = true;
        unused = chunks.removeAll();
      }
      cache.onStopped(this);
      cache.release(unused);
      cache.release(List.of(scratch));
      writer.close();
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

  // ---- eviction ----

  /** Returns the number of chunks whose bytes are all in the file. */
  int writtenChunks() {
    synchronized (memory) {
      return chunks.chunksBelow(written);
    }
  }

  Optional<ByteBuffer> evictOldest() {
    synchronized (memory) {
      return writtenChunks() > 0 ? Optional.of(chunks.removeFirst()) : Optional.empty();
    }
  }

  // ---- reading ----

  @Override
  public String name() {
    return file.name();
  }

  @Override
  public long size() {
    synchronized (memory) {
      return stopped ? file.size() : Math.max(file.size(), chunks.end());
    }
  }

  @Override
  public boolean holds(long position) {
    synchronized (memory) {
      return bytesInFile(position, 1) == 0;
    }
  }

  @Override
  public int read(long position, ByteBuffer target) {
    int before = target.position();
    while (target.hasRemaining()) {
      long at = position + target.position() - before;
      int inFile;
      synchronized (memory) {
        inFile = (int) bytesInFile(at, target.remaining());
        if (inFile == 0) {
          chunks.slices(at, Math.min(chunks.end(), at + target.remaining())).forEach(target::put);
          break;
        }
      }
      int count = file.read(at, target.slice(target.position(), inFile));
      target.position(target.position() + count);
      if (count < inFile) {
        break;
      }
    }
    return target.position() - before;
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) {
    if (target instanceof FileChannel && holds(position)) {
      // Unlike a socket, a file may block, which must not happen under the lock.
      var copy = ByteBuffer.allocate((int) Math.min(count, 256 << 10));
      return read(position, copy) == 0 ? 0 : send(List.of(copy.flip()), target);
    }
    long inFile;
    synchronized (memory) {
      inFile = bytesInFile(position, count);
      if (inFile == 0) {
        return send(chunks.slices(position, Math.min(chunks.end(), position + count)), target);
      }
    }
    return file.transferTo(position, inFile, target);
  }

  private long send(List<ByteBuffer> slices, WritableByteChannel target) {
    long sent = 0;
    try {
      for (ByteBuffer slice : slices) {
        sent += target.write(slice);
        if (slice.hasRemaining()) {
          break;
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot send " + name() + ": " + e.getMessage(), e);
    }
    return sent;
  }

  @Override
  public boolean isCached(long position, long count) {
    long inFile;
    synchronized (memory) {
      inFile = bytesInFile(position, count);
    }
    return inFile == 0 || file.isCached(position, inFile);
  }

  /** Returns how many leading bytes of a range must be read from the file. */
  private long bytesInFile(long position, long count) {
    return stopped ? count : Math.clamp(chunks.start() - position, 0, count);
  }
}
