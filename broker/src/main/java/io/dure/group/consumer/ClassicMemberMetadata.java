package io.dure.group.consumer;

import io.dure.codec.Blob;
import java.util.List;

/**
 * The metadata with which a classic member joined a group of the new protocol.
 *
 * @param protocols its assignors in order of preference, each with the member's subscription
 */
public record ClassicMemberMetadata(int sessionTimeoutMs, List<Supported> protocols) {
  public ClassicMemberMetadata {
    protocols = List.copyOf(protocols);
  }

  /** An assignor by name, with the member's metadata for it. */
  public record Supported(String name, Blob metadata) {}
}
