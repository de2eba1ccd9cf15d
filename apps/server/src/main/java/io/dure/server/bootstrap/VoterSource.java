package io.dure.server.bootstrap;

import io.dure.base.NodeId;
import io.dure.config.ConfigException;
import io.dure.wire.PeerHello;
import java.util.List;
import java.util.Optional;

/** Determines the founding voters of this node's cluster. Confined to the main thread. */
interface VoterSource {
  /** Returns the founding voters, or empty if they are not known yet. */
  Optional<List<NodeId>> voters();

  /** Handles the hello of a peer. Returns true if the voters have just become known. */
  boolean onHello(PeerHello peer) throws ConfigException;

  /**
   * Returns how many addresses must reject a new node for its startup to fail: one for a founder,
   * which needs all other founders, and a majority for a joining node.
   */
  int fatalRejections();

  /** Describes what startup is waiting for. */
  String waitsFor();
}
