package io.dure.group.consumer;

import io.dure.codec.Blob;
import java.util.List;

/**
 * The metadata with which a classic member joined a KIP-848 group.
 *
 * @param protocols the member's assignors in order of preference, each with its subscription
 */
public record ClassicMemberMetadata(int sessionTimeoutMs, List<Supported> protocols) {
  public ClassicMemberMetadata {
    protocols = List.copyOf(protocols);
  }

  /** An assignor name, with the member's metadata for that assignor. */
  public record Supported(String name, Blob metadata) {}
}
