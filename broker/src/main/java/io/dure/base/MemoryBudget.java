package io.dure.base;

import java.util.EnumMap;
import java.util.Map;

/**
 * The division of a broker's heap. The part not assigned to a {@link MemoryShare} is left for
 * connections, replicas, replication buffers and the garbage collector.
 *
 * @param heapBytes the maximum size of the heap
 * @param limits the size of each share, in bytes
 */
public record MemoryBudget(long heapBytes, Map<MemoryShare, Long> limits) {
  public MemoryBudget {
    limits = Map.copyOf(limits);
    Check.that(
        limits.size() == MemoryShare.values().length, "every memory share must have a limit");
  }

  /** Returns the budget in which each share has its default percentage of the heap. */
  public static MemoryBudget ofHeap(long bytes) {
    Map<MemoryShare, Long> limits = new EnumMap<>(MemoryShare.class);
    for (MemoryShare share : MemoryShare.values()) {
      limits.put(share, bytes / 100 * share.percent());
    }
    return new MemoryBudget(bytes, limits);
  }

  /** Returns the size of a share for the whole broker, in bytes. */
  public long limit(MemoryShare share) {
    return limits.getOrDefault(share, 0L);
  }

  /** Returns this budget with a different size for one share. */
  public MemoryBudget with(MemoryShare share, long bytes) {
    Map<MemoryShare, Long> changed = new EnumMap<>(limits);
    changed.put(share, bytes);
    return new MemoryBudget(heapBytes, changed);
  }
}
