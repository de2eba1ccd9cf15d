package io.dure.runtime.partition.replica;

import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.replication.Replica;
import io.dure.replication.Role;
import io.dure.runtime.peer.PeerMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this leader has been unable to commit pending records for several seconds, and
 * requests a new leader from the controller until it can commit again. The network between this
 * node and its followers may be broken while all of them can still reach the controller. Accessed
 * only from the partition's event loop.
 *
 * <p>The leader waits 30 s longer if its followers acknowledge other partitions, or if the records
 * only wait for a disk, because an election would add to their load.
 */
final class StuckLeader {
  private static final Logger LOG = LoggerFactory.getLogger(StuckLeader.class);
  private static final long TIMEOUT_MS = 3_000;
  private static final long REPEAT_MS = 1_000;

  /** The additional timeout for followers that are busy with other partitions. */
  private static final long BUSY_FOLLOWERS_MS = 30_000;

  /**
   * A longer gap between two ticks means that this process was paused, which implies nothing about
   * the followers.
   */
  private static final long PAUSE_MS = 2_500;

  private final Replica replica;
  private final PartitionState partition;
  private final PartitionLog log;
  private final ReplicaServices services;
  private int epoch = -1;
  private long acknowledged;

  /**
   * Whether the leader was making progress at the last tick, which may be long ago if the replica
   * was idle.
   */
  private boolean committed;

  /** The time until which the leader counts as unable to read records that a follower needs. */
  private long unreadableUntilMs = Long.MIN_VALUE;

  private long unreadableFrom;

  /** The last epoch in which the unreadable records were logged. */
  private int loggedEpoch = -1;

  /** The last time at which the oldest pending record waited only for disks. */
  private long awaitedDisksMs = Long.MIN_VALUE;

  private long tickMs;
  private long reportAtMs;
  private long busyFollowersDeadlineMs;

  StuckLeader(
      Replica replica, PartitionState partition, PartitionLog log, ReplicaServices services) {
    this.replica = replica;
    this.partition = partition;
    this.log = log;
    this.services = services;
  }

  void onTick(long nowMs) {
    if (!(replica.role() instanceof Role.Leading(var leadership))) {
      return;
    }
    // A follower that is copying a long log makes progress, but may not be worth waiting for.
    long acknowledgedNow =
        partition.mayContinueAlone() ? partition.highWatermark() : leadership.acknowledged();
    boolean isUnreadable = nowMs < unreadableUntilMs;
    boolean waits = awaitsCommit() || (isUnreadable && !partition.isOpened());
    boolean commits =
        partition.reachesCommitQuorum() && (acknowledgedNow != acknowledged || !waits);
    if (!commits
        && partition.reachesCommitQuorum()
        && !partition.mayContinueAlone()
        && leadership.hasReachedQuorum(partition.highWatermark() + 1)) {
      awaitedDisksMs = nowMs;
    }
    if (commits || committed || partition.ledEpoch() != epoch || nowMs - tickMs > PAUSE_MS) {
      reportAtMs = nowMs + TIMEOUT_MS;
      busyFollowersDeadlineMs = reportAtMs + BUSY_FOLLOWERS_MS;
    } else if (nowMs >= reportAtMs
        && enoughLive()
        && (isUnreadable || !waitsForBusyFollowers(nowMs))) {
      reportAtMs = nowMs + REPEAT_MS;
      services.toController(new PeerMessage.CannotLead(partition.image().id(), epoch));
      if (isUnreadable && loggedEpoch != epoch) {
        logUnreadable();
      }
    }
    epoch = partition.ledEpoch();
    acknowledged = acknowledgedNow;
    committed = commits;
    tickMs = nowMs;
  }

  /**
   * Notes that records for a follower, which begin at {@code offset}, are corrupt. If they are
   * uncommitted, no other replica may have them, and only another leader can continue.
   */
  void onUnreadable(long offset) {
    unreadableUntilMs = services.context().clock().nowMs() + TIMEOUT_MS;
    unreadableFrom = offset;
  }

  /** This replica is elected again as long as no other is known to have all committed records. */
  private void logUnreadable() {
    loggedEpoch = epoch;
    PartitionId id = partition.image().id();
    LOG.error(
        "topic {}, partition {}: this leader cannot commit, because a follower needs records at or"
            + " after offset {} that are corrupt; requesting another leader. If this message"
            + " repeats, see docs/operate/failures.md#corrupt-records",
        services.metadata().image().topic(id.topic()).map(TopicImage::name).orElse(""),
        id.index(),
        unreadableFrom);
  }

  /** Returns true if this replica is the leader and could not commit at the last tick. */
  boolean isStalled() {
    return replica.leads() && !committed;
  }

  /**
   * Returns a counter that increases with each follower acknowledgment, or 0 if this replica is not
   * the leader.
   */
  long acknowledged() {
    return replica.role() instanceof Role.Leading(var leadership) ? leadership.acknowledged() : 0;
  }

  /**
   * Returns true if enough followers are acknowledging records of other partitions, or have the
   * pending ones. In that case the network is working, and elections would only add to their load.
   */
  private boolean waitsForBusyFollowers(long nowMs) {
    long working =
        partition.image().voters().stream()
            .filter(node -> services.hasProgressed(node, nowMs - TIMEOUT_MS))
            .count();
    return nowMs < busyFollowersDeadlineMs
        && (working + 1 >= partition.commitQuorum() || awaitedDisksMs >= nowMs - TIMEOUT_MS);
  }

  /**
   * Returns true if records are waiting to be committed. An epoch that opens slowly is harmless
   * before the first write. After that write, the log contains records of the epoch even if no
   * producer is waiting for them.
   */
  private boolean awaitsCommit() {
    return partition.isOpened()
        ? partition.highWatermark() < log.history().end()
        : log.history().lastEpoch() == partition.ledEpoch();
  }

  /** Returns true if enough replicas are alive. Otherwise no other leader could commit either. */
  private boolean enoughLive() {
    ClusterImage image = services.metadata().image();
    return partition.image().voters().stream().filter(image::isLive).count()
        >= partition.image().commitQuorum();
  }
}
