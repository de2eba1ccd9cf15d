package io.dure.quorum;

import io.dure.base.NodeId;
import io.dure.replication.ReplicaEffect;
import java.util.List;
import java.util.Optional;

/**
 * An action that a member of the metadata quorum asks of its host; to be run in order, all before
 * the next event.
 */
public sealed interface QuorumEffect {
  record Send(NodeId to, QuorumMessage message) implements QuorumEffect {}

  /** Make the state durable, then report {@link QuorumEvent.Persisted}. */
  record Persist(QuorumState state) implements QuorumEffect {}

  /** An effect of the replica inside. Never its Persist, which is part of {@link Persist} here. */
  record OfReplica(ReplicaEffect effect) implements QuorumEffect {}

  /**
   * Only while leading: {@code node}, a voter or a learner, has just answered in this epoch, so it
   * is alive.
   */
  record PeerHeard(NodeId node) implements QuorumEffect {}

  /** For the log, once per election: it waits up to {@code remainingMs} for one of these voters. */
  record WaitsForVoters(List<NodeId> missing, long remainingMs) implements QuorumEffect {}

  /** For the log: the election continues without these voters. */
  record WaitExpired(List<NodeId> missing) implements QuorumEffect {}

  /** The leader of the metadata log in {@code epoch}, as far as this node knows. */
  record LeaderIs(int epoch, Optional<NodeId> leader) implements QuorumEffect {}
}
