package io.dure.runtime.partition.replica;

import io.dure.base.NodeId;
import io.dure.metadata.PartitionImage;
import io.dure.replication.Replica;
import io.dure.replication.Role;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.runtime.peer.PeerLiveness;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * State of one partition on this node: its committed metadata, whether this node leads it, and its
 * high watermark. Tells who leads, and whether enough replicas are reachable to commit. Accessed
 * only from the partition's event loop.
 */
public final class PartitionState implements PendingClientRequests.Site {
  private static final int NOT_LEADING = -1;

  /**
   * Whether the topic is internal. Its records are accepted while the disk has any space, because
   * coordinators keep their state in them.
   */
  private final boolean internal;

  private final LoopContext context;
  private final Replica replica;
  private PartitionImage image;
  private int ledEpoch = NOT_LEADING;
  private boolean opened;
  private long highWatermark;

  PartitionState(PartitionImage image, boolean internal, LoopContext context, Replica replica) {
    this.image = image;
    this.internal = internal;
    this.context = context;
    this.replica = replica;
    this.highWatermark = replica.history().start();
  }

  /** The partition in the newest committed metadata image that this replica was given. */
  public PartitionImage image() {
    return image;
  }

  void onImage(PartitionImage newer) {
    image = newer;
  }

  boolean isInternal() {
    return internal;
  }

  // ---- leadership of this node ----

  @Override
  public boolean leads() {
    return ledEpoch != NOT_LEADING;
  }

  /** The epoch that this node leads; -1 if it does not lead. */
  public int ledEpoch() {
    return ledEpoch;
  }

  /** Whether this node leads and a commit quorum has joined its epoch. */
  public boolean isOpened() {
    return opened;
  }

  void onLeads(int epoch) {
    ledEpoch = epoch;
  }

  void onOpened() {
    opened = true;
  }

  void onResigned() {
    ledEpoch = NOT_LEADING;
    opened = false;
  }

  /** The end (exclusive) of the records that this replica knows to be committed. */
  public long highWatermark() {
    return highWatermark;
  }

  void onCommitted(long newHighWatermark) {
    highWatermark = newHighWatermark;
  }

  // ---- who leads ----

  /** The newest epoch that this replica has adopted; the image may not have it yet. */
  public int adoptedEpoch() {
    return replica.epoch();
  }

  /** The leader of {@link #adoptedEpoch}, which may be this node; empty until it is known. */
  Optional<NodeId> adoptedLeader() {
    return replica.leader();
  }

  /** Whether this replica's log matches that of {@link #adoptedLeader} and is copied from there. */
  public boolean isCopying() {
    return replica.role() instanceof Role.Copying;
  }

  /**
   * The leader, if it is another node; empty if none is known, or if the image names this node and
   * it does not lead yet, or no longer. The first message of a new leader may arrive before the
   * image that names it.
   */
  public Optional<Leadership> leadershipElsewhere() {
    NodeId self = context.settings().self();
    if (replica.epoch() > image.epoch()) {
      return replica
          .leader()
          .filter(leader -> !leader.equals(self))
          .map(leader -> new Leadership(leader, replica.epoch()));
    }
    return image
        .leader()
        .filter(leader -> !leader.equals(self))
        .map(leader -> new Leadership(leader, image.epoch()));
  }

  /** This node as leader of the epoch that it leads. */
  public Leadership leadership() {
    return new Leadership(context.settings().self(), ledEpoch);
  }

  /** Whether the leader that the image names is reachable from this node. */
  public boolean leaderReachable() {
    return image.leader().filter(leader -> context.peerLiveness().reachable(leader)).isPresent();
  }

  @Override
  public AppendOutcome.Refused refused(WireError error, String reason) {
    return new AppendOutcome.Refused(error, reason, leadershipElsewhere());
  }

  // ---- whether a commit quorum can take records ----

  /** Replicas that must have flushed a record before it is committed; at least 1. */
  int commitQuorum() {
    return Math.max(1, image.commitQuorum());
  }

  @Override
  public boolean enoughReachable() {
    return isCommitQuorum(context.peerLiveness()::reachable);
  }

  /**
   * Whether this leader and a commit quorum of reachable replicas have disk space for {@code
   * bytes}.
   */
  public boolean enoughDiskSpace(int bytes) {
    PeerLiveness peerLiveness = context.peerLiveness();
    return internal
        || (context.diskSpace().acceptsRecords(bytes)
            && isCommitQuorum(
                node -> peerLiveness.reachable(node) && !peerLiveness.diskIsLow(node)));
  }

  private boolean isCommitQuorum(Predicate<NodeId> counts) {
    int counted = 0;
    for (NodeId node : image.replicas()) {
      if (counts.test(node)) {
        counted++;
      }
    }
    return counted >= commitQuorum();
  }
}
