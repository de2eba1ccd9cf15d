package io.dure.runtime.partition.replica;

import io.dure.base.NodeId;
import io.dure.log.PartitionLog;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicSettings;
import io.dure.replication.Replica;
import io.dure.replication.Role;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.MetadataView;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.runtime.peer.PeerLiveness;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The state of one partition on this node: its committed metadata, whether this node is the leader,
 * and its high watermark. Also determines the current leader and whether enough replicas are
 * reachable to commit. Accessed only from the partition's event loop.
 */
public final class PartitionState implements PendingClientRequests.PartitionView {
  private static final int NOT_LEADING = -1;

  /**
   * Whether the topic is internal. Its records are accepted as long as the disk has any free space,
   * because they hold coordinator state.
   */
  private final boolean internal;

  private final LoopContext context;
  private final MetadataView metadata;
  private final Replica replica;
  private PartitionImage image;
  private int ledEpoch = NOT_LEADING;
  private boolean opened;
  private int appointedEpoch = -1;
  private List<NodeId> learners = List.of();
  private long highWatermark;

  PartitionState(
      PartitionImage image, boolean internal, ReplicaServices services, Replica replica) {
    this.image = image;
    this.internal = internal;
    this.context = services.context();
    this.metadata = services.metadata();
    this.replica = replica;
    this.highWatermark = replica.history().start();
  }

  /** Returns the partition from the latest committed image applied to this replica. */
  public PartitionImage image() {
    return image;
  }

  void onImage(PartitionImage newer) {
    image = newer;
  }

  /** Returns true if the replica has not yet received the appointment of the image's leader. */
  boolean isNewEpoch(PartitionImage newer) {
    return newer.epoch() > appointedEpoch;
  }

  void onAppointed(PartitionImage newer) {
    appointedEpoch = newer.epoch();
    learners = newer.learners();
  }

  /** Returns the learners of the latest appointment. */
  List<NodeId> learners() {
    return learners;
  }

  public boolean isInternal() {
    return internal;
  }

  // ---- leadership of this node ----

  @Override
  public boolean leads() {
    return ledEpoch != NOT_LEADING;
  }

  /** Returns the epoch that this node leads, or -1 if it is not the leader. */
  public int ledEpoch() {
    return ledEpoch;
  }

  /** Returns true if this node is the leader and a commit quorum has joined its epoch. */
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

  /** Returns the end offset (exclusive) of the records that this replica knows to be committed. */
  public long highWatermark() {
    return highWatermark;
  }

  /**
   * Returns the last stable offset: the end (exclusive) of the records visible to READ_COMMITTED
   * readers. It precedes the first transaction that is open or whose marker is not committed.
   */
  long lastStable(PartitionLog log) {
    return Math.min(highWatermark, Math.max(log.startOffset(), log.firstUnstable()));
  }

  void onCommitted(long newHighWatermark) {
    highWatermark = newHighWatermark;
  }

  // ---- current leader ----

  /** Returns the latest epoch that this replica has adopted, which may not be in the image yet. */
  public int adoptedEpoch() {
    return replica.epoch();
  }

  /**
   * Returns the leader of {@link #adoptedEpoch}, which may be this node, or empty until it is
   * known.
   */
  Optional<NodeId> adoptedLeader() {
    return replica.leader();
  }

  /**
   * Returns true if this replica's log matches that of {@link #adoptedLeader} and is replicating
   * from it.
   */
  public boolean isCopying() {
    return replica.role() instanceof Role.Copying;
  }

  /**
   * Returns the leader if it is another node. Empty if no leader is known, or if the image lists
   * this node although it is not yet or no longer the leader. The first message from a new leader
   * may arrive before the image that lists it.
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

  /** Returns this node and its leader epoch. */
  public Leadership leadership() {
    return new Leadership(context.settings().self(), ledEpoch);
  }

  /** Returns true if the leader in the image is reachable from this node. */
  public boolean leaderReachable() {
    return image.leader().filter(leader -> context.peerLiveness().reachable(leader)).isPresent();
  }

  @Override
  public boolean hasUnreachableLeader() {
    return leadershipElsewhere()
        .filter(it -> !context.peerLiveness().reachable(it.leader()))
        .isPresent();
  }

  @Override
  public AppendOutcome.Rejected rejected(WireError error, String reason) {
    return new AppendOutcome.Rejected(error, reason, leadershipElsewhere());
  }

  // ---- commit quorum availability ----

  /** Returns the number of replicas that must flush a record before it is committed, at least 1. */
  int commitQuorum() {
    return Math.max(1, image.commitQuorum());
  }

  /**
   * A leader that has lost its only follower keeps its writes if the controller can let it
   * continue.
   */
  @Override
  public boolean enoughReachable() {
    return image.soleVoter().isPresent()
        ? mayContinueAlone()
        : reachesCommitQuorum() || (mayContinueAlone() && !metadata.isMinority());
  }

  /** Returns whether this node reaches neither a controller nor enough of the replicas. */
  public boolean isCutOff() {
    return metadata.isMinority() && !enoughReachable();
  }

  boolean reachesCommitQuorum() {
    return isCommitQuorum(context.peerLiveness()::reachable);
  }

  /**
   * Returns whether this is one of two replicas, of which the topic needs only one. A majority of
   * the metadata's voters must be reachable, because nothing is acknowledged without a majority.
   */
  boolean mayContinueAlone() {
    if (image.replicas().size() != 2) {
      return false;
    }
    ClusterImage cluster = metadata.image();
    long reachable = cluster.voters().stream().filter(context.peerLiveness()::reachable).count();
    return 2 * reachable > cluster.voters().size()
        && cluster
            .topic(image.id().topic())
            .filter(it ->
                TopicSettings.effective(
                        it, cluster, context.settings().self(), context.settings().started())
                    .allowsSoleVoter(2))
            .isPresent();
  }

  /**
   * Returns true if this leader and a commit quorum of reachable replicas have disk space for
   * {@code bytes}.
   */
  public boolean enoughDiskSpace(int bytes) {
    PeerLiveness peerLiveness = context.peerLiveness();
    return internal
        || (context.diskSpace().acceptsRecords(bytes)
            && (isCommitQuorum(
                    node -> peerLiveness.reachable(node) && !peerLiveness.diskIsLow(node))
                || mayContinueAlone()));
  }

  private boolean isCommitQuorum(Predicate<NodeId> counts) {
    int counted = 0;
    for (NodeId node : image.voters()) {
      if (counts.test(node)) {
        counted++;
      }
    }
    return counted >= commitQuorum();
  }
}
