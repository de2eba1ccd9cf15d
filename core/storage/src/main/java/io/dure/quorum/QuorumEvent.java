package io.dure.quorum;

import io.dure.base.NodeId;
import io.dure.replication.ReplicaEvent;
import java.util.List;
import java.util.Set;

/** An event for one member of the metadata quorum. */
public sealed interface QuorumEvent {
  record Received(NodeId from, QuorumMessage message) implements QuorumEvent {}

  /**
   * An event for the embedded replica: replication messages, Appended, Flushed, Sent, StartMoved,
   * PeerConnected.
   */
  record ForReplica(ReplicaEvent event) implements QuorumEvent {}

  /** A {@link QuorumEffect.Persist} is durable. */
  record Persisted(QuorumState state) implements QuorumEvent {}

  /**
   * The peer's process has exited (connection refused after a close), so voters need not wait for
   * the election timeout.
   */
  record PeerGone(NodeId peer) implements QuorumEvent {}

  /**
   * The peer has stalled, and announces that it has stopped responding. Voters need not wait for
   * the election timeout, but its process is still running.
   */
  record PeerWithdrawn(NodeId peer) implements QuorumEvent {}

  /** The current round-trip time to the most distant peer. */
  record RoundTripMeasured(long ms) implements QuorumEvent {}

  /** All brokers. Brokers that are not voters replicate the metadata log as learners. */
  record BrokersChanged(Set<NodeId> brokers) implements QuorumEvent {
    public BrokersChanged {
      brokers = Set.copyOf(brokers);
    }
  }

  /**
   * The leader's host has appended a record that changes the voters, as allowed by {@link
   * Quorum#canChangeVotersTo}. Precedes the {@code Appended} event of that batch.
   */
  record VotersAppended(VoterSets.Change change) implements QuorumEvent {}

  /**
   * A snapshot that ends at {@code end} (exclusive) is durable locally; {@code voters} are the
   * voters as of that offset. Sent before the log is discarded in favor of the snapshot.
   */
  record VotersKnown(List<NodeId> voters, long end) implements QuorumEvent {
    public VotersKnown {
      voters = List.copyOf(voters);
    }
  }

  /**
   * The data directory is older than this node's last state: the node may have acknowledged records
   * and granted votes that the directory does not contain.
   */
  record PromisesLost() implements QuorumEvent {}

  /**
   * The process is about to exit. If this node is the leader, it transfers the leadership. The host
   * appends nothing while {@link Quorum#isTransferringLeadership}.
   */
  record Stopping() implements QuorumEvent {}

  /**
   * Time has passed; {@code nowMs} never decreases. Sent every 20 to 50 ms, and forwarded to the
   * embedded replica.
   */
  record Tick(long nowMs) implements QuorumEvent {}
}
