package io.dure.server.bootstrap;

import io.dure.base.NodeId;
import io.dure.config.ConfigException;
import io.dure.wire.PeerHello;
import java.util.List;
import java.util.Optional;

/** Determines the founding voters of this node's cluster. Confined to the main thread. */
interface VoterSource {
  /** The founding voters; empty until they are known. */
  Optional<List<NodeId>> voters();

  /** Takes the hello of a peer. Returns true if the voters are known now and were not before. */
  boolean onMet(PeerHello peer) throws ConfigException;

  /**
   * How many addresses must reject a new node before its start cannot succeed: one for a founder,
   * which needs all other founders, and most of them for a node that joins.
   */
  int fatalRejections();

  /** Describes what the start waits for. */
  String waitsFor();
}
