package io.dure.runtime.storage;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Lends up to half of the memory that the machine or container would otherwise have free. The other
 * half remains for the page cache and for programs that grow. Thread-safe.
 */
public final class MachineMemory implements SpareMemory {
  private static final int REGION_BYTES = 16 << 20;
  private static final int PAGE_BYTES = 4 << 10;
  private static final double LENT_SHARE = 0.5;

  /** Memory is reclaimed only above this share, so that small changes do not evict records. */
  private static final double TOLERATED_SHARE = 0.6;

  /** The heap needs a thousandth of a cache's size to describe large chunks, which is then 4 %. */
  private static final int MAX_BYTES_PER_HEAP_BYTE = 40;

  /**
   * The memory that the heap may still take. A committed page, as with {@code -Xms}, counts as free
   * for the kernel until it is first used. Not thread-safe.
   */
  static final class HeapReserve {
    private final long maxBytes;
    private long touchedBytes;

    HeapReserve(long maxBytes) {
      this.maxBytes = maxBytes;
    }

    /** Returns the reserve after this reading of the heap. */
    long update(long committedBytes, long unusedBytes) {
      touchedBytes = Math.clamp(touchedBytes, committedBytes - unusedBytes, committedBytes);
      return maxBytes - touchedBytes;
    }
  }

  private final LongSupplier freeBytes;
  private final long maxBytes;

  /**
   * Regions without pages. They stay mapped, so that a stale reference cannot crash the process.
   */
  private final ArrayDeque<ByteBuffer> returned = new ArrayDeque<>();

  private long lentBytes;

  MachineMemory(LongSupplier freeBytes, long maxBytes) {
    this.maxBytes = maxBytes;
    this.freeBytes = freeBytes;
  }

  /** Returns the memory of this machine. Lends nothing where the free memory is unknown. */
  public static SpareMemory ofThisProcess() {
    var available = new AvailableMemory(Path.of("/"));
    Runtime runtime = Runtime.getRuntime();
    var heap = new HeapReserve(runtime.maxMemory());
    return new MachineMemory(
        () ->
            available.bytes().orElse(0) - heap.update(runtime.totalMemory(), runtime.freeMemory()),
        MAX_BYTES_PER_HEAP_BYTE * runtime.maxMemory());
  }

  @Override
  public int regionBytes() {
    return REGION_BYTES;
  }

  /** Makes the pages resident, so that an event loop never waits for the kernel to find them. */
  @Override
  public synchronized Optional<ByteBuffer> borrow() {
    if (LinuxCalls.IF_SUPPORTED.isEmpty()
        || lentBytes + REGION_BYTES > Math.min(maxBytes, shareOfFree(LENT_SHARE))) {
      return Optional.empty();
    }
    Optional<ByteBuffer> region =
        Optional.ofNullable(returned.poll())
            .or(() -> LinuxCalls.IF_SUPPORTED.get().mapHugePages(REGION_BYTES));
    if (region.isPresent()) {
      for (int at = 0; at < REGION_BYTES; at += PAGE_BYTES) {
        region.get().put(at, (byte) 0);
      }
      lentBytes += REGION_BYTES;
    }
    return region;
  }

  @Override
  public synchronized void giveBack(ByteBuffer region) {
    LinuxCalls.IF_SUPPORTED.orElseThrow().discardPages(region);
    returned.push(region);
    lentBytes -= REGION_BYTES;
  }

  @Override
  public synchronized long excessBytes() {
    return Math.clamp(lentBytes - shareOfFree(TOLERATED_SHARE), 0, lentBytes);
  }

  private long shareOfFree(double share) {
    return (long) (share * (freeBytes.getAsLong() + lentBytes));
  }
}
