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
 *   Idle ── leader missed ─▶ PreVote ── a majority would vote ─▶ Vote ── a majority has voted ─▶ (replica leads)
 *    ▲                          │                                │
 *    └── a leader is heard, or another candidate gets the vote ──┴── no majority in time ─▶ PreVote
 * </pre>
 *
 * <p>The rules, and why:
 *
 * <ul>
 *   <li>A vote is a fence: a node that votes in epoch e refuses all older epochs from then on. So a
 *       majority of votes meets every commit quorum, and a candidate whose (joined epoch, end) is
 *       not below that of any of its voters holds everything that was committed.
 *   <li>A node sends a vote only when the vote is durable. The same holds for a candidate's own
 *       vote: before that it does not count, and the other voters are not asked. A candidate that
 *       asked sooner could lose epoch and log in a power cut, stand in the same epoch again, and
 *       win it with votes that were given for its former, longer log.
 *   <li>No node votes for another one while it hears from a leader, neither in a pre-vote nor in a
 *       vote, so that late or repeated requests and returning nodes do not disturb the leader. A
 *       node whose epoch is ahead of the leader's tells the leader, as it would be excluded for
 *       good otherwise; the leader then has itself elected in a later epoch.
 *   <li>A leader that is about to stop, or is no longer a voter, transfers the leadership to a
 *       voter ({@link LeadershipTransfer}). The others need not miss the leader first; all other
 *       rules of an election hold.
 *   <li>A leader steps down by starting a new epoch, since an epoch is led at most once.
 *   <li>If leaders are given up for their silence again and again, all voters wait longer ({@link
 *       AdaptiveTimeout}): on an overloaded machine, elections only add to the load.
 *   <li>A voter that has just started makes no promise before it is connected to the other voters
 *       ({@link InitialConnections}): they may know that its data folder is too old.
 *   <li>A node that its own log does not name as a voter stands, too, if a candidate with an older
 *       log needs its vote: nobody else could end that election.
 *   <li>A voter whose disk has lost something neither votes nor stands until it has joined an epoch
 *       again. If it has lost its votes, too, it first asks the others which epochs there are
 *       ({@link LostVoteRecovery}).
 *   <li>After an unclean stop a voter may lack acknowledged records without knowing it. A candidate
 *       whose bare majority depends on such a voter waits a bounded time for another one ({@link
 *       MissingVoterWait}), unless a voter has seen the others fail ({@link ClusterContact}).
 *   <li>Voters change one at a time. The record of the change holds as soon as it is appended, so a
 *       majority of either set meets each majority of the other. A node votes even if its own log
 *       does not list it as a voter: the candidate's log decides which votes count.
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
  private long saidLifeMs = QuorumLiveness.LONG_AGO;

  /** The last message of a leader that came before this voter may follow one. */
  private Optional<ReplicaEvent.Received> postponed = Optional.empty();

  private int toldEpoch = Integer.MIN_VALUE;
  private Optional<NodeId> toldLeader = Optional.empty();

  /**
   * @param voters the voters according to the snapshot and the recovered log; owned by this core
   *     from now on
   * @param voterRecords finds changes of the voters in what is copied from a leader
   * @param flushedEnd the end (exclusive) of what is known to be durable, as in {@link Replica}
   * @param uncleanRestart whether the previous process of this node did not stop cleanly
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
            QuorumContext.ANY_LIFE,
            new ReplicaState(restored.epoch(), restored.joinedEpoch()),
            restored.hasLostPromises() ? -1 : Replica.UNNAMED,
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

  /** Advances by one event. The effects must be run in order, all before the next step. */
  public List<QuorumEffect> step(QuorumEvent event) {
    switch (event) {
      case QuorumEvent.Received(NodeId from, QuorumMessage message) ->
          quorumElection.onReceived(from, message);
      case QuorumEvent.ForReplica(ReplicaEvent inner) -> onReplicaEvent(inner);
      case QuorumEvent.Persisted(QuorumState state) -> quorumElection.onPersisted(state);
      case QuorumEvent.PeerGone(NodeId peer) -> quorumElection.onPeerGone(peer);
      case QuorumEvent.BrokersChanged(Set<NodeId> now) -> onBrokersChanged(now);
      case QuorumEvent.VotersAppended(VoterSets.Change change) -> onVotersAppended(change);
      case QuorumEvent.VotersKnown(List<NodeId> known, long end) -> voters.known(known, end);
      case QuorumEvent.PromisesLost() -> onPromisesLost();
      case QuorumEvent.Stopping() -> transfer.begin();
      case QuorumEvent.Tick(long now) -> onTick(now);
    }
    transfer.proceed();
    notifyLeader();
    return context.takeEffects();
  }

  /** For reading only: events for the replica go through {@link #step}. */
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
   * Whether this node does not lead and has not heard from any leader for two election timeouts:
   * either there is none, or this node is not a member of the quorum.
   */
  public boolean hasLostContactWithLeader() {
    return !replica.leads()
        && context.liveness.leaderSilentFor(
            context.nowMs(), 2 * context.settings.electionTimeoutMs());
  }

  /**
   * Whether this node is transferring its leadership to another voter; at most for one election
   * timeout.
   */
  public boolean isTransferringLeadership() {
    return transfer.isUnderWay();
  }

  /** The voters according to this node's log, committed or not; sorted. */
  public List<NodeId> voters() {
    return voters.newest();
  }

  /** The other brokers, which copy the metadata log without a vote. */
  public Set<NodeId> learners() {
    return Set.copyOf(context.appointment().learners());
  }

  /** The factor by which the election timeout is longer than usual now. */
  public int patience() {
    return context.liveness.patience(context.nowMs());
  }

  /** Since when the cluster cannot have gone on without this process; empty if it can have. */
  public OptionalLong inContactSinceMs() {
    return context.contact.sinceMs();
  }

  /** The voters that this node's current or won election has waited for, if it had to wait. */
  public Optional<AwaitedVoters> awaitedVoters() {
    return missingVoterWait.awaited();
  }

  // ---- who votes ----

  /**
   * Whether this leader may append a record that makes {@code next} the voters. That may be the
   * present set again, or differ from it by one node. This epoch must be open and the last change
   * committed. A new voter must be in sync, and so must be a majority of a new set.
   */
  public boolean canChangeVotersTo(List<NodeId> next) {
    return isSettled()
        && voters.isOneStepTo(next)
        && next.stream().allMatch(node -> voters().contains(node) || replica.hasInSync(node))
        && (voters().equals(next)
            || next.stream().filter(replica::hasInSync).count() > next.size() / 2);
  }

  /** Whether this node leads, its epoch is open, and the last change of voters is committed. */
  public boolean isSettled() {
    return replica.isOpen() && voters.isSettled();
  }

  private void onVotersAppended(VoterSets.Change change) {
    Check.that(
        canChangeVotersTo(change.voters()), "%s may not vote now, %s do", change.voters(), voters);
    voters.appended(change);
    context.liveness.votesFromNow(voters(), context.nowMs());
    context.inReplica(new ReplicaEvent.VotersChanged(context.appointment()));
  }

  private void onBrokersChanged(Set<NodeId> now) {
    context.brokers(now);
    if (replica.leads()) {
      context.inReplica(new ReplicaEvent.Appointed(context.appointment()));
    }
  }

  private void onPromisesLost() {
    context.promisesLost();
    context.inReplica(new ReplicaEvent.RecordsLost());
  }

  // ---- the replica inside ----

  private void onReplicaEvent(ReplicaEvent event) {
    switch (event) {
      case ReplicaEvent.Received received -> onReplicaMessage(received);
      case ReplicaEvent.PeerConnected(NodeId peer) -> {
        context.initialConnections.onPeer(peer);
        context.liveness.back(peer);
        context.contact.onConnected(peer);
        context.inReplica(event);
      }
      case ReplicaEvent.Appended _,
          ReplicaEvent.Flushed _,
          ReplicaEvent.Sent _,
          ReplicaEvent.StartMoved _ ->
          context.inReplica(event);
      case ReplicaEvent.Fenced _,
          ReplicaEvent.Registered _,
          ReplicaEvent.Named _,
          ReplicaEvent.RecordsLost _,
          ReplicaEvent.Appointed _,
          ReplicaEvent.VotersChanged _,
          ReplicaEvent.Persisted _,
          ReplicaEvent.Tick _ ->
          Check.that(false, "an event that the quorum itself makes");
    }
  }

  private void onReplicaMessage(ReplicaEvent.Received event) {
    NodeId from = event.from();
    ReplicaMessage message = event.message();
    context.liveness.back(from);
    if (isLeaders(message) && context.awaitsPeers()) {
      postponed = Optional.of(event);
      return;
    }
    if (message.epoch() < epoch()) {
      if (isLeaders(message) && leader().isEmpty()) {
        // That leader does not know that there is a newer epoch.
        context.sendVote(from, epoch(), false, false);
      }
      return;
    }
    context.inReplica(event);
    if (message.epoch() != epoch()) {
      return;
    }
    if (replica.leads()) {
      context.liveness.onResponse(from, context.nowMs());
      if (voters().contains(from)
          && context.liveness.hasMajorityContact(voters(), context.nowMs())) {
        context.contact.onContact(context.nowMs());
      }
      context.emit(new QuorumEffect.PeerHeard(from));
    } else if (leader().equals(Optional.of(from))) {
      onLeaderHeard();
      if (message instanceof ReplicaMessage.CommitAdvanced) {
        replica.acknowledgement().ifPresent(ack -> context.sendOfReplica(from, ack));
      }
    }
  }

  /** The leader repeats whatever was dropped before that message. */
  private void followIfPostponed() {
    if (postponed.isPresent() && !context.awaitsPeers()) {
      ReplicaEvent.Received last = postponed.get();
      postponed = Optional.empty();
      onReplicaMessage(last);
    }
  }

  private static boolean isLeaders(ReplicaMessage message) {
    return switch (message) {
      case ReplicaMessage.Begin _,
          ReplicaMessage.Acknowledged _,
          ReplicaMessage.Append _,
          ReplicaMessage.CommitAdvanced _,
          ReplicaMessage.ResetLog _ ->
          true;
      case ReplicaMessage.Follow _, ReplicaMessage.Began _, ReplicaMessage.Acked _ -> false;
    };
  }

  private void onLeaderHeard() {
    context.liveness.leader(context.nowMs());
    context.contact.onContact(context.nowMs());
    missingVoterWait.reset();
    context.attempt.over(epoch());
    context.waitForLeader();
  }

  // ---- time, peers ----

  private void onTick(long now) {
    context.advanceTime(now);
    followIfPostponed();
    context.inReplica(new ReplicaEvent.Tick(now));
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
        && context.attempt.isTime(context.nowMs())) {
      context.attempt.abandon();
    }
    // A leader that is no longer a voter goes on until that is committed and a voter can take over.
    boolean removed = voters.isSettled() && !isVoter();
    if (removed) {
      transfer.begin();
    }
    if ((removed && !transfer.isUnderWay())
        || !context.liveness.hasMajorityContact(voters(), context.nowMs())) {
      context.inReplica(new ReplicaEvent.Fenced(epoch() + 1));
      context.waitForLeader();
      return;
    }
    if (context.nowMs() - saidLifeMs >= context.settings.signOfLifeMs()) {
      saidLifeMs = context.nowMs();
      var life = new ReplicaMessage.CommitAdvanced(epoch(), replica.highWatermark());
      for (NodeId voter : voters()) {
        if (!voter.equals(self)) {
          context.sendOfReplica(voter, life);
        }
      }
      for (NodeId learner : context.appointment().learners()) {
        context.sendOfReplica(learner, life);
      }
    }
  }

  private void notifyLeader() {
    if (toldEpoch != epoch() || !toldLeader.equals(leader())) {
      toldEpoch = epoch();
      toldLeader = leader();
      context.emit(new QuorumEffect.LeaderIs(toldEpoch, toldLeader));
    }
  }
}
