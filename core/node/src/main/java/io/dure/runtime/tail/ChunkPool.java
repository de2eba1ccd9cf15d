package io.dure.runtime.tail;

import io.dure.base.Clock;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.storage.SpareMemory;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The memory of a {@link TailCache}. It has a region of its own, and borrows further regions in the
 * background while it would otherwise evict records that are younger than {@link #KEEP_MS}. Written
 * chunks are evicted oldest first. A borrowed region is returned when it has not been needed for
 * that time, or when the machine needs it. Thread-safe.
 */
public final class ChunkPool {
  /** Covers the restart of a consumer, and the session timeout of one that has crashed. */
  static final long KEEP_MS = 60_000;

  /** How often a pool with borrowed memory asks whether the machine needs it. */
  static final long REVIEW_MS = 1_000;

  /** Borrowing starts while the free chunks still cover this many regions. */
  private static final int REGIONS_AHEAD = 2;

  /** The memory of one chunk. */
  record Unit(ChunkPool pool, Region region, ByteBuffer memory) {
    void free() {
      pool.free(this);
    }
  }

  static final class Region {
    private final ByteBuffer memory;
    private final ArrayDeque<Unit> free = new ArrayDeque<>();
    private int units;
    private long lastTakenMs;

    /** Whether the region is returned as soon as all of its units are free. */
    private boolean isLeaving;

    private Region(ByteBuffer memory) {
      this.memory = memory;
    }
  }

  private record Kept(Chunk chunk, long sinceMs) {}

  private final int chunkBytes;
  private final SpareMemory spare;
  private final Loop loop;
  private final Clock clock;
  private final FlushQueue background;

  /** The pool's own region is the first. Earlier ones are preferred, so that later ones empty. */
  private final List<Region> regions = new ArrayList<>(0);

  /** The chunks that are in their files, oldest first. Some may already have been evicted. */
  private final ArrayDeque<Kept> kept = new ArrayDeque<>(0);

  /** The free units of the regions that are not leaving. */
  private int freeUnits;

  private int units;

  private boolean isBorrowing;
  private long refusedUntilMs = Long.MIN_VALUE;
  private boolean isReviewScheduled;

  /**
   * @param background must not be the queue of the flushes, whose progress shows that the disk
   *     works
   */
  public ChunkPool(
      int chunkBytes, SpareMemory spare, Loop loop, Clock clock, FlushQueue background) {
    this.chunkBytes = chunkBytes;
    this.spare = spare;
    this.loop = loop;
    this.clock = clock;
    this.background = background;
  }

  /** Adds memory. The first region is the pool's own, and the others are borrowed. */
  synchronized void addRegion(ByteBuffer memory) {
    var region = new Region(memory);
    region.units = memory.capacity() / chunkBytes;
    region.lastTakenMs = clock.nowMs();
    for (int i = 0; i < region.units; i++) {
      region.free.add(new Unit(this, region, memory.slice(i * chunkBytes, chunkBytes)));
    }
    regions.add(region);
    units += region.units;
    freeUnits += region.units;
  }

  /** Returns {@code count} units, or none if too many are unwritten or being read. */
  synchronized List<Unit> take(int count) {
    long nowMs = clock.nowMs();
    borrowIfNeeded(count, nowMs);
    while (freeUnits < count && !kept.isEmpty()) {
      kept.remove().chunk().evict();
    }
    if (freeUnits < count) {
      return List.of();
    }
    List<Unit> taken = new ArrayList<>(count);
    for (int i = 0; taken.size() < count; i++) {
      Region region = regions.get(i);
      while (!region.isLeaving && !region.free.isEmpty() && taken.size() < count) {
        taken.add(region.free.pop());
        region.lastTakenMs = nowMs;
      }
    }
    freeUnits -= count;
    return taken;
  }

  private synchronized void free(Unit unit) {
    unit.region().free.push(unit);
    freeUnits += unit.region().isLeaving ? 0 : 1;
  }

  /** Allows the eviction of a chunk, whose bytes must all be in its file. */
  synchronized void keep(Chunk chunk) {
    kept.add(new Kept(chunk, clock.nowMs()));
    if (kept.size() > 2 * units) {
      kept.removeIf(it -> it.chunk().isReleased()); // their files were closed or changed
    }
  }

  /** Returns the size of the pool, including borrowed memory. */
  synchronized long bytes() {
    return (long) units * chunkBytes;
  }

  // ---- borrowing ----

  private void borrowIfNeeded(int count, long nowMs) {
    boolean isShort =
        (long) (freeUnits - count) * chunkBytes < REGIONS_AHEAD * (long) spare.regionBytes();
    boolean isOldestNeeded = !kept.isEmpty() && !isExpired(kept.element().sinceMs(), nowMs);
    if (isShort
        && isOldestNeeded
        && spare.regionBytes() > 0
        && !isBorrowing
        && nowMs >= refusedUntilMs) {
      isBorrowing = true;
      background.submit(() -> onBorrowed(spare.borrow()), loop, this::scheduleReview);
    }
  }

  private synchronized void onBorrowed(Optional<ByteBuffer> region) {
    isBorrowing = false;
    region.ifPresentOrElse(this::addRegion, () -> refusedUntilMs = clock.nowMs() + REVIEW_MS);
  }

  private synchronized void scheduleReview() {
    if (regions.size() > 1 && !isReviewScheduled) {
      isReviewScheduled = true;
      loop.schedule(REVIEW_MS, () -> background.compute(spare::excessBytes, loop, this::review));
    }
  }

  /** Evicts expired chunks, and returns the regions that are not needed or not affordable. */
  private synchronized void review(long excessBytes) {
    long nowMs = clock.nowMs();
    while (!kept.isEmpty() && isExpired(kept.element().sinceMs(), nowMs)) {
      kept.remove().chunk().evict();
    }
    List<Region> borrowed = regions.subList(1, regions.size());
    long leavingBytes = 0;
    for (Region region : borrowed.reversed()) {
      if (!region.isLeaving
          && (leavingBytes < excessBytes || isExpired(region.lastTakenMs, nowMs))) {
        region.isLeaving = true;
        freeUnits -= region.free.size();
      }
      leavingBytes += region.isLeaving ? region.memory.capacity() : 0;
    }
    if (leavingBytes > 0) {
      giveBackLeaving(borrowed);
    }
    isReviewScheduled = false;
    scheduleReview();
  }

  /** A region with a chunk that is unwritten or being read remains until a later review. */
  private void giveBackLeaving(List<Region> borrowed) {
    kept.stream().map(Kept::chunk).filter(ChunkPool::isLeaving).forEach(Chunk::evict);
    kept.removeIf(it -> isLeaving(it.chunk()));
    List<Region> empty =
        borrowed.stream().filter(it -> it.isLeaving && it.free.size() == it.units).toList();
    if (borrowed.removeAll(empty)) {
      units -= empty.stream().mapToInt(it -> it.units).sum();
      background.submit(() -> empty.forEach(it -> spare.giveBack(it.memory)), loop, () -> {});
    }
  }

  private static boolean isLeaving(Chunk chunk) {
    return chunk.unit().region().isLeaving;
  }

  private static boolean isExpired(long sinceMs, long nowMs) {
    return nowMs - sinceMs >= KEEP_MS;
  }
}
