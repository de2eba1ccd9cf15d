package io.dure.replication;

import io.dure.base.Check;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.log.format.EpochHistory;
import java.util.List;
import java.util.Optional;

/**
 * One replica of one log, as a protocol core: events in, effects out. Owned by the event loop that
 * owns the log.
 *
 * <pre>
 *   Unattached ── Appointed(other), a leader's message ─▶ Following ── Begin ─▶ Copying
 *                                                         Following ── Begin ─▶ AwaitingReset ── ResetLog ─▶ Copying
 *   Unattached ── Appointed(self, this process) ──▶ Leading
 *   Leading ── Follow(newer epoch) ─▶ Unattached
 *   any ── Fenced(newer epoch) ─▶ Unattached      any ── newer epoch's leader ─▶ its role in that epoch
 * </pre>
 *
 * <p>The rules and their reasons:
 *
 * <ul>
 *   <li>A Begin describes the leader's log at the time the message was sent. A follower that
 *       already has a record of the epoch has a prefix of its leader's log and truncates nothing,
 *       so a delayed duplicate of a Begin cannot remove acknowledged records. The same applies to a
 *       follower whose log is empty: everything before its start offset is committed.
 *   <li>Records that carry the leader's epoch, but do not start at the offset at which the leader
 *       started that epoch, are corrupt and are not such a prefix. The follower truncates them and
 *       becomes incomplete.
 *   <li>A replica whose disk has lost data is incomplete. Its response to a fence does not count
 *       until it has joined an epoch again. A Begin that reaches this process describes a log that
 *       contains everything that an earlier process of this node may have acknowledged in the
 *       epoch, so a follower that has all of that log is complete.
 *   <li>A follower truncates exactly the records that its leader never had. Truncating more would
 *       remove committed records from a replica that the next election may need.
 *   <li>An epoch is joined only when the truncation is durable, not just the replicated records.
 *       Otherwise a power failure could restore the truncated records on a replica that has stored
 *       the epoch as joined, and that replica would appear to be ahead of the replicas that have
 *       the committed records.
 *   <li>An epoch is joined only when the log itself is flushed, not the journal or the page cache.
 *       A replica that loses those is still ranked by its joined epoch, and would be elected
 *       without the committed records of earlier epochs.
 *   <li>An epoch is joined only when the local metadata contains it. A node whose metadata lags may
 *       have a replica that was removed and added again within the epoch: it would acknowledge
 *       records of the replica that it is about to delete.
 *   <li>If a log shares no epoch with its leader's log and starts before it, its records before the
 *       leader's log start offset cannot be compared. The whole log is discarded ({@link
 *       Role.AwaitingReset}), but only when the leader sends a ResetLog: until then a committed
 *       record may depend on this replica.
 *   <li>A follower whose log is discarded ({@link #discardLog}) loses committed records. It is
 *       durably marked as incomplete before the log is dropped, and stays incomplete until it has
 *       joined the epoch again.
 *   <li>A dropped log is not considered durable until it is flushed, even though it is empty: after
 *       a power failure the old log may reappear.
 *   <li>A power failure may preserve the records of an epoch and lose the epoch itself, because the
 *       two are flushed separately. The epoch is then taken from the log, and persisted before any
 *       response is sent.
 *   <li>A log that has a record of an epoch has the whole log with which that epoch started. After
 *       a restart, elections rank the replica by that epoch if the stored joined epoch is older
 *       ({@link #electionEpoch}). The stored state may have lost its newest writes, and a stale
 *       replica would then be elected.
 * </ul>
 *
 * <p>Offsets count records, and every "end" is exclusive.
 *
 * <p>A replica tells a former leader of a newer epoch once, and does not repeat the message if it
 * is lost.
 *
 * <p>The epoch of the last record counts for an election only if {@code leader-epochs} confirms it,
 * since no checksum covers the epoch of a batch. Both {@code replica-states} files can lose their
 * ends, which a power failure during an election also explains.
 */
public final class Replica {
  /**
   * The published epoch of metadata log replicas. Their epochs are won by votes, so they do not
   * appear in the metadata.
   */
  public static final int NO_PUBLISHED_EPOCH = Integer.MAX_VALUE;

  /** The interval between messages with records to a follower that has many in flight. */
  public static final long PACING_MS = 2;

  private static final Role UNATTACHED = new Role.Unattached();

  private final ReplicaContext context;
  private final FollowerSide following;
  private final LeaderSide leading;
  private Incarnation incarnation;
  private int pendingFence = -1;

  /** The newest epoch that this process has adopted because of a fence. */
  private int fencedEpoch = -1;

  private Role role = UNATTACHED;

  /**
   * @param incarnation the incarnation of this process, or NONE until {@link
   *     ReplicaEvent.Registered}
   * @param publishedEpoch the newest epoch in the local metadata; {@link #NO_PUBLISHED_EPOCH} for
   *     the metadata log
   * @param history the epochs of the recovered log
   * @param flushedEnd the offset (exclusive) up to which the log is known to be durable, including
   *     earlier truncations. The log end offset means that everything is durable, and -1 that
   *     nothing is known. After a process crash without a power failure, truncations and records
   *     may still be only in the page cache, so the log end offset may be passed only after a
   *     flush. The host flushes without an explicit request.
   */
  public Replica(
      NodeId self,
      Incarnation incarnation,
      ReplicaState restored,
      int publishedEpoch,
      EpochHistory history,
      long flushedEnd,
      ReplicaSettings settings) {
    this.incarnation = incarnation;
    this.context =
        new ReplicaContext(self, restored, publishedEpoch, history, flushedEnd, settings);
    this.following = new FollowerSide(context);
    this.leading = new LeaderSide(context);
  }

  /**
   * Declares that the records before {@code end} were compacted, so they were committed. Must be
   * called before the first step.
   */
  public void compactedBefore(long end) {
    following.compactedBefore(end);
  }

  /**
   * Declares that a checksum covers the epochs of the recovered log, up to {@code epoch}. Must be
   * called before the first step.
   */
  public void verifiedThrough(int epoch) {
    context.verifiedThrough(epoch);
  }

  /**
   * Sets the time of the next events. Otherwise their timeouts are measured from the last tick,
   * which may be long ago for a replica that is {@link #idle}.
   */
  public void advanceTime(long nowMs) {
    context.advanceTime(nowMs);
  }

  /**
   * Frees memory that an idle replica does not need; has no other effect.
   *
   * @param logHistory the log's history
   */
  public void releaseMemory(EpochHistory logHistory) {
    context.share(logHistory);
    if (role instanceof Role.Leading(Leadership leadership)) {
      leadership.followers().forEach(FollowerProgress::releaseMemory);
    }
  }

  /** Processes one event. The effects must be run in order, all before the next step. */
  public List<ReplicaEffect> step(ReplicaEvent event) {
    switch (event) {
      case ReplicaEvent.Fenced e -> onFenced(e.epoch());
      case ReplicaEvent.Registered e -> incarnation = e.incarnation();
      case ReplicaEvent.EpochPublished e -> onEpochPublished(e.epoch());
      case ReplicaEvent.RecordsLost _ -> onRecordsLost();
      case ReplicaEvent.Appointed e -> onAppointed(e.appointment());
      case ReplicaEvent.VotersChanged e -> onVotersChanged(e.appointment());
      case ReplicaEvent.Received e -> onReceived(e.from(), e.message());
      case ReplicaEvent.Appended e -> onAppended(e.end());
      case ReplicaEvent.Flushed e -> onFlushed(e.generation(), e.end());
      case ReplicaEvent.AcknowledgedEarly e -> onAcknowledgedEarly(e.generation(), e.end());
      case ReplicaEvent.Persisted e -> onPersisted(e.state());
      case ReplicaEvent.Sent e ->
          asLeaderOf(e.epoch(), e.to(), (_, f) -> leading.onSent(f, e.end(), e.sizeBytes()));
      case ReplicaEvent.StartMoved e -> onStartMoved(e.start());
      case ReplicaEvent.PeerConnected e -> onPeerConnected(e.peer());
      case ReplicaEvent.Tick e -> onTick(e.nowMs());
    }
    context.checkInvariants();
    return context.takeEffects();
  }

  /**
   * Makes a replicating follower replace its whole log with the leader's, because the leader's
   * records cannot continue it: compaction has removed tombstones or markers that its records need.
   * The effects must be run like those of {@link #step}.
   */
  public List<ReplicaEffect> discardLog() {
    if (role instanceof Role.Copying copying) {
      role = following.discardLog(copying.leader());
    }
    return context.takeEffects();
  }

  public NodeId self() {
    return context.self;
  }

  public int epoch() {
    return context.epoch();
  }

  public Role role() {
    return role;
  }

  /** Returns the latest decided state; {@link #durable} may still be older. */
  public ReplicaState state() {
    return context.state();
  }

  /** Returns the state that is known to be on disk. */
  public ReplicaState durable() {
    return context.durable();
  }

  /**
   * Returns the joined epoch that this replica reports in elections: the durable one, or the
   * {@linkplain #verifiedThrough verified} epoch of its last record if that is newer.
   */
  public int electionEpoch() {
    return context.electionEpoch();
  }

  /** Returns the epochs, start offset and end offset of the log, including all appends. */
  public EpochHistory history() {
    return context.history();
  }

  public long flushedEnd() {
    return context.flushedEnd();
  }

  /**
   * Returns the offset below which all records are both locally durable and committed, so that no
   * later leader causes their truncation. At least 1 if any record is durable.
   */
  public long committedDurableEnd() {
    return Math.max(Math.min(1, flushedEnd()), Math.min(flushedEnd(), highWatermark()));
  }

  /**
   * Returns the high watermark (exclusive) known to this replica. It decreases only if the log is
   * replaced because an unclean election has lost committed records.
   */
  public long highWatermark() {
    return context.highWatermark();
  }

  /** Returns whether this replica has durably joined its epoch. */
  public boolean hasJoined() {
    return context.hasJoined();
  }

  public boolean leads() {
    return role instanceof Role.Leading;
  }

  /**
   * Returns whether this replica is the leader and its epoch is open: the log that it started with
   * is committed.
   */
  public boolean isOpen() {
    return role instanceof Role.Leading(Leadership leadership) && leadership.opened();
  }

  /** Returns whether this replica is the leader and {@code node}, possibly itself, is in sync. */
  public boolean hasInSync(NodeId node) {
    return role instanceof Role.Leading(Leadership leadership)
        && leading.isInSync(leadership, node);
  }

  /**
   * Returns whether this replica is the leader and the follower {@code node} has joined and has
   * stored the whole log durably.
   */
  public boolean isFullyReplicatedTo(NodeId node) {
    return isReplicatedTo(node, context.history().end());
  }

  /**
   * Returns whether this replica is the leader and the follower {@code node} has joined and has
   * stored everything before {@code end} durably.
   */
  public boolean isReplicatedTo(NodeId node, long end) {
    return role instanceof Role.Leading(Leadership leadership)
        && leadership
            .follower(node)
            .filter(other -> other.joined() && other.durableEnd() >= end)
            .isPresent();
  }

  /** Returns the leader of the epoch, if known. */
  public Optional<NodeId> leader() {
    return role.knownLeader(context.self);
  }

  /**
   * Returns whether a tick would have no effect. The host may then skip ticks until the next event.
   */
  public boolean idle() {
    return switch (role) {
      case Role.Unattached _, Role.Copying _ -> true;
      case Role.Following _, Role.AwaitingReset _ -> false;
      case Role.Leading(Leadership leadership) -> leading.isIdle(leadership);
    };
  }

  /**
   * Returns whether appends and messages alone drive this replica, so that ticks only detect
   * failures.
   */
  public boolean isStreaming() {
    return role instanceof Role.Leading(Leadership leadership)
        ? leadership.isStreaming(context.history().end())
        : role instanceof Role.Copying;
  }

  /**
   * Returns whether this leader delays records so that they share a message. The first event after
   * {@link #PACING_MS} that is an append or a tick sends them.
   */
  public boolean hasPacedRecords() {
    return role instanceof Role.Leading(Leadership leadership)
        && leading.hasPacedRecords(leadership);
  }

  /**
   * Returns the acknowledgment that this replica can send to its leader now; empty unless it is
   * replicating from a leader.
   */
  public Optional<ReplicaMessage> acknowledgement() {
    return role instanceof Role.Copying ? Optional.of(following.followerAck()) : Optional.empty();
  }

  // ---- epochs ----

  /**
   * Adopts the fenced epoch and responds once it is durable, because the response counts in the
   * election of the next leader. The response to a fence of an older epoch carries the newer epoch,
   * so that the sender discovers it.
   */
  private void onFenced(int epoch) {
    if (epoch > context.epoch()) {
      if (role instanceof Role.Leading(Leadership leadership)) {
        leading.sendPacedRecords(leadership);
      }
      enter(epoch, UNATTACHED);
      fencedEpoch = epoch;
    }
    pendingFence = context.epoch();
    respondToFence();
  }

  private void respondToFence() {
    ReplicaState durable = context.durable();
    if (pendingFence == context.epoch() && durable.epoch() >= pendingFence) {
      context.emit(
          new ReplicaEffect.RespondToFence(pendingFence, electionEpoch(), context.history().end()));
      pendingFence = -1;
    }
  }

  /** Adopts an epoch and takes {@code newRole} in it; a newer epoch is persisted. */
  private void enter(int epoch, Role newRole) {
    if (role instanceof Role.Leading) {
      context.emit(new ReplicaEffect.Resigned(context.epoch()));
    }
    context.adopt(epoch);
    role = newRole;
    following.onRoleChanged();
  }

  private void onPersisted(ReplicaState written) {
    boolean justJoined = context.onPersisted(written);
    following.onPersisted(role);
    respondToFence();
    if (justJoined) {
      switch (role) {
        case Role.Leading(Leadership leadership) -> leading.onDurable(leadership);
        case Role.Copying copying -> context.send(copying.leader(), following.followerAck());
        case Role.Unattached _, Role.Following _, Role.AwaitingReset _ -> {}
      }
    }
  }

  private void onRecordsLost() {
    if (leads()) {
      enter(context.epoch() + 1, UNATTACHED);
    }
    context.onPromisesLost();
    context.markIncomplete();
  }

  private void onEpochPublished(int epoch) {
    context.onEpochPublished(epoch);
    if (role instanceof Role.Copying copying) {
      following.onEpochPublished(copying);
    }
  }

  /**
   * Takes this replica's role in an appointed epoch. Only the process whose incarnation was
   * appointed may lead: a restarted process could assign different records to offsets that its
   * followers have already replicated.
   */
  private void onAppointed(Appointment appointment) {
    int epoch = appointment.epoch();
    if (epoch < context.epoch()) {
      return;
    }
    context.onEpochPublished(epoch);
    boolean newer = epoch > context.epoch();
    if (!appointment.leader().equals(context.self)) {
      if (newer || role instanceof Role.Unattached) {
        enter(epoch, new Role.Following(appointment.leader()));
        if (epoch == fencedEpoch) {
          following.awaitBegin();
        } else {
          following.sendFollow(appointment.leader());
        }
      } else if (role instanceof Role.Copying copying) {
        following.onEpochPublished(copying);
      }
      return;
    }
    boolean thisIncarnation = appointment.leaderIncarnation().equals(incarnation);
    if (!newer && role instanceof Role.Leading(Leadership leadership)) {
      if (thisIncarnation) {
        leading.updateMembers(leadership, appointment);
      }
    } else if (thisIncarnation) {
      lead(appointment);
    } else if (newer) {
      enter(epoch, UNATTACHED);
    }
  }

  private void onVotersChanged(Appointment appointment) {
    if (role instanceof Role.Leading(Leadership leadership)
        && appointment.epoch() == context.epoch()) {
      leading.updateVoters(leadership, appointment);
    }
  }

  private void lead(Appointment appointment) {
    leading.resumeAfter(appointment.remoteEnd());
    var leadership = new Leadership(context.self, appointment, context.history(), context.settings);
    enter(appointment.epoch(), new Role.Leading(leadership));
    following.onBecameLeader();
    leading.begin(leadership);
  }

  // ---- messages ----

  private void onReceived(NodeId from, ReplicaMessage message) {
    if (message.epoch() < context.epoch() || from.equals(context.self)) {
      return;
    }
    int epoch = message.epoch();
    switch (message) {
      case ReplicaMessage.Begin m -> {
        if (adoptAndCheckLeader(from, epoch)) {
          role = following.onBegin(role, from, m.startLog());
        }
      }
      case ReplicaMessage.LeaderRecordedEnd m -> {
        if (adoptAndCheckLeader(from, epoch)) {
          following.onLeaderRecordedEnd(m.end());
        }
      }
      case ReplicaMessage.Append m -> {
        if (adoptAndCheckLeader(from, epoch)) {
          onAppend(from, m);
        }
      }
      case ReplicaMessage.CommitAdvanced m -> {
        if (adoptAndCheckLeader(from, epoch)) {
          onAdvance(from, m);
        }
      }
      case ReplicaMessage.ResetLog m -> {
        if (adoptAndCheckLeader(from, epoch)) {
          onResetLog(from, m);
        }
      }
      case ReplicaMessage.Follow _ when epoch > context.epoch() && leads() ->
          enter(epoch, UNATTACHED);
      case ReplicaMessage.Follow _ -> asLeaderOf(epoch, from, (_, f) -> leading.resendBegin(f));
      case ReplicaMessage.Began m -> asLeaderOf(epoch, from, (_, f) -> leading.onBegan(f, m.end()));
      case ReplicaMessage.FollowerAck m ->
          asLeaderOf(epoch, from, (l, f) -> leading.onFollowerAck(l, f, m));
    }
  }

  /**
   * Returns whether {@code from} is another replica that leads {@code epoch}. A newer epoch is
   * adopted, because only its leader sends such messages; they may arrive before this node knows
   * the appointment.
   */
  private boolean adoptAndCheckLeader(NodeId from, int epoch) {
    if (epoch > context.epoch() || role instanceof Role.Unattached) {
      enter(epoch, new Role.Following(from));
    }
    return !leads() && leader().equals(Optional.of(from));
  }

  private void onAppend(NodeId leader, ReplicaMessage.Append append) {
    switch (role) {
      case Role.Copying copying -> following.onAppend(copying, append);
      case Role.Following _ -> following.retryFollow(leader);
      case Role.Unattached _, Role.AwaitingReset _, Role.Leading _ -> {}
    }
  }

  private void onAdvance(NodeId leader, ReplicaMessage.CommitAdvanced commitAdvanced) {
    switch (role) {
      case Role.Copying _ -> following.onAdvance(commitAdvanced.highWatermark());
      case Role.Following _ -> following.retryFollow(leader);
      case Role.Unattached _, Role.AwaitingReset _, Role.Leading _ -> {}
    }
  }

  /**
   * Discards the log only if it ends before the leader's log start offset, or if the last Begin
   * could not be compared with it. A delayed duplicate of the message has no effect.
   */
  private void onResetLog(NodeId leader, ReplicaMessage.ResetLog resetLog) {
    switch (role) {
      case Role.AwaitingReset(NodeId _, long startEnd) ->
          role = following.restartAt(leader, startEnd, resetLog);
      case Role.Copying(NodeId _, long startEnd) -> {
        if (context.history().end() < resetLog.start()) {
          role = following.restartAt(leader, startEnd, resetLog);
        }
      }
      case Role.Following _ -> following.retryFollow(leader);
      case Role.Unattached _, Role.Leading _ -> {}
    }
  }

  private void asLeaderOf(int epoch, NodeId from, LeaderSide.LeaderStep then) {
    if (epoch == context.epoch() && role instanceof Role.Leading(Leadership leadership)) {
      leading.withFollower(leadership, from, then);
    }
  }

  // ---- log, connections, time ----

  private void onAppended(long end) {
    Check.that(leads(), "records were appended by a replica that is not the leader");
    context.appended(end);
    if (role instanceof Role.Leading(Leadership leadership)) {
      leading.replicateToAll(leadership);
    }
  }

  private void onFlushed(long generation, long end) {
    if (context.onFlushed(generation, end)) {
      onDurable();
    }
  }

  private void onAcknowledgedEarly(long generation, long end) {
    if (context.onAcknowledgedEarly(generation, end)) {
      onDurable();
    }
  }

  private void onDurable() {
    switch (role) {
      case Role.Leading(Leadership leadership) -> leading.onDurable(leadership);
      case Role.Copying copying -> following.onFlushed(copying);
      case Role.Unattached _, Role.Following _, Role.AwaitingReset _ -> {}
    }
  }

  private void onStartMoved(long start) {
    long kept = Math.min(start, context.history().end());
    context.startAt(kept);
    context.commitTo(kept);
  }

  private void onPeerConnected(NodeId peer) {
    asLeaderOf(context.epoch(), peer, (_, f) -> leading.resendBegin(f));
    following.onConnected(role, peer);
  }

  private void onTick(long nowMs) {
    context.advanceTime(nowMs);
    switch (role) {
      case Role.Leading(Leadership leadership) -> leading.onTick(leadership);
      case Role.Following(NodeId leader) -> following.retryFollow(leader);
      case Role.AwaitingReset(NodeId leader, long _) -> following.retryFollow(leader);
      case Role.Unattached _, Role.Copying _ -> {}
    }
  }
}
