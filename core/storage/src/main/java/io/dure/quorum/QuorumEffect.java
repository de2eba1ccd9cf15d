package io.dure.quorum;

import io.dure.base.NodeId;
import io.dure.replication.ReplicaEffect;
import java.util.List;
import java.util.Optional;

/**
 * An action for the host of a metadata quorum member. Effects must be run in order, all before the
 * next event.
 */
public sealed interface QuorumEffect {
  record Send(NodeId to, QuorumMessage message) implements QuorumEffect {}

  /** Make the state durable, then report {@link QuorumEvent.Persisted}. */
  record Persist(QuorumState state) implements QuorumEffect {}

  /**
   * An effect of the embedded replica. Never the replica's Persist, which is included in {@link
   * Persist}.
   */
  record OfReplica(ReplicaEffect effect) implements QuorumEffect {}

  /**
   * Emitted only on the leader: {@code node}, a voter or a learner, has just responded in this
   * epoch, so it is alive.
   */
  record PeerResponded(NodeId node) implements QuorumEffect {}

  /**
   * Log, once per election, that the election is waiting up to {@code remainingMs} for one of these
   * voters.
   */
  record WaitsForVoters(List<NodeId> missing, long remainingMs) implements QuorumEffect {}

  /** Log that the election continues without these voters. */
  record WaitExpired(List<NodeId> missing) implements QuorumEffect {}

  /** The leader of the metadata log in {@code epoch}, as far as this node knows. */
  record LeaderChanged(int epoch, Optional<NodeId> leader) implements QuorumEffect {}
}
