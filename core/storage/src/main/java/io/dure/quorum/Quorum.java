package io.dure.quorum;

import io.dure.base.AdaptiveTimeout;
import io.dure.base.Check;
import io.dure.base.NodeId;
import io.dure.log.format.EpochHistory;
import io.dure.replication.Replica;
import io.dure.replication.ReplicaEvent;
import io.dure.replication.ReplicaMessage;
import io.dure.replication.ReplicaSettings;
import io.dure.replication.ReplicaState;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * One member of the metadata quorum, as a protocol core: a {@link Replica} of the metadata log and
 * the election of its leader. Owned by the event loop that owns the metadata log.
 *
 * <pre>
 *   Idle ── leader timeout ─▶ PreVote ── a majority would vote ─▶ Vote ── a majority has voted ─▶ (replica leads)
 *    ▲                          │                                 │
 *    └── leader contact, or another candidate gets the vote ──────┴── no majority in time ─▶ PreVote
 * </pre>
 *
 * <p>The rules and their reasons:
 *
 * <ul>
 *   <li>A vote is a fence: a node that votes in epoch e rejects all older epochs from then on. A
 *       majority of votes therefore intersects every commit quorum, and a candidate whose (joined
 *       epoch, log end offset) is not below that of any of its voters has all committed records.
 *   <li>A node sends a vote only when the vote is durable. The same applies to a candidate's own
 *       vote: until it is durable, it does not count and no vote requests are sent. A candidate
 *       that sent them earlier could lose its epoch and log in a power failure, become a candidate
 *       in the same epoch again, and win it with votes that were granted for its former, longer
 *       log.
 *   <li>A node that is in contact with a leader grants neither a pre-vote nor a vote to another
 *       node, so that delayed or duplicate requests and returning nodes do not disrupt the leader.
 *       A node whose epoch is ahead of the leader's notifies the leader, because it would otherwise
 *       be excluded permanently; the leader then seeks re-election in a later epoch.
 *   <li>A leader that is about to stop, or is no longer a voter, transfers the leadership to a
 *       voter ({@link LeadershipTransfer}). The other voters need not time out on the leader first;
 *       all other election rules apply.
 *   <li>A leader steps down by starting a new epoch, since an epoch is led at most once.
 *   <li>If leaders are repeatedly replaced because of timeouts, all voters extend their timeouts
 *       ({@link AdaptiveTimeout}): on an overloaded machine, elections only add to the load.
 *   <li>A voter that has just started makes no promises until it is connected to the other voters
 *       ({@link InitialConnections}), because they may know that its data directory is stale.
 *   <li>A node that is not a voter according to its own log also becomes a candidate if a candidate
 *       with an older log needs its vote, because no other node could complete that election.
 *   <li>A voter whose disk has lost data neither votes nor becomes a candidate until it has joined
 *       an epoch again. If it has also lost its votes, it first requests the newest epoch from the
 *       other voters ({@link LostVoteRecovery}).
 *   <li>After an unclean shutdown a voter may lack acknowledged records without knowing it. A
 *       candidate whose bare majority depends on such a voter waits a bounded time for another
 *       voter ({@link MissingVoterWait}), unless a voter has seen the others fail ({@link
 *       ClusterContact}).
 *   <li>Voters change one at a time. The record of the change takes effect as soon as it is
 *       appended, so every majority of one set intersects every majority of the other. A node votes
 *       even if its own log does not list it as a voter: the candidate's log decides which votes
 *       count.
 * </ul>
 */
public final class Quorum {
  private final NodeId self;
  private final QuorumContext context;
  private final QuorumElection quorumElection;
  private final MissingVoterWait missingVoterWait;
  private final LeadershipTransfer transfer;
  private final Replica replica;
  private final VoterSets voters;
  private long lastHeartbeatMs = QuorumLiveness.LONG_AGO;

  /** The last leader message that arrived before this voter was allowed to follow a leader. */
  private Optional<ReplicaEvent.Received> postponed = Optional.empty();

  private int notifiedEpoch = Integer.MIN_VALUE;
  private Optional<NodeId> notifiedLeader = Optional.empty();

  /**
   * @param voters the voters according to the snapshot and the recovered log; owned by this core
   *     from now on
   * @param voterRecords finds voter changes in the records replicated from a leader
   * @param flushedEnd the offset (exclusive) up to which the log is known to be durable, as in
   *     {@link Replica}
   * @param uncleanRestart whether the previous process of this node did not shut down cleanly
   */
  public Quorum(
      NodeId self,
      VoterSets voters,
      VoterRecords voterRecords,
      QuorumState restored,
      EpochHistory history,
      long flushedEnd,
      boolean uncleanRestart,
      QuorumSettings settings,
      ReplicaSettings replicaSettings) {
    this.self = self;
    this.voters = voters;
    this.replica =
        new Replica(
            self,
            QuorumContext.ANY_INCARNATION,
            new ReplicaState(restored.epoch(), restored.joinedEpoch()),
            restored.hasLostPromises() ? -1 : Replica.NO_PUBLISHED_EPOCH,
            history,
            flushedEnd,
            replicaSettings);
    boolean newer = replica.epoch() > restored.epoch();
    this.context =
        new QuorumContext(
            self,
            settings,
            voters,
            voterRecords,
            replica,
            newer ? Optional.empty() : restored.votedFor(),
            restored.hasLostPromises(),
            uncleanRestart);
    this.missingVoterWait = new MissingVoterWait(context);
    this.quorumElection = new QuorumElection(context, missingVoterWait);
    this.transfer = new LeadershipTransfer(context);
  }

  /** Processes one event. The effects must be run in order, all before the next step. */
  public List<QuorumEffect> step(QuorumEvent event) {
    switch (event) {
      case QuorumEvent.Received(NodeId from, QuorumMessage message) ->
          quorumElection.onReceived(from, message);
      case QuorumEvent.ForReplica(ReplicaEvent inner) -> onReplicaEvent(inner);
      case QuorumEvent.Persisted(QuorumState state) -> quorumElection.onPersisted(state);
      case QuorumEvent.PeerGone(NodeId peer) -> quorumElection.onPeerGone(peer);
      case QuorumEvent.PeerWithdrawn(NodeId peer) -> quorumElection.onPeerUnavailable(peer);
      case QuorumEvent.RoundTripMeasured(long ms) -> context.attempt.setRoundTripMs(ms);
      case QuorumEvent.BrokersChanged(Set<NodeId> now) -> onBrokersChanged(now);
      case QuorumEvent.VotersAppended(VoterSets.Change change) -> onVotersAppended(change);
      case QuorumEvent.VotersKnown(List<NodeId> known, long end) -> voters.onSnapshot(known, end);
      case QuorumEvent.PromisesLost() -> onPromisesLost();
      case QuorumEvent.Stopping() -> transfer.begin();
      case QuorumEvent.Tick(long now) -> onTick(now);
    }
    transfer.proceed();
    notifyLeader();
    return context.takeEffects();
  }

  /** Returns the replica for read-only access; events for it must go through {@link #step}. */
  public Replica replica() {
    return replica;
  }

  public int epoch() {
    return replica.epoch();
  }

  public Optional<NodeId> leader() {
    return replica.leader();
  }

  public boolean isVoter() {
    return context.isVoter();
  }

  /**
   * Returns whether this node is not the leader and has had no contact with any leader for two
   * election timeouts: either there is no leader, or this node is not a member of the quorum.
   */
  public boolean hasLostContactWithLeader() {
    return !replica.leads()
        && context.liveness.leaderSilentFor(
            context.nowMs(), 2 * context.settings.electionTimeoutMs());
  }

  /**
   * Returns whether this node is transferring its leadership to another voter, which takes at most
   * one election timeout.
   */
  public boolean isTransferringLeadership() {
    return transfer.isInProgress();
  }

  /** Returns the sorted voters according to this node's log, committed or not. */
  public List<NodeId> voters() {
    return voters.newest();
  }

  /** Returns the other brokers, which replicate the metadata log without a vote. */
  public Set<NodeId> learners() {
    return Set.copyOf(context.appointment().learners());
  }

  /** Returns the factor by which the election timeout is currently extended. */
  public int timeoutFactor() {
    return context.liveness.timeoutFactor(context.nowMs());
  }

  /**
   * Returns the time since which the cluster cannot have made progress without this process; empty
   * if it may have.
   */
  public OptionalLong inContactSinceMs() {
    return context.contact.sinceMs();
  }

  /**
   * Returns the voters that this node's current or won election has waited for, if it had to wait.
   */
  public Optional<AwaitedVoters> awaitedVoters() {
    return missingVoterWait.awaited();
  }

  // ---- voter changes ----

  /**
   * Returns whether this leader may append a record that makes {@code next} the voters. The set may
   * equal the current set or differ from it by one node. This epoch must be open and the last
   * change committed. A new voter must be in sync, and so must a majority of a new set.
   */
  public boolean canChangeVotersTo(List<NodeId> next) {
    return isSettled()
        && voters.differsByAtMostOne(next)
        && next.stream().allMatch(node -> voters().contains(node) || replica.hasInSync(node))
        && (voters().equals(next)
            || next.stream().filter(replica::hasInSync).count() > next.size() / 2);
  }

  /**
   * Returns whether this node is the leader, its epoch is open, and the last voter change is
   * committed.
   */
  public boolean isSettled() {
    return replica.isOpen() && voters.isSettled();
  }

  private void onVotersAppended(VoterSets.Change change) {
    Check.that(
        canChangeVotersTo(change.voters()),
        "cannot change the voters to %s; the current voters are %s",
        change.voters(),
        voters);
    voters.appended(change);
    context.liveness.onVotersChanged(voters(), context.nowMs());
    context.stepReplica(new ReplicaEvent.VotersChanged(context.appointment()));
  }

  private void onBrokersChanged(Set<NodeId> now) {
    context.brokers(now);
    if (replica.leads()) {
      context.stepReplica(new ReplicaEvent.Appointed(context.appointment()));
    }
  }

  private void onPromisesLost() {
    context.onPromisesLost();
    context.stepReplica(new ReplicaEvent.RecordsLost());
  }

  // ---- the embedded replica ----

  private void onReplicaEvent(ReplicaEvent event) {
    switch (event) {
      case ReplicaEvent.Received received -> onReplicaMessage(received);
      case ReplicaEvent.PeerConnected(NodeId peer) -> {
        context.initialConnections.onPeer(peer);
        context.liveness.onAlive(peer);
        context.contact.onConnected(peer);
        context.stepReplica(event);
      }
      case ReplicaEvent.Appended _,
          ReplicaEvent.Flushed _,
          ReplicaEvent.AcknowledgedEarly _,
          ReplicaEvent.Sent _,
          ReplicaEvent.StartMoved _ ->
          context.stepReplica(event);
      case ReplicaEvent.Fenced _,
          ReplicaEvent.Registered _,
          ReplicaEvent.EpochPublished _,
          ReplicaEvent.RecordsLost _,
          ReplicaEvent.Appointed _,
          ReplicaEvent.VotersChanged _,
          ReplicaEvent.Persisted _,
          ReplicaEvent.Tick _ ->
          Check.that(false, "unexpected replica event: only the quorum itself generates this type");
    }
  }

  private void onReplicaMessage(ReplicaEvent.Received event) {
    NodeId from = event.from();
    ReplicaMessage message = event.message();
    context.liveness.onAlive(from);
    if (isFromLeader(message) && context.awaitsPeers()) {
      postponed = Optional.of(event);
      return;
    }
    if (message.epoch() < epoch()) {
      if (isFromLeader(message) && leader().isEmpty()) {
        // That leader does not know that there is a newer epoch.
        context.sendVote(from, epoch(), false, false);
      }
      return;
    }
    context.stepReplica(event);
    if (message.epoch() != epoch()) {
      return;
    }
    if (replica.leads()) {
      context.liveness.onResponse(from, context.nowMs());
      if (voters().contains(from)
          && context.liveness.hasMajorityContact(voters(), context.nowMs())) {
        context.contact.onContact(context.nowMs());
      }
      context.emit(new QuorumEffect.PeerResponded(from));
    } else if (leader().equals(Optional.of(from))) {
      onLeaderContact();
      if (message instanceof ReplicaMessage.CommitAdvanced) {
        replica.acknowledgement().ifPresent(ack -> context.sendReplicaMessage(from, ack));
      }
    }
  }

  /**
   * Processes the postponed message, if allowed. The leader resends any earlier messages that were
   * dropped.
   */
  private void followIfPostponed() {
    if (postponed.isPresent() && !context.awaitsPeers()) {
      ReplicaEvent.Received last = postponed.get();
      postponed = Optional.empty();
      onReplicaMessage(last);
    }
  }

  private static boolean isFromLeader(ReplicaMessage message) {
    return switch (message) {
      case ReplicaMessage.Begin _,
          ReplicaMessage.LeaderRecordedEnd _,
          ReplicaMessage.Append _,
          ReplicaMessage.CommitAdvanced _,
          ReplicaMessage.ResetLog _ ->
          true;
      case ReplicaMessage.Follow _, ReplicaMessage.Began _, ReplicaMessage.FollowerAck _ -> false;
    };
  }

  private void onLeaderContact() {
    context.liveness.onLeaderContact(context.nowMs());
    context.contact.onContact(context.nowMs());
    missingVoterWait.reset();
    context.attempt.onLeaderElected(epoch());
    context.waitForLeader();
  }

  // ---- time, peers ----

  private void onTick(long now) {
    context.advanceTime(now);
    followIfPostponed();
    context.stepReplica(new ReplicaEvent.Tick(now));
    if (replica.leads()) {
      onLeaderTick();
    } else {
      quorumElection.onTick();
    }
  }

  private void onLeaderTick() {
    if (replica.isOpen()) {
      missingVoterWait.reset();
    }
    if (voters().equals(List.of(self))) {
      context.contact.onContact(context.nowMs());
    }
    if (context.attempt.state() instanceof CandidateState.PreVote
        && context.attempt.isExpired(context.nowMs())) {
      context.attempt.abandon();
    }
    // A leader that is no longer a voter continues until its removal is committed and a voter can
    // take over.
    boolean removed = voters.isSettled() && !isVoter();
    if (removed) {
      transfer.begin();
    }
    if ((removed && !transfer.isInProgress())
        || !context.liveness.hasMajorityContact(voters(), context.nowMs())) {
      context.stepReplica(new ReplicaEvent.Fenced(epoch() + 1));
      // Not the adaptive timeout, which would keep the quorum idle after the majority has returned.
      context.attempt.resetTimer(context.settings.electionTimeoutMs(), epoch(), context.nowMs());
      return;
    }
    if (context.nowMs() - lastHeartbeatMs >= context.settings.heartbeatIntervalMs()) {
      lastHeartbeatMs = context.nowMs();
      var heartbeat = new ReplicaMessage.CommitAdvanced(epoch(), replica.highWatermark());
      for (NodeId voter : voters()) {
        if (!voter.equals(self)) {
          context.sendReplicaMessage(voter, heartbeat);
        }
      }
      for (NodeId learner : context.appointment().learners()) {
        context.sendReplicaMessage(learner, heartbeat);
      }
    }
  }

  private void notifyLeader() {
    if (notifiedEpoch != epoch() || !notifiedLeader.equals(leader())) {
      notifiedEpoch = epoch();
      notifiedLeader = leader();
      context.emit(new QuorumEffect.LeaderChanged(notifiedEpoch, notifiedLeader));
    }
  }
}
