package io.dure.runtime.host;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * This node's view of the committed metadata. Callable from any thread. Each method returns the
 * latest published value, which may become stale immediately.
 */
public interface MetadataView {
  /** Returns the latest committed image. */
  ClusterImage image();

  /** Returns the incarnation of this process, or empty until its registration is committed. */
  Optional<Incarnation> incarnation();

  /** Returns the last known leader of the metadata log. */
  Optional<NodeId> leader();

  /** Returns the epoch of {@link #leader}, or -1 until a leader is known. */
  int leaderEpoch();

  /**
   * Returns true if the metadata leader has been unknown or unreachable for more than about a
   * second.
   */
  boolean isMinority();

  /**
   * Returns the time since which the cluster cannot have made progress without this process, or
   * empty if it may have. See {@link io.dure.quorum.Quorum#inContactSinceMs}.
   */
  OptionalLong inContactSinceMs();

  /**
   * Returns true if the previous process of this node shut down uncleanly and may have hosted a
   * replica of the partition. This cannot be determined from the data directory, which may be older
   * than the replica.
   */
  boolean wasAssignedAtUncleanStop(PartitionId partition);
}
