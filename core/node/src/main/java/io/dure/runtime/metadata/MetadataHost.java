package io.dure.runtime.metadata;

import io.dure.base.Check;
import io.dure.base.DataDirectoryHistory;
import io.dure.base.DiskException;
import io.dure.base.NodeId;
import io.dure.base.Rng;
import io.dure.config.StorageKeys;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.api.ControllerSettings;
import io.dure.durability.CommittedRecordsGuard;
import io.dure.durability.Verdict;
import io.dure.log.AppendOrigin;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchBuilder;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.format.MetadataCodec;
import io.dure.quorum.Quorum;
import io.dure.quorum.QuorumEffect;
import io.dure.quorum.QuorumEvent;
import io.dure.quorum.QuorumSettings;
import io.dure.quorum.QuorumState;
import io.dure.replication.ReplicaEvent;
import io.dure.replication.ReplicaMessage;
import io.dure.replication.ReplicaSettings;
import io.dure.runtime.durability.DurabilityHost;
import io.dure.runtime.host.CompletenessReporter;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.MetadataView;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.states.UnreadableFileRewrite;
import io.dure.runtime.storage.PartitionDirectories;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's member of the metadata quorum by passing all inputs as events to its core,
 * {@link Quorum}. Accessed only from the metadata loop, except for {@link #published}, which any
 * thread may use.
 */
public final class MetadataHost implements ControllerHost.MetadataLog, DurabilityHost.Owner {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataHost.class);
  private static final long TICK_MS = 25;

  private final LoopContext context;
  private final GroupCommitLog groupCommitLog;
  private List<NodeId> rememberedVoters;
  private final Quorum quorum;
  private final ControllerHost controller;
  private final MetadataSnapshotter snapshotter;
  private final CommitApplier applier;
  private final QuorumEffects effects;
  private final MetadataScrubber scrub;
  private final ArrayDeque<QuorumEvent> events = new ArrayDeque<>(4);
  private final PublishedMetadata published;
  private final PreviousIncarnations previousIncarnations;
  private final CommittedMetadata committed;
  private final BrokerProcesses processes;
  private final MetadataFollowers followers = new MetadataFollowers();
  private final RoundTrips roundTrips;
  private final CompletenessReporter completeness;
  private boolean stepping;

  private boolean closed;
  private volatile MetadataStatus status;

  /**
   * Opens the metadata log. This call blocks.
   *
   * @param onPublished receives each new committed image, on the metadata loop
   */
  public MetadataHost(
      LoopContext context,
      Rng rng,
      QuorumSettings quorumSettings,
      ReplicaSettings replicaSettings,
      ControllerSettings controllerSettings,
      Consumer<ClusterImage> onPublished) {
    this.context = context;
    this.roundTrips = new RoundTrips(context.sender()::send, context.peerLiveness()::reachable);
    var snapshots = new MetadataSnapshots(context.disk(), PartitionDirectories.METADATA);
    this.previousIncarnations =
        new PreviousIncarnations(context.settings().self(), context.states());
    StoredMetadata stored =
        UnreadableFileRewrite.opening(
            context.disk(), () -> StoredMetadata.open(context, snapshots, previousIncarnations));
    PartitionLog log = stored.opened().log();
    this.published = new PublishedMetadata(context, stored.snapshot());
    this.committed =
        new CommittedMetadata(context, published, previousIncarnations, this::on, onPublished);
    this.completeness = new CompletenessReporter(stored.opened());
    previousIncarnations.onSnapshot(stored.snapshot());
    this.rememberedVoters = image().voters();
    this.groupCommitLog = new GroupCommitLog(context, stored.opened(), this);
    this.snapshotter =
        new MetadataSnapshotter(
            context,
            groupCommitLog,
            snapshots,
            image().endOffset(),
            this::image,
            event -> on(new QuorumEvent.ForReplica(event)),
            committed::install);
    this.scrub =
        new MetadataScrubber(
            context, groupCommitLog, () -> image().endOffset(), snapshotter::replaceLogBefore);
    QuorumState known = context.states().quorum();
    QuorumState restored = stored.opened().verdict().excludes() ? known.incomplete() : known;
    long waitMs = context.settings().get(StorageKeys.UNCLEAN_RESTART_WAIT_MS);
    this.quorum =
        new Quorum(
            context.settings().self(),
            stored.voters(),
            VoterRecordReader::in,
            restored,
            log.history(),
            log.flushedEnd(),
            stored.opened().verdict() == Verdict.UNVERIFIED,
            quorumSettings.withUncleanRestartWaitMs(waitMs),
            replicaSettings);
    stored.opened().unjoinedEpoch().ifPresent(quorum.replica()::verifiedThrough);
    this.controller =
        new ControllerHost(context, this, controllerSettings.withUncleanRestartWaitMs(waitMs));
    this.processes = new BrokerProcesses(context, controller, this::image);
    this.applier =
        new CommitApplier(
            this, context, groupCommitLog, snapshotter, controllerSettings.appliedBytesPerStep());
    this.effects = new QuorumEffects(this, context, rng, groupCommitLog, snapshotter, applier);
    this.status = currentStatus();
  }

  /** Returns true if the local metadata replica may be missing acknowledged records. */
  public boolean isIncomplete() {
    return quorum.replica().state().isIncomplete();
  }

  public void start() {
    published.start();
    groupCommitLog.flushRecovered();
    committed.start();
    tick();
  }

  /** Returns the committed metadata. Callable from any thread. */
  public MetadataView published() {
    return published;
  }

  private ClusterImage image() {
    return published.image();
  }

  /**
   * Returns true if no metadata leader is sending to this node. The node may have been removed from
   * the cluster while it was paused without being notified, so its registration may be stale.
   */
  public boolean hasLostContactWithLeader() {
    return quorum.hasLostContactWithLeader();
  }

  /**
   * Starts transferring the quorum leadership, if this node is the leader, because the process is
   * shutting down.
   */
  public void handOver() {
    on(new QuorumEvent.Stopping());
  }

  /**
   * Returns true while the leadership transfer is in progress. The transfer is bounded by a
   * timeout.
   */
  @Override
  public boolean isTransferringLeadership() {
    return quorum.isTransferringLeadership();
  }

  public PartitionLog log() {
    return groupCommitLog.log();
  }

  public Quorum quorum() {
    return quorum;
  }

  /** Returns the epoch in which this node leads the metadata log, or -1 if it is not the leader. */
  public int ledEpoch() {
    return effects.ledEpoch();
  }

  @Override
  public long highWatermark() {
    return effects.highWatermark();
  }

  public MetadataStatus status() {
    return status;
  }

  public ControllerHost controller() {
    return controller;
  }

  BrokerProcesses processes() {
    return processes;
  }

  CommittedMetadata committed() {
    return committed;
  }

  MetadataScrubber scrubber() {
    return scrub;
  }

  MetadataFollowers followers() {
    return followers;
  }

  // ---- events ----

  public void onReplication(NodeId from, ReplicaMessage message) {
    if (message instanceof ReplicaMessage.FollowerAck acked && acked.epoch() == ledEpoch()) {
      followers.onAcknowledged(
          from, acked.flushedEnd(), groupCommitLog.log().endOffset(), context.clock().nowMs());
    }
    if (message instanceof ReplicaMessage.ResetLog resetLog) {
      snapshotter.onReset(from, resetLog);
      return;
    }
    if (groupCommitLog
        .durability()
        .deferIfEmptying(message, quorum.replica().epoch(), () -> onReplication(from, message))) {
      return;
    }
    CommittedRecordsGuard.violation(
            message, quorum.replica(), groupCommitLog.durability().storedEnd())
        .ifPresent(reason -> LOG.error("metadata changes have been lost: {}", reason));
    boolean wasComplete = !isIncomplete();
    on(new QuorumEvent.ForReplica(new ReplicaEvent.Received(from, message)));
    if (wasComplete && isIncomplete()) {
      completeness.becameIncomplete();
    }
  }

  public void onQuorum(NodeId from, PeerMessage.Quorum message) {
    on(new QuorumEvent.Received(from, message.message()));
  }

  public void onSnapshot(NodeId from, PeerMessage.Snapshot piece) {
    snapshotter.onPiece(from, piece);
  }

  public void onHeartbeat(NodeId from, PeerMessage.Heartbeat heartbeat) {
    // Only a complete voter makes promises before its node is registered, so a process on the mount
    // point of a missing volume does not outdate that volume. Another ID may be assigned again.
    if (!heartbeat.incomplete()
        && (published.image().broker(from).isPresent() || quorum.voters().contains(from))) {
      previousIncarnations.onHeard(from, heartbeat.process());
    }
    onAlive(from, heartbeat.process());
  }

  /** Records the process ID sent by a node. */
  public void onAlive(NodeId from, UUID process) {
    processes.onAlive(from, process);
  }

  public void onPong(NodeId from, PeerMessage.Pong pong) {
    roundTrips.onPong(from, pong, context.clock().nowMs());
  }

  public void onPeerConnected(NodeId peer) {
    roundTrips.onPeerConnected(peer);
    processes.onPeerConnected(peer);
    snapshotter.onPeerConnected(peer);
    on(new QuorumEvent.ForReplica(new ReplicaEvent.PeerConnected(peer)));
  }

  public void onPeerGone(NodeId peer) {
    roundTrips.onPeerGone(peer);
    processes.onPeerGone(peer);
    on(new QuorumEvent.PeerGone(peer));
  }

  public void onPeerWithdrawn(NodeId peer) {
    processes.onPeerGone(peer);
    controller.submit(new ControllerEvent.BrokerWithdrawn(peer));
    on(new QuorumEvent.PeerWithdrawn(peer));
  }

  private void tick() {
    if (closed) {
      return;
    }
    long nowMs = context.clock().nowMs();
    if (quorum.isVoter()) {
      roundTrips.onTick(nowMs);
      on(new QuorumEvent.RoundTripMeasured(roundTrips.longestMs()));
    }
    on(new QuorumEvent.Tick(nowMs));
    rememberDurableEnd(nowMs);
    // The set of eligible voters is valid only at this moment. A controller that queues events
    // during a leadership transfer must not apply it later.
    if (controller.isActive() && !quorum.isTransferringLeadership()) {
      NodeId self = context.settings().self();
      controller.submit(
          new ControllerEvent.BrokerContacted(self, context.settings().process(), nowMs));
      publishVoters();
      controller.submit(new ControllerEvent.RoundTripMeasured(roundTrips.longestMs()));
      processes.reportDisks();
      controller.submit(new ControllerEvent.Tick(nowMs));
    }
    published.onTick(nowMs, quorum.inContactSinceMs());
    status = currentStatus();
    scrub.onTick(nowMs);
    if (snapshotter.takeSecondCopyIfDue(nowMs)) {
      groupCommitLog.durability().storeEnd(); // as for any snapshot; see CommitApplier
    }
    context.loop().schedule(TICK_MS, this::tick);
  }

  /**
   * Stores the durable end offset immediately when the voter set changes. Otherwise, if the log
   * lost its tail, a founding node that was initially the only voter would again consider itself
   * the only voter and lead alone.
   */
  private void rememberDurableEnd(long nowMs) {
    long end = quorum.replica().committedDurableEnd();
    List<NodeId> voters = image().voters();
    if (!voters.equals(rememberedVoters) && end >= image().endOffset()) {
      rememberedVoters = voters;
      groupCommitLog.durability().storeEnd();
    }
    groupCommitLog.onTick(nowMs);
  }

  /**
   * Reports the eligible voters to the controller. The voter set may change only while no earlier
   * change is in progress.
   */
  private void publishVoters() {
    if (quorum.isSettled()) {
      Set<NodeId> inSync = new HashSet<>(committed.brokers());
      inSync.addAll(quorum.voters());
      // A node whose process has exited may return with an empty disk, and a quorum of two voters
      // needs both.
      inSync.removeIf(node ->
          !quorum.replica().hasInSync(node)
              || processes.isGone(node)
              || !context.peerLiveness().reachable(node));
      controller.submit(new ControllerEvent.QuorumSettled(inSync));
    }
  }

  private MetadataStatus currentStatus() {
    return new MetadataStatus(
        quorum.hasLostContactWithLeader() ? Optional.empty() : published.leader(),
        published.leaderEpoch(),
        controller.isActive(),
        highWatermark(),
        groupCommitLog.log().endOffset(),
        isIncomplete(),
        quorum.voters(),
        quorum.learners(),
        ledEpoch() >= 0 ? followers.progress() : Map.of(),
        quorum.awaitedVoters().isPresent());
  }

  // ---- the quorum core ----

  private void on(QuorumEvent event) {
    if (closed) {
      return;
    }
    events.add(event);
    if (!stepping) {
      context.runOrStop("the metadata", this::stepAll);
    }
  }

  private void stepAll() {
    stepping = true;
    for (QuorumEvent next = events.poll(); next != null; next = events.poll()) {
      for (QuorumEffect effect : quorum.step(next)) {
        effects.run(effect);
      }
    }
    stepping = false;
  }

  /** Queues {@code event} ahead of all other pending events. */
  void onNext(QuorumEvent event) {
    events.addFirst(event);
  }

  /** Makes the replica request again the records that had to be read from the device. */
  void onRecordsLoaded() {
    on(new QuorumEvent.Tick(context.clock().nowMs()));
  }

  /** Called when the quorum elects or loses the leader of {@code epoch}. */
  void onLeader(int epoch, Optional<NodeId> leader) {
    published.onLeader(epoch, leader);
    leader.ifPresent(processes::onLeader);
    status = currentStatus();
  }

  /** Called when the state has become durable. */
  void onPersisted(QuorumState state) {
    boolean before = quorum.replica().durable().isIncomplete();
    groupCommitLog.log().onEpochAdopted(state.epoch());
    on(new QuorumEvent.Persisted(state));
    if (!closed && before && !quorum.replica().durable().isIncomplete()) {
      groupCommitLog.log().markComplete();
      completeness.becameComplete();
    }
  }

  @Override
  public boolean hasJoined() {
    return quorum.replica().hasJoined();
  }

  @Override
  public void onDurable(long generation, long end, boolean flushed) {
    on(new QuorumEvent.ForReplica(new ReplicaEvent.Flushed(generation, end)));
  }

  @Override
  public void onFlushFailed(DiskException why) {
    context.fatal().stop("the metadata log failed: " + why.getMessage(), why);
  }

  // ---- the controller's view of the metadata log ----

  @Override
  public long append(List<MetadataRecord> records) {
    Check.that(
        ledEpoch() >= 0,
        "the controller is appending while this broker is not the metadata leader");
    var batch = new BatchBuilder();
    long wallMs = context.clock().wallMs();
    for (MetadataRecord record : records) {
      batch.add(Optional.empty(), Optional.of(MetadataCodec.encode(record)), wallMs);
    }
    VoterRecordReader.in(records, groupCommitLog.log().endOffset())
        .forEach(change -> on(new QuorumEvent.VotersAppended(change)));
    long end =
        groupCommitLog
            .appendAsLeader(batch.build(), ledEpoch(), true, AppendOrigin.LOCAL)
            .endOffset();
    on(new QuorumEvent.ForReplica(new ReplicaEvent.Appended(end)));
    return end;
  }

  @Override
  public long end() {
    return groupCommitLog.log().endOffset();
  }

  /** See {@code Node.findMissingProcess}; callable from any thread. */
  public Optional<UUID> findMissingProcess(NodeId peer, DataDirectoryHistory dataDirectoryHistory) {
    return committed.findMissingProcess(peer, dataDirectoryHistory);
  }

  /** See {@code Node.onProcessKnownToPeer}. */
  public void onProcessKnownToPeer(UUID process) {
    if (!closed) {
      committed.onProcessKnownToPeer(process);
    }
  }

  public void close(Runnable then) {
    closed = true;
    applier.close();
    controller.depose();
    controller.onTruncated(0);
    snapshotter.close(() -> groupCommitLog.close(then));
  }
}
