package io.dure.runtime.tail;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.segment.DirectTail;
import io.dure.runtime.loop.AsyncWrites;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.settings.DirectSettings;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory that holds the newest bytes of the directly written logs of one event loop. It is a
 * single block-aligned region, allocated in the background when a log first asks for it, and
 * divided into chunks. When no chunk is free, the log with the most written chunks gives up its
 * oldest, so that busy logs converge on equal shares.
 *
 * <p>{@link #begin} and {@link #take} are called on the event loop; other methods on any thread.
 */
public final class TailCache implements DirectTail.Source {
  private static final Logger LOG = LoggerFactory.getLogger(TailCache.class);

  /** The cache accepts one log for this many chunks. */
  private static final int CHUNKS_PER_LOG = 4;

  private final Disk disk;
  private final DirectSettings settings;
  private final int chunks;
  private final FlushQueue background;
  private final AsyncWrites asyncWrites;
  private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>(0);
  private final List<CachedTail> tails = new ArrayList<>(0);

  /** Kept outside the tails, whose locks may be held while the disk stalls. */
  private final AtomicLong unwrittenBytes = new AtomicLong();

  private boolean requested;

  /** Creates a cache of {@code bytes}, without allocating it. */
  public TailCache(
      Disk disk,
      DirectSettings settings,
      long bytes,
      FlushQueue background,
      AsyncWrites asyncWrites) {
    this.disk = disk;
    this.settings = settings;
    this.chunks = (int) (Math.min(bytes, 1L << 30) / settings.chunkBytes());
    this.background = background;
    this.asyncWrites = asyncWrites;
  }

  /** Returns whether another log may begin. The first call starts the allocation. */
  public synchronized boolean hasRoom() {
    if (!requested && chunks >= CHUNKS_PER_LOG) {
      requested = true;
      background.submit(this::allocate, Runnable::run, () -> {});
    }
    return (!free.isEmpty() || !tails.isEmpty()) && tails.size() < chunks / CHUNKS_PER_LOG;
  }

  private void allocate() {
    int size = settings.chunkBytes();
    Optional<ByteBuffer> memory =
        disk.directBlockBytes().stream().anyMatch(block -> size % block == 0)
            ? disk.allocateBlocks(chunks * size)
            : Optional.empty();
    if (memory.isEmpty()) {
      LOG.info("direct writes are not available; all logs are written through the page cache");
      return;
    }
    asyncWrites.prepare();
    release(IntStream.range(0, chunks).mapToObj(i -> memory.get().slice(i * size, size)).toList());
  }

  @Override
  public Optional<DirectTail> begin(DiskFile file, long end) {
    List<ByteBuffer> first = hasRoom() && disk.canOpenFiles() ? take(2) : List.of();
    if (first.isEmpty()) {
      return Optional.empty();
    }
    try {
      var tail = new CachedTail(this, disk, file, end, first.getFirst(), first.getLast());
      synchronized (this) {
        tails.add(tail);
      }
      return Optional.of(tail);
    } catch (DiskException e) {
      // A lasting failure is reported by the write through the page cache, or by the scrubber.
      release(first);
      return Optional.empty();
    }
  }

  AsyncWrites asyncWrites() {
    return asyncWrites;
  }

  DirectSettings settings() {
    return settings;
  }

  /** Returns {@code count} chunks, or none if too many hold bytes that are not written yet. */
  List<ByteBuffer> take(int count) {
    List<ByteBuffer> taken = new ArrayList<>(count);
    while (taken.size() < count) {
      Optional<ByteBuffer> chunk = takeFree().or(this::evict);
      if (chunk.isEmpty()) {
        release(taken);
        return List.of();
      }
      taken.add(chunk.get());
    }
    return taken;
  }

  private synchronized Optional<ByteBuffer> takeFree() {
    return Optional.ofNullable(free.poll());
  }

  private Optional<ByteBuffer> evict() {
    return snapshot().stream()
        .max(Comparator.comparingInt(CachedTail::writtenChunks))
        .flatMap(CachedTail::evictOldest);
  }

  /** The tails are locked only outside of this object's monitor. */
  private synchronized List<CachedTail> snapshot() {
    return List.copyOf(tails);
  }

  synchronized void release(List<ByteBuffer> unused) {
    unused.forEach(free::push);
  }

  synchronized void onStopped(CachedTail tail) {
    tails.remove(tail);
  }

  void addUnwritten(long bytes) {
    unwrittenBytes.addAndGet(bytes);
  }

  /** Returns the appended bytes that are not in their files yet. Never blocks. */
  public long unwrittenBytes() {
    return unwrittenBytes.get();
  }

  /** Returns the number of logs that are written directly. */
  public synchronized int logs() {
    return tails.size();
  }
}
