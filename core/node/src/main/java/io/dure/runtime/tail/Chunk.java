package io.dure.runtime.tail;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One unit of a {@link ChunkPool}, which holds a contiguous part of a file. One thread at a time
 * appends to it, and any thread may read it while it holds a reference. Appended bytes never
 * change, and the memory is reused only after the last reference is released.
 */
final class Chunk {
  private final ChunkPool.Unit unit;
  private final CachedFile file;
  private final long start;
  private final long from;
  private final AtomicInteger references = new AtomicInteger(1);
  private volatile long end;

  /** The position in the pool's order of eviction. Guarded by the pool. */
  private long keptAt = Long.MAX_VALUE;

  /**
   * Creates a chunk with one reference, which belongs to the caller.
   *
   * @param from the file position of the first append
   * @param head the bytes between the start of the block and {@code from}. A direct write repeats
   *     them, but readers get them from the file, because they have not been verified
   */
  Chunk(ChunkPool.Unit unit, CachedFile file, long from, ByteBuffer head) {
    this.unit = unit;
    this.file = file;
    this.start = from - head.remaining();
    this.from = from;
    this.end = from;
    unit.memory().put(0, head, head.position(), head.remaining());
  }

  ChunkPool.Unit unit() {
    return unit;
  }

  Readers readers() {
    return file.readers();
  }

  int capacity() {
    return unit.memory().capacity();
  }

  long keptAt() {
    return keptAt;
  }

  void onKept(long position) {
    keptAt = position;
  }

  /** Returns the block-aligned file position of the first byte. */
  long start() {
    return start;
  }

  long from() {
    return from;
  }

  long end() {
    return end;
  }

  /** Returns the number of bytes that can still be appended. */
  int room() {
    return capacity() - (int) (end - start);
  }

  /** Copies as many bytes as fit, and advances the position of {@code bytes}. */
  void append(ByteBuffer bytes) {
    int count = Math.min(room(), bytes.remaining());
    unit.memory().put((int) (end - start), bytes, bytes.position(), count);
    bytes.position(bytes.position() + count);
    end = end() + count;
  }

  /** Returns a view of the bytes between two file positions. */
  ByteBuffer slice(long first, long limit) {
    return unit.memory().slice((int) (first - start), (int) (limit - first));
  }

  /** Adds a reference. Returns false if the memory may already have been reused. */
  boolean retain() {
    return references.updateAndGet(count -> count == 0 ? 0 : count + 1) > 0;
  }

  void release() {
    if (references.decrementAndGet() == 0) {
      unit.free();
    }
  }

  boolean isReleased() {
    return references.get() == 0;
  }

  /** Makes readers get these bytes from the file. Does nothing if they already do. */
  void evict() {
    file.remove(this);
  }
}
