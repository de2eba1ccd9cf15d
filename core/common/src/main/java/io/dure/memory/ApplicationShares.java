package io.dure.memory;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Divides the reserve of a coordinator's part, which is its last eighth, among applications. An
 * application must leave twice as much free as it has taken, so it gets a third of what the others
 * have left, however it grows. Confined to the owner of the part.
 */
final class ApplicationShares {
  private static final int FREE_PER_TAKEN = 2;
  private static final int MAX_TRACKED = 256;

  /**
   * The fraction of its size that the largest application leaves free when it stores more. Unlike
   * what it has taken, its size is still known after a failover.
   */
  private static final int LARGEST_DIVISOR = 32;

  private final Map<String, Long> takenBytes = new HashMap<>();
  private Optional<Applications.Usage> largest = Optional.empty();
  private boolean isSurveyed;

  void setLargest(boolean isSurveyed, Optional<Applications.Usage> largest) {
    this.isSurveyed = isSurveyed;
    this.largest = largest;
  }

  /** Returns whether the application of the ID is known not to be the one that fills the part. */
  boolean isOther(String id) {
    return isSurveyed && bytesIfLargest(id) == 0;
  }

  private long bytesIfLargest(String id) {
    return largest
        .filter(it -> it.prefix().equals(Applications.prefixOf(id)))
        .map(Applications.Usage::bytes)
        .orElse(0L);
  }

  /** Counts a change of size, after which {@code inReserveBytes} of the reserve are in use. */
  void onChange(String id, long bytes, long inReserveBytes) {
    if (inReserveBytes <= 0) {
      reset();
      return;
    }
    takenBytes.put(Applications.prefixOf(id), takenAfter(id, bytes, inReserveBytes));
    if (takenBytes.size() > MAX_TRACKED) {
      long median = takenBytes.values().stream().sorted().toList().get(MAX_TRACKED / 2);
      takenBytes.values().removeIf(it -> it <= median);
    }
  }

  /** Returns the memory that must remain free if the ID grows by {@code bytes}. */
  long requiredFreeBytes(String id, MemoryBudget.Growth growth, long bytes, long inReserveBytes) {
    if (bytes <= 0 || inReserveBytes <= 0) {
      return 0;
    }
    return Math.max(
        FREE_PER_TAKEN * takenAfter(id, bytes, inReserveBytes),
        growth == MemoryBudget.Growth.OPERATION ? 0 : bytesIfLargest(id) / LARGEST_DIVISOR);
  }

  private long takenAfter(String id, long bytes, long inReserveBytes) {
    return Math.clamp(
        takenBytes.getOrDefault(Applications.prefixOf(id), 0L) + bytes, 0, inReserveBytes);
  }

  /** Forgets what the applications have taken. */
  void reset() {
    if (!takenBytes.isEmpty()) {
      takenBytes.clear();
    }
  }
}
