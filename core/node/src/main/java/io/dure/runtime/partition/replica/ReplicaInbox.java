package io.dure.runtime.partition.replica;

import io.dure.base.DiskException;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.durability.CommittedRecordsGuard;
import io.dure.log.format.LogPosition;
import io.dure.log.settings.LogSettings;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.DiskLimits;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.backup.RemoteRange;
import io.dure.replication.Appointment;
import io.dure.replication.Replica;
import io.dure.replication.ReplicaEvent;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.replica.FirstWriteQueue.Creates;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.storage.DiskSpaceGuard;
import io.dure.runtime.storage.LogDirectory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Passes the messages of other nodes and changes of the metadata to a replica. It decides when they
 * reach the replica, and whether a message must be dropped. Has no state of its own. Accessed only
 * from the partition's event loop.
 */
public final class ReplicaInbox {
  /** Smaller appends may be the markers of a failover, and hardly fill a disk. */
  private static final int MIN_COPIED_BYTES = 16 << 10;

  /** Smaller appends hardly load a disk, and their producers must keep their latency. */
  private static final int MIN_DROPPED_BYTES = 8 << 10;

  private final ReplicaHost host;
  private final LogDirectory files;

  public ReplicaInbox(ReplicaHost host) {
    this.host = host;
    this.files = host.files();
  }

  /** Runs {@code write} when it is this leader's turn; see {@link ReplicaHost#awaitsFirstWrite}. */
  public void submitFirstWrite(Runnable write) {
    host.services().firstWrites().submit(files, Creates.LEADER_FILES, 0, write);
  }

  /**
   * Handles a message from another replica. Records for which the disk lacks space or time are
   * dropped, and the leader resends them.
   */
  public void onMessage(NodeId from, ReplicaMessage message) {
    int recordBytes =
        message instanceof ReplicaMessage.Append append ? append.records().sizeBytes() : 0;
    Creates creates =
        recordBytes > 0 && files.needsCreation() ? Creates.FOLLOWER_FILES : Creates.NOTHING;
    FirstWriteQueue<LogDirectory> firstWrites = host.services().firstWrites();
    if (firstWrites.letsPass(files, creates)) {
      receive(from, message);
    } else {
      firstWrites.submit(files, creates, recordBytes, () -> receive(from, message));
    }
  }

  private void receive(NodeId from, ReplicaMessage message) {
    if (message instanceof ReplicaMessage.Append append
        && !canStore(append.records().sizeBytes())) {
      return;
    }
    Replica replica = host.replica();
    if (host.isClosed()
        || setAsideIfCommittedRecordsLost(message)
        || host.durability()
            .deferIfEmptying(message, replica.epoch(), () -> receive(from, message))) {
      return;
    }
    if (message instanceof ReplicaMessage.FollowerAck ack) {
      host.services().catchUpWindow(from).onDurable(host.id(), ack.flushedEnd());
    } else if (message instanceof ReplicaMessage.Began began) {
      host.services().catchUpWindow(from).onLost(host.id(), began.end());
    }
    boolean wasComplete = !replica.state().isIncomplete();
    long acknowledged = host.work().stuckLeader().acknowledged();
    host.on(new ReplicaEvent.Received(from, message));
    if (message instanceof ReplicaMessage.Began) {
      host.start().onFollowerBegan(from);
    }
    if (host.work().stuckLeader().acknowledged() > acknowledged) {
      host.services().onFollowerProgress(from);
    }
    if (wasComplete && replica.state().isIncomplete()) {
      host.completeness().becameIncomplete();
    }
  }

  /**
   * Returns whether replicated records can be written. Creates the directory beforehand, because a
   * lack of file descriptors during the append would take the replica offline.
   */
  private boolean canStore(int sizeBytes) {
    DiskSpaceGuard space = host.services().context().diskSpace();
    boolean fits =
        (sizeBytes > 0 && host.isLearner())
            ? space.acceptsCopy(sizeBytes)
            : space.acceptsReplication(sizeBytes) && !isCopyWithoutRoom(sizeBytes);
    if (host.isClosed() || (!host.partition().isInternal() && (!fits || isTooFast(sizeBytes)))) {
      return false;
    }
    try {
      if (sizeBytes > 0) {
        files.create();
      }
      return true;
    } catch (DiskException e) {
      if (!e.isOutOfFiles()) {
        host.writeFailed(e);
      }
      return false;
    }
  }

  /**
   * A follower with a slower disk than its leaders falls behind, and catches up at its own pace.
   */
  private boolean isTooFast(int sizeBytes) {
    return sizeBytes >= MIN_DROPPED_BYTES
        && host.services().context().durability().replicated().isOverloaded();
  }

  /**
   * The leaders of a mirror or a restore pause at an overfull disk, but may learn of it too late.
   * Their follower then stops halfway to its reserve.
   */
  private boolean isCopyWithoutRoom(int sizeBytes) {
    if (sizeBytes < MIN_COPIED_BYTES || !host.start().isReadOnly()) {
      return false;
    }
    LoopContext context = host.services().context();
    NodeId self = context.settings().self();
    DiskLimits limits = DiskLimits.of(host.services().metadata().image(), context::diskOf);
    return limits.roomForCopiedRecords(self) / 2 + limits.room(self, DiskLimits.Mark.CRITICAL) / 2
        < sizeBytes;
  }

  /**
   * Sets the log aside if the leader is missing committed records of it. Learners are exempt,
   * because a replica rejoins as a learner after an unclean election.
   */
  private boolean setAsideIfCommittedRecordsLost(ReplicaMessage message) {
    Optional<String> violation =
        !(message instanceof ReplicaMessage.Begin) || host.isLearner()
            ? Optional.empty()
            : CommittedRecordsGuard.violation(
                message, host.replica(), host.durability().storedEnd());
    violation.ifPresent(host::setAside);
    return violation.isPresent();
  }

  /**
   * Applies the partition from a newer committed image. A leaderless epoch is also adopted, because
   * this may be a new replica on a node that has lost the promises of an earlier replica while a
   * leader of an old epoch is still running.
   *
   * @param remote the range in the same image. The controller rejects the changes of earlier
   *     leaders, so an image with an appointment has all of them
   */
  public void onImage(PartitionImage newer, RemoteRange remote) {
    PartitionState partition = host.partition();
    partition.onImage(newer);
    if (newer.leader().isEmpty()) {
      if (newer.epoch() > host.replica().epoch()) {
        host.on(new ReplicaEvent.Fenced(newer.epoch()));
      }
    } else if (partition.isNewEpoch(newer) || !newer.learners().equals(partition.learners())) {
      if (partition.isNewEpoch(newer)) {
        announceToFencedReplicas(newer);
        host.start().onEpoch(newer.logStart());
      }
      partition.onAppointed(newer);
      host.on(
          new ReplicaEvent.Appointed(
              new Appointment(
                  newer.epoch(),
                  newer.leader().get(),
                  newer.leaderIncarnation(),
                  newer.voters(),
                  nonVoters(newer),
                  newer.commitQuorum(),
                  new LogPosition(remote.lastEpoch(), remote.end()))));
      host.clients().commitWatchers().wakeAll();
    }
  }

  /** The core treats a suspended replica as a learner. The limits of a move do not apply to it. */
  private static List<NodeId> nonVoters(PartitionImage partition) {
    if (partition.soleVoter().isEmpty()) {
      return partition.learners();
    }
    List<NodeId> nodes = new ArrayList<>(partition.replicas());
    nodes.removeAll(partition.voters());
    nodes.addAll(partition.learners());
    return nodes;
  }

  /**
   * Tells the replicas on fenced but reachable brokers of a new epoch. If neither the controller
   * nor the new leader reaches the former leader, it would otherwise keep its clients forever.
   */
  private void announceToFencedReplicas(PartitionImage newer) {
    LoopContext context = host.services().context();
    ClusterImage image = host.services().metadata().image();
    for (NodeId node : newer.members()) {
      if (!image.isLive(node)
          && !node.equals(context.settings().self())
          && context.peerLiveness().reachable(node)) {
        var follow = new ReplicaMessage.Follow(newer.epoch());
        context.sender().send(node, new PeerMessage.Replication(host.id(), follow));
      }
    }
  }

  /** Applies the topic's settings if they differ from the effective ones. */
  public void onSettings(LogSettings settings) {
    if (!settings.equals(host.log().settings())) {
      host.log().settings(settings);
      host.durability().onSettings();
      host.start().settingsChanged();
    }
  }

  public void onRegistered(Incarnation incarnation) {
    host.on(new ReplicaEvent.Registered(incarnation));
  }

  /** Returns whether the fence begins a planned election in which writes are queued. */
  public boolean beginsPlannedElection(PeerMessage.FenceOf fence) {
    return fence.isPlanned()
        && fence.epoch() > host.replica().epoch()
        && !host.partition().isInternal()
        && !host.isClosed();
  }

  public void onFence(FenceRequest request, PeerMessage.FenceOf fence) {
    ReplicaWork work = host.work();
    work.effects().onFenceRequest(request);
    if (beginsPlannedElection(fence)) {
      work.beginPlannedElection(fence.epoch());
    }
    host.on(
        work.tryDeferFence(fence.epoch(), fence.isPlanned())
            ? new ReplicaEvent.Tick(host.services().context().clock().nowMs())
            : new ReplicaEvent.Fenced(fence.epoch()));
  }

  public void onPeerConnected(NodeId peer) {
    if (host.partition().image().hasMember(peer)) {
      host.start().onPeerConnected(peer);
      host.on(new ReplicaEvent.PeerConnected(peer));
    }
  }
}
