package io.dure.mirror.link;

import io.dure.memory.MemoryBudget;
import io.dure.model.MirrorSource;
import java.util.Optional;

/** Opens links to source clusters over the network. Thread-safe. */
public final class SourceLinks implements SourceLink.Factory {
  /** A batch must fit a peer frame. */
  static final int MAX_RESPONSE_BYTES = 100 << 20;

  private static final int HEAP_DIVISOR = 8;

  private final ReceiveMemory memory;

  /** Creates a factory whose links reject responses that are larger than the given size. */
  public SourceLinks(MemoryBudget budget, int maxResponseBytes) {
    this.memory = new ReceiveMemory(budget, maxResponseBytes);
  }

  /** Returns the size limit for a response on a broker with this heap. */
  public static int maxResponseBytes(long heapBytes) {
    return Math.clamp(heapBytes / HEAP_DIVISOR, 8 << 20, MAX_RESPONSE_BYTES);
  }

  /** Includes a margin, because some garbage collectors make part of the heap unavailable. */
  static long heapMbFor(int responseBytes) {
    return (HEAP_DIVISOR + 1L) * Math.ceilDiv(responseBytes, 1 << 20);
  }

  @Override
  public SourceLink open(MirrorSource source, Optional<String> clusterId) {
    return new NetworkLink(source, clusterId, memory);
  }
}
