package io.dure.base;

import java.util.EnumMap;
import java.util.Map;

/**
 * How a broker divides its heap. The part that no {@link MemoryShare} has is left to connections,
 * replicas, the buffers of replication and the garbage collector.
 *
 * @param heapBytes the maximum size of the heap
 * @param limits the size of each share, in bytes
 */
public record MemoryBudget(long heapBytes, Map<MemoryShare, Long> limits) {
  public MemoryBudget {
    limits = Map.copyOf(limits);
    Check.that(limits.size() == MemoryShare.values().length, "a share has no limit");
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

  /** Returns this budget with another size for one share. */
  public MemoryBudget with(MemoryShare share, long bytes) {
    Map<MemoryShare, Long> changed = new EnumMap<>(limits);
    changed.put(share, bytes);
    return new MemoryBudget(heapBytes, changed);
  }
}
