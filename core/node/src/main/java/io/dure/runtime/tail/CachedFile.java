package io.dure.runtime.tail;

import io.dure.base.DiskFile;
import io.dure.log.segment.TailCachedFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * A segment file together with those of its parts that are in a {@link TailCache}. They stay there
 * after the direct writes have ended, until the cache needs the memory or the file is changed.
 * Thread-safe; a reader holds no lock, so a slow one delays neither appends nor other readers.
 *
 * <p>The socket copies the bytes, because {@code sendfile} would still refer to a chunk after its
 * reuse.
 */
final class CachedFile implements TailCachedFile {
  private final DiskFile file;
  private final ChunkPool pool;
  private final Readers readers;

  /** The position from which bytes have passed through the cache. */
  private final long firstCached;

  /** By {@link Chunk#from}. Each has a reference for this map, and no two overlap. */
  private final ConcurrentNavigableMap<Long, Chunk> chunks = new ConcurrentSkipListMap<>();

  private CachedFile(DiskFile file, ChunkPool pool, Readers readers, long firstCached) {
    this.file = file;
    this.pool = pool;
    this.readers = readers;
    this.firstCached = firstCached;
  }

  static CachedFile of(DiskFile file, ChunkPool pool, Readers readers, long end) {
    return file instanceof CachedFile cached ? cached : new CachedFile(file, pool, readers, end);
  }

  Readers readers() {
    return readers;
  }

  /** Returns the file without the cached parts. */
  DiskFile stored() {
    return file;
  }

  /** Adds a chunk after all others. The caller keeps its own reference. */
  void add(Chunk chunk) {
    chunk.retain();
    Optional.ofNullable(chunks.put(chunk.from(), chunk)).ifPresent(Chunk::release); // it was empty
  }

  void remove(Chunk chunk) {
    if (chunks.remove(chunk.from(), chunk)) {
      chunk.release();
    }
  }

  // ---- changes ----

  @Override
  public void write(long position, ByteBuffer source) {
    removeFrom(position);
    file.write(position, source);
  }

  @Override
  public void write(long position, List<ByteBuffer> sources) {
    removeFrom(position);
    file.write(position, sources);
  }

  @Override
  public void resize(long size) {
    removeFrom(size);
    file.resize(size);
  }

  @Override
  public void flush() {
    file.flush();
  }

  @Override
  public void close() {
    chunks.values().forEach(this::remove);
    file.close();
  }

  /** Removes the chunks that have bytes at or after {@code position}. */
  private void removeFrom(long position) {
    for (Chunk chunk : chunks.descendingMap().values()) {
      if (chunk.end() <= position) {
        return;
      }
      remove(chunk);
    }
  }

  // ---- reads ----

  @Override
  public String name() {
    return file.name();
  }

  @Override
  public long size() {
    Map.Entry<Long, Chunk> last = chunks.lastEntry();
    return Math.max(file.size(), last == null ? 0 : last.getValue().end());
  }

  /** Readers ask this before they read, so it also tells the pool how far they are behind. */
  @Override
  public boolean holds(long position, long count) {
    if (position >= firstCached) {
      pool.onRead(readers, chunkAt(position));
    }
    for (long at = position; at < position + count; ) {
      Optional<Chunk> chunk = chunkAt(at);
      if (chunk.isEmpty()) {
        return false;
      }
      at = chunk.get().end();
    }
    return true;
  }

  @Override
  public boolean lend(long position, long limit, Consumer<ByteBuffer> reader) {
    Optional<Chunk> chunk = chunkAt(position).filter(Chunk::retain);
    try {
      chunk.ifPresent(it -> reader.accept(it.slice(position, Math.min(limit, it.end()))));
    } finally {
      chunk.ifPresent(Chunk::release);
    }
    return chunk.isPresent();
  }

  @Override
  public int read(long position, ByteBuffer target) {
    long limit = position + target.remaining();
    long at = position;
    for (boolean isComplete = true; isComplete && at < limit; ) {
      Optional<Chunk> chunk = chunkAt(at).filter(Chunk::retain);
      if (chunk.isPresent()) {
        long next = Math.min(limit, chunk.get().end());
        target.put(chunk.get().slice(at, next));
        chunk.get().release();
        at = next;
      } else {
        ByteBuffer gap = target.slice(target.position(), (int) (endOfGap(at, limit) - at));
        int count = file.read(at, gap);
        target.position(target.position() + count);
        at += count;
        isComplete = count == gap.capacity();
      }
    }
    return (int) (at - position);
  }

  /** Declines a range with cached bytes, because they may not be in the file yet. */
  @Override
  public int readBlocks(long position, ByteBuffer target) {
    long limit = position + target.remaining();
    boolean isInFile = chunkAt(position).isEmpty() && endOfGap(position, limit) == limit;
    return isInFile ? file.readBlocks(position, target) : -1;
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) {
    long limit = position + count;
    long at = position;
    for (boolean hasRoom = true; hasRoom && at < limit; ) {
      Optional<Chunk> chunk = chunkAt(at).filter(Chunk::retain);
      if (chunk.isEmpty()) {
        return at - position + file.transferTo(at, endOfGap(at, limit) - at, target);
      }
      try {
        ByteBuffer bytes = chunk.get().slice(at, Math.min(limit, chunk.get().end()));
        at += target.write(bytes);
        hasRoom = !bytes.hasRemaining();
      } catch (IOException e) {
        throw new UncheckedIOException("cannot send " + name() + ": " + e.getMessage(), e);
      } finally {
        chunk.get().release();
      }
    }
    return at - position;
  }

  private Optional<Chunk> chunkAt(long position) {
    Map.Entry<Long, Chunk> entry = chunks.floorEntry(position);
    return entry != null && position < entry.getValue().end()
        ? Optional.of(entry.getValue())
        : Optional.empty();
  }

  /** Returns where the next chunk after {@code position} starts, but at most {@code limit}. */
  private long endOfGap(long position, long limit) {
    Long next = chunks.higherKey(position);
    return next == null ? limit : Math.min(next, limit);
  }
}
