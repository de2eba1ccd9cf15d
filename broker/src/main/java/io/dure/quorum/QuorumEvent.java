package io.dure.quorum;

import io.dure.base.NodeId;
import io.dure.replication.ReplicaEvent;
import java.util.List;
import java.util.Set;

/** An event for one member of the metadata quorum. */
public sealed interface QuorumEvent {
  record Received(NodeId from, QuorumMessage message) implements QuorumEvent {}

  /**
   * An event for the replica inside: replication messages, Appended, Flushed, Sent, StartMoved,
   * PeerConnected.
   */
  record ForReplica(ReplicaEvent event) implements QuorumEvent {}

  /** A {@link QuorumEffect.Persist} is durable. */
  record Persisted(QuorumState state) implements QuorumEvent {}

  /**
   * The peer's process has ended (connection refused after a close), so voters need not wait until
   * it was silent for an election timeout.
   */
  record PeerGone(NodeId peer) implements QuorumEvent {}

  /** All brokers. Those that are no voters copy the metadata log as learners. */
  record BrokersChanged(Set<NodeId> brokers) implements QuorumEvent {
    public BrokersChanged {
      brokers = Set.copyOf(brokers);
    }
  }

  /**
   * The leader's host has appended a record that changes the voters, as {@link
   * Quorum#canChangeVotersTo} allows. Comes before the {@code Appended} event of that batch.
   */
  record VotersAppended(VoterSets.Change change) implements QuorumEvent {}

  /**
   * A snapshot that ends at {@code end} (exclusive) is durable here; {@code voters} are the voters
   * as of there. Comes before the log is dropped for the snapshot.
   */
  record VotersKnown(List<NodeId> voters, long end) implements QuorumEvent {
    public VotersKnown {
      voters = List.copyOf(voters);
    }
  }

  /**
   * The data folder is older than this node's last state: the node may have acknowledged records
   * and given votes that are not in it.
   */
  record PromisesLost() implements QuorumEvent {}

  /**
   * The process is about to end. If this node leads, it transfers the leadership. The host appends
   * nothing while {@link Quorum#isTransferringLeadership}.
   */
  record Stopping() implements QuorumEvent {}

  /**
   * Time has passed; {@code nowMs} never falls. Sent every 20 to 50 ms; the replica inside gets it,
   * too.
   */
  record Tick(long nowMs) implements QuorumEvent {}
}
