package io.dure.mirror.link;

import io.dure.model.MirrorSource;
import java.util.Optional;

/** Opens links to source clusters over the network. Thread-safe. */
public final class SourceLinks implements SourceLink.Factory {
  private final int maxResponseBytes;

  /** Creates a factory whose links reject responses that are larger than the given size. */
  public SourceLinks(int maxResponseBytes) {
    this.maxResponseBytes = maxResponseBytes;
  }

  @Override
  public SourceLink open(MirrorSource source, Optional<String> clusterId) {
    return new NetworkLink(source, clusterId, maxResponseBytes);
  }
}
