package io.dure.mirror.link;

import io.dure.memory.MemoryBudget;
import io.dure.model.MirrorSource;
import java.util.Optional;

/** Opens links to source clusters over the network. Thread-safe. */
public final class SourceLinks implements SourceLink.Factory {
  private final ReceiveMemory memory;

  /** Creates a factory whose links reject responses that are larger than the given size. */
  public SourceLinks(MemoryBudget budget, int maxResponseBytes) {
    this.memory = new ReceiveMemory(budget, maxResponseBytes);
  }

  @Override
  public SourceLink open(MirrorSource source, Optional<String> clusterId) {
    return new NetworkLink(source, clusterId, memory);
  }
}
