package io.dure.runtime.partition.replica;

import io.dure.log.PartitionLog;
import io.dure.metadata.ClusterImage;
import io.dure.replication.Replica;
import io.dure.replication.Role;
import io.dure.runtime.peer.PeerMessage;

/**
 * Detects that this leader has committed nothing for some seconds although it should, and asks the
 * controller for another leader until it can commit. The network between this node and its
 * followers may be broken while all of them reach the controller. Accessed only from the
 * partition's event loop.
 */
final class StuckLeader {
  private static final long AFTER_MS = 3_000;
  private static final long REPEAT_MS = 1_000;

  /** So much longer it waits for followers that are busy with other partitions. */
  private static final long BUSY_FOLLOWERS_MS = 30_000;

  /**
   * A longer time between two ticks means that this process was paused. It says nothing about the
   * followers.
   */
  private static final long PAUSE_MS = 2_500;

  private final Replica replica;
  private final PartitionState partition;
  private final PartitionLog log;
  private final ReplicaServices services;
  private int epoch = -1;
  private long acknowledged;

  /** Whether all was well at the last tick, which is long ago if the replica was idle. */
  private boolean committed;

  private long tickMs;
  private long reportAtMs;
  private long patientUntilMs;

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
    long acknowledgedNow = leadership.acknowledged();
    boolean commits =
        partition.enoughReachable() && (acknowledgedNow != acknowledged || !awaitsCommit());
    if (commits || committed || partition.ledEpoch() != epoch || nowMs - tickMs > PAUSE_MS) {
      reportAtMs = nowMs + AFTER_MS;
      patientUntilMs = reportAtMs + BUSY_FOLLOWERS_MS;
    } else if (nowMs >= reportAtMs && enoughLive() && !waitsForBusyFollowers(nowMs)) {
      reportAtMs = nowMs + REPEAT_MS;
      services.toController(new PeerMessage.CannotLead(partition.image().id(), epoch));
    }
    epoch = partition.ledEpoch();
    acknowledged = acknowledgedNow;
    committed = commits;
    tickMs = nowMs;
  }

  /** Whether this replica leads, and could not commit at the last tick. */
  boolean isCounting() {
    return replica.leads() && !committed;
  }

  /** Grows with each acknowledgement of a follower; 0 unless this replica leads. */
  long acknowledged() {
    return replica.role() instanceof Role.Leading(var leadership) ? leadership.acknowledged() : 0;
  }

  /**
   * Whether enough followers acknowledge records of other partitions. The network works then, and
   * elections would only add to their work.
   */
  private boolean waitsForBusyFollowers(long nowMs) {
    long working =
        partition.image().replicas().stream()
            .filter(node -> services.hasProgressed(node, nowMs - AFTER_MS))
            .count();
    return nowMs < patientUntilMs && working + 1 >= partition.commitQuorum();
  }

  /**
   * Whether records wait to be committed. An epoch that opens slowly does no harm before the first
   * write. After it, records of the epoch are in the log, also while no producer waits for them.
   */
  private boolean awaitsCommit() {
    return partition.isOpened()
        ? partition.highWatermark() < log.history().end()
        : log.history().lastEpoch() == partition.ledEpoch();
  }

  /** Whether enough replicas are alive. Otherwise no other leader could commit either. */
  private boolean enoughLive() {
    ClusterImage image = services.metadata().image();
    return partition.image().replicas().stream().filter(image::isLive).count()
        >= partition.image().commitQuorum();
  }
}
