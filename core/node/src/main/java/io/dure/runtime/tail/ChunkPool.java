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
 * The memory of a {@link TailCache}. It has a region of its own, in which written chunks are
 * evicted oldest first. While the readers of a log are too far behind for that region, the pool
 * borrows further ones in the background, to keep its records of the last {@link #KEEP_MS}. A
 * borrowed region is returned when it has not been needed for that time, or when the machine needs
 * it. Thread-safe.
 *
 * <p>Written chunks are reused because fresh memory can cost more CPU time than the write itself. A
 * minute covers a consumer's restart and its session timeout. Chunks have 16 to 256 KiB, and double
 * while a log writes, so a slow log holds little. A follower frees a chunk as soon as it is
 * written, unless consumers may fetch from it.
 *
 * <p>Borrowed regions have 16 MiB. Those above 60 % of the free memory are returned once a second.
 * Unlike the page cache, the kernel cannot reclaim them sooner, which is why half of the memory
 * stays free.
 */
public final class ChunkPool {
  /** Covers the restart of a consumer, and the session timeout of one that has crashed. */
  static final long KEEP_MS = 60_000;

  /**
   * How long the pool borrows for a log after a reader was behind. Covers consumers that run in
   * bursts.
   */
  static final long BORROW_MS = 5 * KEEP_MS;

  /** How often a pool with borrowed memory asks whether the machine needs it. */
  static final long REVIEW_MS = 1_000;

  /** Borrowing starts while the free chunks still cover this many regions. */
  private static final int REGIONS_AHEAD = 2;

  /** This many chunks stay free, so that small free runs can join into a large one. */
  private static final int FREE_CHUNKS = 8;

  /** The memory of one chunk, which begins at a slot of a region. */
  record Unit(ChunkPool pool, Region region, int slot, ByteBuffer memory) {
    void free() {
      pool.free(this);
    }
  }

  private record Kept(Chunk chunk, long sinceMs) {}

  private final int slotBytes;
  private final SpareMemory spare;
  private final Loop loop;
  private final Clock clock;
  private final FlushQueue background;

  /** The pool's own region is the first. Earlier ones are preferred, so that later ones empty. */
  private final List<Region> regions = new ArrayList<>(0);

  /** The chunks that are in their files, oldest first. Some may already have been evicted. */
  private final ArrayDeque<Kept> kept = new ArrayDeque<>(0);

  /** The free slots of the regions that are not leaving. */
  private int freeSlots;

  private int slots;

  /** The size of all chunks that were ever kept, by which the distance of a reader is measured. */
  private long keptBytes;

  /** The latest time until which any log is read behind. */
  private long borrowsUntilMs = Long.MIN_VALUE;

  private boolean isBorrowing;
  private long refusedUntilMs = Long.MIN_VALUE;
  private boolean isReviewScheduled;

  /**
   * @param background must not be the queue of the flushes, whose progress shows that the disk
   *     works
   */
  public ChunkPool(
      int slotBytes, SpareMemory spare, Loop loop, Clock clock, FlushQueue background) {
    this.slotBytes = slotBytes;
    this.spare = spare;
    this.loop = loop;
    this.clock = clock;
    this.background = background;
  }

  /** Adds memory. The first region is the pool's own, and the others are borrowed. */
  synchronized void addRegion(ByteBuffer memory) {
    var region = new Region(memory, slotBytes, clock.nowMs());
    regions.add(region);
    slots += region.slots;
    freeSlots += region.slots;
  }

  /**
   * Returns the largest available unit between two sizes, which are powers of two. Empty if too
   * many are unwritten or being read.
   */
  synchronized Optional<Unit> take(int minBytes, int maxBytes) {
    long nowMs = clock.nowMs();
    int wanted = maxBytes / slotBytes;
    borrowIfNeeded(wanted, nowMs);
    int reserve = wanted == 1 ? 1 : Math.clamp(slots / FREE_CHUNKS, wanted, FREE_CHUNKS * wanted);
    while (freeSlots < reserve && !kept.isEmpty()) {
      kept.remove().chunk().evict();
    }
    for (int count = wanted; count * slotBytes >= minBytes; count /= 2) {
      for (Region region : regions) {
        int slot = region.isLeaving ? -1 : region.take(count);
        if (slot >= 0) {
          region.lastTakenMs = nowMs;
          freeSlots -= count;
          ByteBuffer memory = region.memory.slice(slot * slotBytes, count * slotBytes);
          return Optional.of(new Unit(this, region, slot, memory));
        }
      }
    }
    return Optional.empty();
  }

  private synchronized void free(Unit unit) {
    int count = unit.memory().capacity() / slotBytes;
    unit.region().free(unit.slot(), count);
    freeSlots += unit.region().isLeaving ? 0 : count;
  }

  /** Allows the eviction of a chunk, whose bytes must all be in its file. */
  synchronized void keep(Chunk chunk) {
    keptBytes += chunk.capacity();
    chunk.onKept(keptBytes);
    kept.add(new Kept(chunk, clock.nowMs()));
    if (kept.size() > 2 * slots) {
      kept.removeIf(it -> it.chunk().isReleased()); // their files were closed or changed
    }
  }

  /** Records a read that starts in a chunk, or in bytes that were evicted. */
  synchronized void onRead(Readers readers, Optional<Chunk> first) {
    long halfOfOwnBytes = regions.getFirst().memory.capacity() / 2;
    if (first.isEmpty() || first.get().keptAt() < keptBytes - halfOfOwnBytes) {
      borrowsUntilMs = clock.nowMs() + BORROW_MS;
      readers.onBehind(borrowsUntilMs);
    }
  }

  /** Returns the size of the pool, including borrowed memory. */
  synchronized long bytes() {
    return (long) slots * slotBytes;
  }

  // ---- borrowing ----

  private void borrowIfNeeded(int count, long nowMs) {
    boolean isShort =
        (long) (freeSlots - count) * slotBytes < REGIONS_AHEAD * (long) spare.regionBytes();
    boolean isOldestNeeded =
        !kept.isEmpty()
            && kept.element().chunk().readers().areBehind(nowMs)
            && !isExpired(kept.element().sinceMs(), nowMs);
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
          && (leavingBytes < excessBytes
              || nowMs >= borrowsUntilMs
              || isExpired(region.lastTakenMs, nowMs))) {
        region.isLeaving = true;
        freeSlots -= region.freeSlots();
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
        borrowed.stream().filter(it -> it.isLeaving && it.freeSlots() == it.slots).toList();
    if (borrowed.removeAll(empty)) {
      slots -= empty.stream().mapToInt(it -> it.slots).sum();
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
