package io.dure.runtime.tail;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.log.segment.BufferedTail;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.settings.DirectSettings;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the newest bytes of the busy logs of one event loop: until they are written, and afterward
 * for consumers, as long as the {@link ChunkPool} has room. The cache's own memory is allocated in
 * the background when a log first asks for it. Its size limits the number of logs and their
 * unwritten chunks, so borrowed memory can always be returned.
 *
 * <p>Logs begin and append on the event loop; the other methods may be called on any thread.
 *
 * <p>The cache accepts one log per 32 KiB of its own memory. Further logs, and a log whose append
 * does not fit, use the page cache, so that a slow disk does not delay a leader whose followers can
 * commit. The event loop moves their unwritten appends, so a stalled disk blocks it once the cache
 * is full, and the broker withdraws.
 */
public final class TailCache {
  private static final Logger LOG = LoggerFactory.getLogger(TailCache.class);

  /** A chunk is at most this fraction (1/n) of a log's share, because the last one is not full. */
  private static final int CHUNKS_PER_SHARE = 4;

  /** A log begins only if its share holds this many of the smallest chunks. */
  private static final int MIN_CHUNKS_PER_SHARE = 2;

  private static final int MIN_AHEAD_BYTES = 256 << 10;
  private static final int MAX_AHEAD_BYTES = 4 << 20;

  /** All logs of a node allocate at most this fraction (1/n) of the free space ahead. */
  private static final int AHEAD_SHARE = 50;

  private final Disk disk;
  private final DirectSettings settings;
  private final int ownBytes;
  private final ChunkPool pool;
  private final FlushQueue background;

  /** At most one block for each flush thread. */
  private final Queue<ByteBuffer> scratchBlocks = new ConcurrentLinkedQueue<>();

  /** Kept outside the tails, whose locks may be held while the disk stalls. */
  private final AtomicLong unwrittenBytes = new AtomicLong();

  /** The size of the chunks that were taken and have not been written completely. */
  private final AtomicLong heldBytes = new AtomicLong();

  private final AtomicInteger logs = new AtomicInteger();

  private volatile boolean isRequested;

  /** The block size of the disk; 0 until the memory is allocated. */
  private volatile int blockBytes;

  /** Creates a cache with {@code bytes} of its own, without allocating them. */
  public TailCache(
      Disk disk, DirectSettings settings, long bytes, ChunkPool pool, FlushQueue background) {
    this.disk = disk;
    this.settings = settings;
    int chunks = (int) (Math.min(bytes, 1L << 30) / settings.maxChunkBytes());
    this.ownBytes = chunks < CHUNKS_PER_SHARE ? 0 : chunks * settings.maxChunkBytes();
    this.pool = pool;
    this.background = background;
  }

  private void allocate() {
    int block;
    try {
      block = disk.directBlockBytes().orElse(0);
    } catch (DiskException _) {
      isRequested = false; // a later append tries again
      return;
    }
    Optional<ByteBuffer> memory =
        block > 0 && settings.maxChunkBytes() % block == 0
            ? disk.allocateBlocks(ownBytes)
            : Optional.empty();
    if (memory.isEmpty()) {
      LOG.info("direct writes are not available; all logs are written through the page cache");
      return;
    }
    pool.addRegion(memory.get());
    blockBytes = block;
  }

  /**
   * Returns the means for one log to use the cache.
   *
   * @param isRead whether consumers read this replica; evaluated at each append. The records of
   *     other replicas leave the cache as soon as they are written
   */
  public BufferedTail.Source source(BooleanSupplier isRead) {
    requestMemory();
    var readers = new Readers();
    return (file, end) -> {
      requestMemory();
      return begin(CachedFile.of(file, pool, readers, end), end, isRead);
    };
  }

  private void requestMemory() {
    if (!isRequested && ownBytes > 0) {
      isRequested = true;
      background.submit(this::allocate, Runnable::run, () -> {});
    }
  }

  /** A quarter stays free for the logs that have begun, so that they do not displace each other. */
  private boolean hasRoom() {
    return blockBytes > 0
        && logs.get() < ownBytes / minChunkBytes() / MIN_CHUNKS_PER_SHARE
        && heldBytes.get() < ownBytes - ownBytes / 4;
  }

  private int minChunkBytes() {
    return Math.max(settings.minChunkBytes(), blockBytes);
  }

  private Optional<BufferedTail> begin(CachedFile file, long end, BooleanSupplier isRead) {
    List<ChunkPool.Unit> first = hasRoom() ? take(1, 0) : List.of();
    if (first.isEmpty()) {
      return Optional.empty();
    }
    try {
      var tail = new CachedTail(this, file, end, first.getFirst(), isRead);
      logs.incrementAndGet();
      return Optional.of(tail);
    } catch (DiskException e) {
      // A lasting failure is reported by the write through the page cache, or by the scrubber.
      giveBack(first);
      return Optional.empty();
    }
  }

  void onStopped() {
    logs.decrementAndGet();
  }

  int blockBytes() {
    return blockBytes;
  }

  /**
   * Returns the memory for the next {@code bytes} of a log, or none if too much is not written yet.
   * The chunks of a log double in size, so a slow one holds little.
   */
  List<ChunkPool.Unit> take(int bytes, int previousChunkBytes) {
    int share = Integer.highestOneBit(ownBytes / CHUNKS_PER_SHARE / Math.max(1, logs.get()));
    int largest = Math.clamp(share, minChunkBytes(), settings.maxChunkBytes());
    List<ChunkPool.Unit> taken = new ArrayList<>(2);
    for (int size = previousChunkBytes, missing = bytes; missing > 0; missing -= size) {
      size = Math.clamp(2L * size, minChunkBytes(), largest);
      Optional<ChunkPool.Unit> next =
          heldBytes.get() + size <= ownBytes ? pool.take(minChunkBytes(), size) : Optional.empty();
      if (next.isEmpty()) {
        giveBack(taken);
        return List.of();
      }
      size = next.get().memory().capacity();
      heldBytes.addAndGet(size);
      taken.add(next.get());
    }
    return taken;
  }

  private void giveBack(List<ChunkPool.Unit> unused) {
    for (ChunkPool.Unit unit : unused) {
      heldBytes.addAndGet(-unit.memory().capacity());
      unit.free();
    }
  }

  /** Returns how many of the {@code wanted} bytes a log may allocate ahead. This call blocks. */
  long bytesAhead(long wanted) {
    if (wanted < MIN_AHEAD_BYTES) {
      return 0;
    }
    long caches = settings.cacheBytes() / ownBytes;
    long share = disk.usableBytes() / AHEAD_SHARE / Math.max(1, caches * logs.get());
    return share < MIN_AHEAD_BYTES ? 0 : Math.min(Math.min(wanted, share), MAX_AHEAD_BYTES);
  }

  /** Lends one aligned block to a task. */
  void withScratch(Consumer<ByteBuffer> task) {
    ByteBuffer block =
        Optional.ofNullable(scratchBlocks.poll())
            .orElseGet(() ->
                ByteBuffer.allocateDirect(2 * blockBytes)
                    .alignedSlice(blockBytes)
                    .slice(0, blockBytes));
    try {
      task.accept(block);
    } finally {
      scratchBlocks.add(block);
    }
  }

  /** Takes over the caller's reference to a chunk that needs no further write. */
  void onWritten(Chunk chunk, boolean isKept) {
    if (isKept) {
      pool.keep(chunk);
    } else {
      chunk.evict();
    }
    chunk.release();
    heldBytes.addAndGet(-chunk.capacity());
  }

  void addUnwritten(long bytes) {
    unwrittenBytes.addAndGet(bytes);
  }

  /** Returns the appended bytes that are not in their files yet. Never blocks. */
  public long unwrittenBytes() {
    return unwrittenBytes.get();
  }

  /** Returns the size of the cache's own memory, or 0 while it has none. */
  public int ownBytes() {
    return blockBytes > 0 ? ownBytes : 0;
  }

  /** Returns the size of the cache, including borrowed memory. */
  public long bytes() {
    return pool.bytes();
  }

  /** Returns the number of logs that use the cache. */
  public int logs() {
    return logs.get();
  }
}
