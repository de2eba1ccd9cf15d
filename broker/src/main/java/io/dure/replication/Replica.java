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
 *   any ── Fenced(newer epoch) ─▶ Unattached      any ── newer epoch's leader ─▶ its role there
 * </pre>
 *
 * <p>The rules, with their reasons:
 *
 * <ul>
 *   <li>A Begin carries the leader's log as it was when the message was sent. A follower that
 *       already holds a record of the epoch has a prefix of its leader's log and cuts nothing, so a
 *       late duplicate of a Begin cannot remove acknowledged records. The same holds for a follower
 *       whose log is empty: everything before its start is committed.
 *   <li>Records that claim the leader's epoch, but not from the offset at which the leader began
 *       it, are damaged and no such prefix. The follower cuts them and is incomplete.
 *   <li>A replica whose disk has lost something is incomplete. Its answer to a fence does not
 *       count, until it has joined an epoch again. A Begin that reaches this process describes a
 *       log with everything that an earlier process of this node may have acknowledged in the
 *       epoch, so a follower that holds all of it is complete.
 *   <li>A follower cuts exactly what its leader never had. Cutting more would remove committed
 *       records from a replica that the next election may need.
 *   <li>An epoch is joined only when the cut is durable, not only the copy. Otherwise a power cut
 *       could bring the cut records back on a replica that has stored the epoch as joined, and it
 *       would seem to be ahead of the replicas that hold the committed records.
 *   <li>An epoch is joined only when the metadata known here names it. A node whose metadata lag
 *       may hold a replica that was removed and added again within the epoch: it would acknowledge
 *       records of the copy that it is about to delete.
 *   <li>Where a log shares no epoch with its leader's and starts before it, its records before the
 *       leader's start cannot be compared. The whole log is dropped ({@link Role.AwaitingReset}),
 *       but only when the leader sends a ResetLog: until then this replica may be the one that
 *       holds a committed record.
 *   <li>A follower whose log is discarded ({@link #discardLog}) loses committed records. It is
 *       durably incomplete before the log is dropped, and until it has joined the epoch again.
 *   <li>A dropped log counts as not durable until it is flushed, even though it is empty: after a
 *       power cut the old log may be there again.
 *   <li>A power cut may leave the records of an epoch and lose the epoch itself, as the two are
 *       flushed separately. The epoch is then taken from the log, and persisted before any answer.
 * </ul>
 *
 * <p>Offsets count records, and every "end" is exclusive.
 */
public final class Replica {
  /**
   * Named epoch of the metadata log's replicas: its epochs are won by votes, so no metadata names
   * them.
   */
  public static final int UNNAMED = Integer.MAX_VALUE;

  private static final Role UNATTACHED = new Role.Unattached();

  private final ReplicaContext context;
  private final FollowerSide following;
  private final LeaderSide leading;
  private Incarnation incarnation;
  private int unansweredFence = -1;

  /** The newest epoch that this process has adopted because of a fence. */
  private int fencedEpoch = -1;

  private Role role = UNATTACHED;

  /**
   * @param incarnation the incarnation of this process, or NONE until {@link
   *     ReplicaEvent.Registered}
   * @param namedEpoch the newest epoch that the metadata known here names; {@link #UNNAMED} for the
   *     metadata log
   * @param history the epochs of the log as recovered
   * @param flushedEnd the end (exclusive) of what is known to be durable, earlier cuts included.
   *     The log's end means that everything is durable, -1 that nothing is known. After a crash of
   *     the process without a power cut, cuts and records may still be in the page cache only, so
   *     the log's end may be given only after a flush. The host flushes without being asked.
   */
  public Replica(
      NodeId self,
      Incarnation incarnation,
      ReplicaState restored,
      int namedEpoch,
      EpochHistory history,
      long flushedEnd,
      ReplicaSettings settings) {
    this.incarnation = incarnation;
    this.context = new ReplicaContext(self, restored, namedEpoch, history, flushedEnd, settings);
    this.following = new FollowerSide(context);
    this.leading = new LeaderSide(context);
  }

  /**
   * To be called before the first step: the records before {@code end} were compacted, so they were
   * committed.
   */
  public void compactedBefore(long end) {
    following.compactedBefore(end);
  }

  /**
   * Sets the time of the next events. Without it their timeouts count from the last tick, which may
   * be long ago for a replica that is {@link #idle}.
   */
  public void advanceTime(long nowMs) {
    context.advanceTime(nowMs);
  }

  /**
   * Frees memory that an idle replica does not need; changes nothing else.
   *
   * @param ofLog the log's history
   */
  public void rest(EpochHistory ofLog) {
    context.share(ofLog);
    if (role instanceof Role.Leading(Leadership leadership)) {
      leadership.followers().forEach(FollowerProgress::rest);
    }
  }

  /** Advances by one event. The effects must be run in order, all before the next step. */
  public List<ReplicaEffect> step(ReplicaEvent event) {
    switch (event) {
      case ReplicaEvent.Fenced e -> onFenced(e.epoch());
      case ReplicaEvent.Registered e -> incarnation = e.incarnation();
      case ReplicaEvent.Named e -> onNamed(e.epoch());
      case ReplicaEvent.RecordsLost _ -> onRecordsLost();
      case ReplicaEvent.Appointed e -> onAppointed(e.appointment());
      case ReplicaEvent.VotersChanged e -> onVotersChanged(e.appointment());
      case ReplicaEvent.Received e -> onReceived(e.from(), e.message());
      case ReplicaEvent.Appended e -> onAppended(e.end());
      case ReplicaEvent.Flushed e -> onFlushed(e.generation(), e.end());
      case ReplicaEvent.Persisted e -> onPersisted(e.state());
      case ReplicaEvent.Sent e ->
          asLeaderOf(e.epoch(), e.to(), (_, f) -> leading.onSent(f, e.end()));
      case ReplicaEvent.StartMoved e -> onStartMoved(e.start());
      case ReplicaEvent.PeerConnected e -> onPeerConnected(e.peer());
      case ReplicaEvent.Tick e -> onTick(e.nowMs());
    }
    context.checkInvariants();
    return context.takeEffects();
  }

  /**
   * Has a follower that copies replace its whole log by the leader's, because the leader's records
   * cannot continue it: compaction has removed tombstones or markers that its records need. The
   * effects must be run as those of {@link #step}.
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

  /** The state as decided; {@link #durable} may still be older. */
  public ReplicaState state() {
    return context.state();
  }

  /** The state that is known to be on disk. */
  public ReplicaState durable() {
    return context.durable();
  }

  /** The epochs, start and end of the log, all appends included. */
  public EpochHistory history() {
    return context.history();
  }

  public long flushedEnd() {
    return context.flushedEnd();
  }

  /**
   * Everything before it is durable here and committed, so no later leader has it truncated. At
   * least 1 if anything is durable.
   */
  public long committedDurableEnd() {
    return Math.max(Math.min(1, flushedEnd()), Math.min(flushedEnd(), highWatermark()));
  }

  /**
   * The high watermark (exclusive) as far as this replica knows it. It falls only if the log is
   * replaced because an unclean election has lost committed records.
   */
  public long highWatermark() {
    return context.highWatermark();
  }

  /** Whether this replica has joined its epoch, durably. */
  public boolean hasJoined() {
    return context.hasJoined();
  }

  public boolean leads() {
    return role instanceof Role.Leading;
  }

  /** Whether this replica leads and its epoch is open: the log that it began with is committed. */
  public boolean isOpen() {
    return role instanceof Role.Leading(Leadership leadership) && leadership.opened();
  }

  /** Whether this replica leads and {@code node}, possibly itself, is in sync. */
  public boolean hasInSync(NodeId node) {
    return role instanceof Role.Leading(Leadership leadership)
        && leading.isInSync(leadership, node);
  }

  /**
   * Whether this replica leads and {@code node}, another one, has joined and durably holds the
   * whole log.
   */
  public boolean holdsAll(NodeId node) {
    return holds(node, context.history().end());
  }

  /**
   * Whether this replica leads and {@code node}, another one, has joined and durably holds
   * everything before {@code end}.
   */
  public boolean holds(NodeId node, long end) {
    return role instanceof Role.Leading(Leadership leadership)
        && leadership
            .follower(node)
            .filter(other -> other.joined() && other.durableEnd() >= end)
            .isPresent();
  }

  /** The leader of the epoch, if this replica knows it. */
  public Optional<NodeId> leader() {
    return leaderIn(role, context.self);
  }

  static Optional<NodeId> leaderIn(Role role, NodeId self) {
    return switch (role) {
      case Role.Unattached() -> Optional.empty();
      case Role.Following(NodeId leader) -> Optional.of(leader);
      case Role.AwaitingReset(NodeId leader, long _) -> Optional.of(leader);
      case Role.Copying(NodeId leader, long _) -> Optional.of(leader);
      case Role.Leading _ -> Optional.of(self);
    };
  }

  /**
   * Whether a tick would change nothing. The host may then skip ticks until another event comes.
   */
  public boolean idle() {
    return switch (role) {
      case Role.Unattached _, Role.Copying _ -> true;
      case Role.Following _, Role.AwaitingReset _ -> false;
      case Role.Leading(Leadership leadership) -> leading.quiet(leadership);
    };
  }

  /**
   * The acknowledgement that this replica can send to its leader now; empty unless it copies from
   * one.
   */
  public Optional<ReplicaMessage> acknowledgement() {
    return role instanceof Role.Copying ? Optional.of(following.acked()) : Optional.empty();
  }

  // ---- epochs ----

  /**
   * Adopts the fenced epoch and answers once that is durable, because the answer counts in the
   * choice of the next leader. A fence of an older epoch is answered with the newer epoch, so that
   * its sender learns of it.
   */
  private void onFenced(int epoch) {
    if (epoch > context.epoch()) {
      enter(epoch, UNATTACHED);
      fencedEpoch = epoch;
    }
    unansweredFence = context.epoch();
    answerFence();
  }

  private void answerFence() {
    ReplicaState durable = context.durable();
    if (unansweredFence == context.epoch() && durable.epoch() >= unansweredFence) {
      context.emit(
          new ReplicaEffect.AnswerFence(
              unansweredFence, durable.joinedEpoch(), context.history().end()));
      unansweredFence = -1;
    }
  }

  /** Adopts an epoch and takes {@code newRole} in it; a newer epoch is persisted. */
  private void enter(int epoch, Role newRole) {
    if (role instanceof Role.Leading) {
      context.emit(new ReplicaEffect.Resigned(context.epoch()));
    }
    context.adopt(epoch);
    role = newRole;
    following.entered();
  }

  private void onPersisted(ReplicaState written) {
    boolean justJoined = context.onPersisted(written);
    following.onPersisted(role);
    answerFence();
    if (justJoined) {
      switch (role) {
        case Role.Leading(Leadership leadership) -> leading.onDurable(leadership);
        case Role.Copying copying -> context.send(copying.leader(), following.acked());
        case Role.Unattached _, Role.Following _, Role.AwaitingReset _ -> {}
      }
    }
  }

  private void onRecordsLost() {
    if (leads()) {
      enter(context.epoch() + 1, UNATTACHED);
    }
    context.lostPromises();
    context.lostRecords();
  }

  private void onNamed(int epoch) {
    context.named(epoch);
    if (role instanceof Role.Copying copying) {
      following.onNamed(copying);
    }
  }

  /**
   * Takes the role of this replica in an appointed epoch. Only the process whose incarnation was
   * appointed may lead: after a restart it could assign other records to offsets that its followers
   * have already copied.
   */
  private void onAppointed(Appointment appointment) {
    int epoch = appointment.epoch();
    if (epoch < context.epoch()) {
      return;
    }
    context.named(epoch);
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
        following.onNamed(copying);
      }
      return;
    }
    boolean thisLife = appointment.leaderIncarnation().equals(incarnation);
    if (!newer && role instanceof Role.Leading(Leadership leadership)) {
      if (thisLife) {
        leading.takeMembers(leadership, appointment);
      }
    } else if (thisLife) {
      lead(appointment);
    } else if (newer) {
      enter(epoch, UNATTACHED);
    }
  }

  private void onVotersChanged(Appointment appointment) {
    if (role instanceof Role.Leading(Leadership leadership)
        && appointment.epoch() == context.epoch()) {
      leading.takeVoters(leadership, appointment);
    }
  }

  private void lead(Appointment appointment) {
    var leadership = new Leadership(context.self, appointment, context.history(), context.settings);
    enter(appointment.epoch(), new Role.Leading(leadership));
    following.leads();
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
        if (acceptsFrom(from, epoch)) {
          role = following.onBegin(role, from, m.startLog());
        }
      }
      case ReplicaMessage.Acknowledged m -> {
        if (acceptsFrom(from, epoch)) {
          following.onAcknowledged(m.end());
        }
      }
      case ReplicaMessage.Append m -> {
        if (acceptsFrom(from, epoch)) {
          onAppend(from, m);
        }
      }
      case ReplicaMessage.CommitAdvanced m -> {
        if (acceptsFrom(from, epoch)) {
          onAdvance(from, m);
        }
      }
      case ReplicaMessage.ResetLog m -> {
        if (acceptsFrom(from, epoch)) {
          onRestart(from, m);
        }
      }
      case ReplicaMessage.Follow _ -> asLeaderOf(epoch, from, (_, f) -> leading.beginAnew(f));
      case ReplicaMessage.Began m -> asLeaderOf(epoch, from, (_, f) -> leading.onBegan(f, m.end()));
      case ReplicaMessage.Acked m -> asLeaderOf(epoch, from, (l, f) -> leading.onAcked(l, f, m));
    }
  }

  /**
   * Whether {@code from} is another replica that leads {@code epoch}. A newer epoch is adopted, as
   * only its leader sends such messages; they may come before this node knows the appointment.
   */
  private boolean acceptsFrom(NodeId from, int epoch) {
    if (epoch > context.epoch() || role instanceof Role.Unattached) {
      enter(epoch, new Role.Following(from));
    }
    return !leads() && leader().equals(Optional.of(from));
  }

  private void onAppend(NodeId leader, ReplicaMessage.Append append) {
    switch (role) {
      case Role.Copying copying -> following.onAppend(copying, append);
      case Role.Following _ -> following.repeatFollow(leader);
      case Role.Unattached _, Role.AwaitingReset _, Role.Leading _ -> {}
    }
  }

  private void onAdvance(NodeId leader, ReplicaMessage.CommitAdvanced commitAdvanced) {
    switch (role) {
      case Role.Copying _ -> following.onAdvance(commitAdvanced.highWatermark());
      case Role.Following _ -> following.repeatFollow(leader);
      case Role.Unattached _, Role.AwaitingReset _, Role.Leading _ -> {}
    }
  }

  /**
   * Drops the log only if it ends before the leader's start, or if the last Begin could not be
   * compared with it. A late duplicate of the message changes nothing.
   */
  private void onRestart(NodeId leader, ReplicaMessage.ResetLog resetLog) {
    switch (role) {
      case Role.AwaitingReset(NodeId _, long startEnd) ->
          role = following.restartAt(leader, startEnd, resetLog);
      case Role.Copying(NodeId _, long startEnd) -> {
        if (context.history().end() < resetLog.start()) {
          role = following.restartAt(leader, startEnd, resetLog);
        }
      }
      case Role.Following _ -> following.repeatFollow(leader);
      case Role.Unattached _, Role.Leading _ -> {}
    }
  }

  private void asLeaderOf(int epoch, NodeId from, LeaderSide.LeaderStep then) {
    if (epoch == context.epoch() && role instanceof Role.Leading(Leadership leadership)) {
      leading.with(leadership, from, then);
    }
  }

  // ---- log, connections, time ----

  private void onAppended(long end) {
    Check.that(leads(), "records appended by a replica that does not lead");
    context.appended(end);
    if (role instanceof Role.Leading(Leadership leadership)) {
      leading.pumpAll(leadership);
    }
  }

  private void onFlushed(long generation, long end) {
    if (context.onFlushed(generation, end)) {
      switch (role) {
        case Role.Leading(Leadership leadership) -> leading.onDurable(leadership);
        case Role.Copying copying -> following.onFlushed(copying);
        case Role.Unattached _, Role.Following _, Role.AwaitingReset _ -> {}
      }
    }
  }

  private void onStartMoved(long start) {
    long kept = Math.min(start, context.history().end());
    context.startAt(kept);
    context.commitTo(kept);
  }

  private void onPeerConnected(NodeId peer) {
    asLeaderOf(context.epoch(), peer, (_, f) -> leading.beginAnew(f));
    following.onConnected(role, peer);
  }

  private void onTick(long nowMs) {
    context.advanceTime(nowMs);
    switch (role) {
      case Role.Leading(Leadership leadership) -> leading.onTick(leadership);
      case Role.Following(NodeId leader) -> following.repeatFollow(leader);
      case Role.AwaitingReset(NodeId leader, long _) -> following.repeatFollow(leader);
      case Role.Unattached _, Role.Copying _ -> {}
    }
  }
}
