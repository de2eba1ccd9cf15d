package io.dure.runtime.peer;

import io.dure.wire.PeerHello.Versions;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeMap;

/** The versions of the peer protocol that one node supports. Thread-safe. */
public final class PeerProtocols {
  private final NavigableMap<Integer, PeerProtocol> byVersion = new TreeMap<>();

  /** Loads the current version and the earlier versions that are registered as services. */
  public PeerProtocols() {
    ServiceLoader.load(PeerProtocol.class, PeerProtocol.class.getClassLoader())
        .forEach(earlier -> byVersion.put(earlier.version(), earlier));
    byVersion.put(PeerCodec.INSTANCE.version(), PeerCodec.INSTANCE);
  }

  public Versions versions() {
    return new Versions(byVersion.firstKey(), byVersion.lastKey());
  }

  /** Returns the highest version that both nodes support. Both nodes compute the same result. */
  public Optional<PeerProtocol> negotiate(Versions peer) {
    return Optional.ofNullable(byVersion.floorEntry(peer.max()))
        .filter(highest -> highest.getKey() >= peer.min())
        .map(highest -> highest.getValue());
  }
}
