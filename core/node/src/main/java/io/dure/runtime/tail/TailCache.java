package io.dure.runtime.tail;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.segment.BufferedTail;
import io.dure.runtime.loop.AsyncWrites;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.settings.DirectSettings;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the newest bytes of the directly written logs of one event loop: until they are written,
 * and afterward for consumers, as long as the {@link ChunkPool} has room. The cache's own memory is
 * allocated in the background when a log first asks for it. Its size limits the number of logs and
 * their unwritten bytes, so borrowed memory can always be returned.
 *
 * <p>Direct writes begin on the event loop; the other methods may be called on any thread.
 */
public final class TailCache {
  private static final Logger LOG = LoggerFactory.getLogger(TailCache.class);

  /** The cache accepts one log for this many chunks. */
  private static final int CHUNKS_PER_LOG = 4;

  private static final long MAX_GATHERED_BYTES = 128L << 20;

  private final Disk disk;
  private final DirectSettings settings;
  private final int chunks;
  private final ChunkPool pool;
  private final FlushQueue background;
  private final AsyncWrites asyncWrites;
  private final GatherBuffers gatherBuffers;

  /** One block for each further log that may begin. */
  private final ArrayDeque<ByteBuffer> scratchBlocks = new ArrayDeque<>(0);

  /** Kept outside the tails, whose locks may be held while the disk stalls. */
  private final AtomicLong unwrittenBytes = new AtomicLong();

  /** The chunks that were taken and have not been written completely. */
  private final AtomicInteger unwrittenChunks = new AtomicInteger();

  private boolean requested;
  private int logs;

  /** Creates a cache with {@code bytes} of its own, without allocating them. */
  public TailCache(
      Disk disk,
      DirectSettings settings,
      long bytes,
      ChunkPool pool,
      FlushQueue background,
      AsyncWrites asyncWrites) {
    this.disk = disk;
    this.settings = settings;
    this.chunks = (int) (Math.min(bytes, 1L << 30) / settings.chunkBytes());
    this.pool = pool;
    this.background = background;
    this.asyncWrites = asyncWrites;
    this.gatherBuffers =
        new GatherBuffers(
            Math.min(bytes, MAX_GATHERED_BYTES),
            settings.gatheredBytes(),
            unwrittenBytes::addAndGet);
  }

  /** Returns the number of logs that the caches of all event loops accept together. */
  public static int maxLogs(DirectSettings settings) {
    return Math.clamp(
        settings.cacheBytes() / settings.chunkBytes() / CHUNKS_PER_LOG, 0, Integer.MAX_VALUE);
  }

  /** Returns the means for a journaled log to gather its appends. */
  public BufferedTail.Source gathering() {
    return gatherBuffers;
  }

  /** Returns whether another log may begin. The first call starts the allocation. */
  public synchronized boolean hasRoom() {
    if (!requested && chunks >= CHUNKS_PER_LOG) {
      requested = true;
      background.submit(this::allocate, Runnable::run, () -> {});
    }
    return !scratchBlocks.isEmpty();
  }

  private void allocate() {
    int chunksBytes = chunks * settings.chunkBytes();
    int maxLogs = chunks / CHUNKS_PER_LOG;
    int block = disk.directBlockBytes().orElse(0);
    Optional<ByteBuffer> memory =
        block > 0 && settings.chunkBytes() % block == 0
            ? disk.allocateBlocks(chunksBytes + (maxLogs * block))
            : Optional.empty();
    if (memory.isEmpty()) {
      LOG.info("direct writes are not available; all logs are written through the page cache");
      return;
    }
    asyncWrites.prepare();
    pool.addRegion(memory.get().slice(0, chunksBytes));
    synchronized (this) {
      for (int i = 0; i < maxLogs; i++) {
        scratchBlocks.add(memory.get().slice(chunksBytes + (i * block), block));
      }
    }
  }

  /**
   * Returns the means for one log to begin direct writes.
   *
   * @param isRead whether consumers read this replica; evaluated at each append. The records of
   *     other replicas leave the cache as soon as they are written
   */
  public BufferedTail.Source source(BooleanSupplier isRead) {
    return (file, end) -> begin(file, end, isRead);
  }

  private Optional<BufferedTail> begin(DiskFile file, long end, BooleanSupplier isRead) {
    List<ChunkPool.Unit> first = hasRoom() && disk.canOpenFiles() ? take(1) : List.of();
    if (first.isEmpty()) {
      return Optional.empty();
    }
    ByteBuffer scratch = onBegun();
    try {
      return Optional.of(
          new CachedTail(this, disk, CachedFile.of(file), end, first.getFirst(), scratch, isRead));
    } catch (DiskException e) {
      // A lasting failure is reported by the write through the page cache, or by the scrubber.
      unwrittenChunks.decrementAndGet();
      first.getFirst().free();
      onStopped(scratch);
      return Optional.empty();
    }
  }

  private synchronized ByteBuffer onBegun() {
    logs++;
    return scratchBlocks.pop();
  }

  synchronized void onStopped(ByteBuffer scratch) {
    logs--;
    scratchBlocks.push(scratch);
  }

  AsyncWrites asyncWrites() {
    return asyncWrites;
  }

  DirectSettings settings() {
    return settings;
  }

  /** Returns the memory for {@code count} chunks, or none if too many are not written yet. */
  List<ChunkPool.Unit> take(int count) {
    List<ChunkPool.Unit> taken =
        unwrittenChunks.get() + count <= chunks ? pool.take(count) : List.of();
    unwrittenChunks.addAndGet(taken.size());
    return taken;
  }

  /** Takes over the caller's reference to a chunk that needs no further write. */
  void onWritten(Chunk chunk, boolean isKept) {
    if (isKept) {
      pool.keep(chunk);
    } else {
      chunk.evict();
    }
    chunk.release();
    unwrittenChunks.decrementAndGet();
  }

  void addUnwritten(long bytes) {
    unwrittenBytes.addAndGet(bytes);
  }

  /** Returns the appended bytes that are not in their files yet. Never blocks. */
  public long unwrittenBytes() {
    return unwrittenBytes.get();
  }

  /** Returns the size of the cache, including borrowed memory. */
  public long bytes() {
    return pool.bytes();
  }

  /** Returns the number of logs that are written directly. */
  public synchronized int logs() {
    return logs;
  }
}
