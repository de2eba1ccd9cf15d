package io.dure.runtime.tail;

import io.dure.base.Disk;
import io.dure.log.files.ReadMemory;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.settings.DirectSettings;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ReadMemory} of a broker: one ring outside the heap, which is allocated by the first
 * load. Each buffer follows the previous one and replaces those in its way, except for pinned ones,
 * which it passes. The ring is separate from the tail caches, so loads never displace recent
 * records. Thread-safe.
 *
 * <p>A buffer for more than a quarter of the ring is on the heap. It occupies such a quarter, which
 * limits the number of these buffers. All buffers are on the heap if the ring cannot be allocated.
 */
public final class ReadRing implements ReadMemory {
  private static final int MAX_BYTES_PER_LOOP = 64 << 20;
  private static final int MAX_BYTES = 1 << 30;
  private static final int MIN_CHUNKS = 32;

  /** File systems with larger blocks are read through the page cache. */
  private static final int BLOCK_BYTES = 4 << 10;

  private final Disk disk;
  private final FlushQueue threads;
  private final int capacity;
  private final int blockBytes;

  /** By their start. None contains {@link #head} elsewhere. */
  private final TreeMap<Integer, Slot> slots = new TreeMap<>();

  private Optional<ByteBuffer> ring = Optional.empty();
  private int head;

  /** The distance that {@link #head} has moved in total. */
  private long passedBytes;

  /** Creates a ring of a quarter of the tail caches' size, without allocating it. */
  public ReadRing(Disk disk, FlushQueue threads, DirectSettings settings, int loops) {
    this.disk = disk;
    this.threads = threads;
    this.blockBytes = Math.min(BLOCK_BYTES, settings.minChunkBytes());
    long maxBytes = Math.min(MAX_BYTES, (long) loops * MAX_BYTES_PER_LOOP);
    int chunks = (int) (Math.min(settings.cacheBytes() / 4, maxBytes) / settings.maxChunkBytes());
    this.capacity = Math.max(MIN_CHUNKS, chunks) * settings.maxChunkBytes();
  }

  @Override
  public int capacity() {
    return capacity;
  }

  @Override
  public int blockBytes() {
    return blockBytes;
  }

  @Override
  public void submit(Runnable load, Executor owner, Runnable done) {
    threads.submit(load, owner, done);
  }

  @Override
  public Optional<Buffer> take(int bytes) {
    Optional<Slot> taken = takeSlot(Math.min(bytes, capacity / 4));
    taken
        .filter(slot -> slot.memory == null || slot.bytes < bytes)
        .ifPresent(slot -> slot.memory = ByteBuffer.allocate(bytes));
    return taken.map(Buffer.class::cast);
  }

  private synchronized Optional<Slot> takeSlot(int bytes) {
    if (passedBytes == 0) {
      ring = disk.allocateBlocks(capacity);
    }
    for (long limit = passedBytes + 2L * capacity; passedBytes < limit; ) {
      int start = head;
      if (start + bytes > capacity) {
        evict(start, capacity);
        passedBytes += capacity - start;
        head = 0;
        continue;
      }
      Optional<Slot> pinned = evict(start, start + bytes);
      head = pinned.map(it -> it.start + it.bytes).orElse(start + bytes);
      passedBytes += head - start;
      if (pinned.isEmpty()) {
        var slot = new Slot(start, bytes);
        slots.put(start, slot);
        return Optional.of(slot);
      }
    }
    return Optional.empty();
  }

  /** Evicts the slots that start in a range, up to the first that is pinned, which it returns. */
  private Optional<Slot> evict(int from, int to) {
    for (Iterator<Slot> each = slots.subMap(from, to).values().iterator(); each.hasNext(); ) {
      Slot slot = each.next();
      if (slot.pins > 0) {
        return Optional.of(slot);
      }
      slot.memory = null;
      slot.onReuse.run();
      each.remove();
    }
    return Optional.empty();
  }

  private final class Slot implements Buffer {
    private final int start;
    private final int bytes;
    private final long takenAt = passedBytes;
    private int pins = 1;
    private Runnable onReuse = () -> {};

    /** Null after the eviction. */
    private @Nullable ByteBuffer memory;

    Slot(int start, int bytes) {
      this.start = start;
      this.bytes = bytes;
      this.memory = ring.map(it -> it.slice(start, bytes)).orElse(null);
    }

    @Override
    public Optional<ByteBuffer> pin() {
      synchronized (ReadRing.this) {
        pins += memory == null ? 0 : 1;
        return Optional.ofNullable(memory).map(ByteBuffer::duplicate);
      }
    }

    @Override
    public void unpin() {
      synchronized (ReadRing.this) {
        pins--;
      }
    }

    @Override
    public void whenReused(Runnable task) {
      synchronized (ReadRing.this) {
        onReuse = task;
      }
    }

    @Override
    public long ageBytes() {
      synchronized (ReadRing.this) {
        return memory == null ? Long.MAX_VALUE : passedBytes - takenAt;
      }
    }
  }
}
