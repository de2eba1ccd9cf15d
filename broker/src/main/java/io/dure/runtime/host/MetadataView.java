package io.dure.runtime.host;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What this node knows of the committed metadata. Callable from any thread. Each method returns the
 * newest published value, which may be outdated at once.
 */
public interface MetadataView {
  /** The newest committed image. */
  ClusterImage image();

  /** The incarnation of this process; empty until its registration is committed. */
  Optional<Incarnation> incarnation();

  /** The leader of the metadata log, as far as this node knows. */
  Optional<NodeId> leader();

  /** The epoch of {@link #leader}; -1 until one is known. */
  int leaderEpoch();

  /**
   * Whether this node has known or reached no leader of the metadata log for more than about a
   * second.
   */
  boolean isMinority();

  /**
   * Since when the cluster cannot have gone on without this process; empty while it may have. See
   * {@link io.dure.quorum.Quorum#inContactSinceMs}.
   */
  OptionalLong inContactSinceMs();

  /**
   * Whether the previous process of this node stopped uncleanly and may have had a replica of the
   * partition. The data directory cannot answer this, as it may be older than the replica.
   */
  boolean wasAssignedAtUncleanStop(PartitionId partition);
}
