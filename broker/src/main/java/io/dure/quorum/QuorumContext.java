package io.dure.quorum;

import io.dure.base.Assurance;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.log.format.BatchSpan;
import io.dure.replication.Appointment;
import io.dure.replication.Replica;
import io.dure.replication.ReplicaEffect;
import io.dure.replication.ReplicaEvent;
import io.dure.replication.ReplicaMessage;
import io.dure.replication.ReplicaState;
import io.dure.replication.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * State that the election and the leader role of one member of the metadata quorum share: the
 * replica, the voters, its own vote, when others were last heard, the time, and the effects of the
 * current step. Mutable; owned by one {@link Quorum}.
 */
final class QuorumContext {
  /**
   * The metadata log has no incarnations of leaders: votes are durable, so the epoch alone decides
   * who may lead.
   */
  static final Incarnation ANY_LIFE = Incarnation.NONE;

  final NodeId self;
  final QuorumSettings settings;
  final VoterSets voters;
  final Replica replica;
  final OwnVote vote;
  final ElectionAttempt attempt;
  final QuorumLiveness liveness;
  final InitialConnections initialConnections;
  final ClusterContact contact;
  LostVoteRecovery lostVotes;

  private final VoterRecords voterRecords;
  private Set<NodeId> brokers = Set.of();
  private final boolean uncleanRestart;

  /** Whether this process has joined an epoch with its leader, or as its leader. */
  private boolean matched;

  private int seenEpoch;
  private boolean ticks;
  private long nowMs;
  private List<QuorumEffect> effects = new ArrayList<>();

  QuorumContext(
      NodeId self,
      QuorumSettings settings,
      VoterSets voters,
      VoterRecords voterRecords,
      Replica replica,
      Optional<NodeId> votedFor,
      boolean promisesLost,
      boolean uncleanRestart) {
    this.self = self;
    this.settings = settings;
    this.voters = voters;
    this.voterRecords = voterRecords;
    this.replica = replica;
    this.vote = new OwnVote(votedFor);
    this.attempt = new ElectionAttempt(self, settings, replica.epoch());
    this.liveness = new QuorumLiveness(self, settings);
    this.initialConnections = new InitialConnections(self, settings.connectingMs());
    this.contact = new ClusterContact(self, settings);
    this.uncleanRestart = uncleanRestart;
    this.lostVotes = new LostVoteRecovery(promisesLost);
    this.seenEpoch = replica.epoch();
  }

  int epoch() {
    return replica.epoch();
  }

  Optional<NodeId> leader() {
    return replica.leader();
  }

  /** The voters according to this node's log. */
  List<NodeId> voters() {
    return voters.newest();
  }

  boolean isVoter() {
    return voters().contains(self);
  }

  /** This node has lost its votes, and must ask the other voters for the newest epoch. */
  void promisesLost() {
    lostVotes = new LostVoteRecovery(true);
    vote.newEpoch(Optional.empty());
    attempt.abandon();
  }

  /**
   * Whether this node's log may lack records that it has acknowledged. It then neither votes nor
   * stands, until it is durable that the log is complete again: before that, there is no joined
   * epoch to compare with a candidate's.
   */
  boolean isIncomplete() {
    return replica.state().isIncomplete() || replica.durable().isIncomplete();
  }

  /**
   * Whether this voter has just started, and may still be told that its data folder is too old. It
   * then neither votes nor stands, and follows no leader.
   */
  boolean awaitsPeers() {
    return isVoter() && initialConnections.areAwaited(voters());
  }

  Assurance assurance() {
    if (isIncomplete()) {
      return Assurance.INCOMPLETE;
    }
    if (!matched) {
      return uncleanRestart ? Assurance.UNVERIFIED : Assurance.INTACT;
    }
    return contact.sinceMs().isPresent() ? Assurance.CURRENT : Assurance.INTACT;
  }

  /** The members of the epoch that this node leads, or would lead. */
  Appointment appointment() {
    List<NodeId> copies =
        brokers.stream()
            .filter(node -> !voters().contains(node) && !node.equals(self))
            .sorted()
            .toList();
    return new Appointment(epoch(), self, ANY_LIFE, voters(), copies, voters().size() / 2 + 1);
  }

  void brokers(Set<NodeId> now) {
    brokers = now;
  }

  /** The newest epoch that this node knows of, even if only from a vote request. */
  int seenEpoch() {
    return Math.max(seenEpoch, epoch());
  }

  void saw(int epoch) {
    seenEpoch = Math.max(seenEpoch, epoch);
  }

  // ---- the replica inside ----

  /** Steps the replica. The state that it wants persisted is written together with the vote. */
  void inReplica(ReplicaEvent event) {
    inReplica(event, Optional.empty());
  }

  /**
   * Steps the replica with an event that may begin a new epoch; {@code given} is this node's vote
   * in it.
   */
  void inReplica(ReplicaEvent event, Optional<NodeId> given) {
    int before = replica.epoch();
    Optional<NodeId> leaderBefore = leader();
    List<ReplicaEffect> inner = replica.step(event);
    matched |= replica.hasJoined() && (replica.leads() || replica.role() instanceof Role.Copying);
    if (replica.epoch() > before) {
      liveness.succeeded(leaderBefore, before, nowMs);
      vote.newEpoch(given);
      attempt.abandon();
    }
    for (int i = 0; i < inner.size(); i++) {
      onReplicaEffect(inner.get(i));
    }
  }

  private void onReplicaEffect(ReplicaEffect effect) {
    switch (effect) {
      case ReplicaEffect.Persist(ReplicaState state) -> {
        persist(state);
        return;
      }
      case ReplicaEffect.AnswerFence _ -> {
        return;
      }
      case ReplicaEffect.Truncate(long end) -> voters.cutTo(end);
      case ReplicaEffect.Reset e -> voters.resetTo(e.start());
      case ReplicaEffect.Append(BatchSpan records) ->
          voterRecords.in(records).forEach(voters::appended);
      case ReplicaEffect.Committed(long end) -> voters.committedTo(end);
      case ReplicaEffect.Send _,
          ReplicaEffect.SendRecords _,
          ReplicaEffect.Leads _,
          ReplicaEffect.Opened _,
          ReplicaEffect.Resigned _,
          ReplicaEffect.InSync _ -> {}
    }
    effects.add(new QuorumEffect.OfReplica(effect));
  }

  void persist(ReplicaState state) {
    // If the epoch were on disk, the next start would not ask for the lost votes.
    int epoch = lostVotes.areOver() ? state.epoch() : -1;
    effects.add(
        new QuorumEffect.Persist(new QuorumState(epoch, state.joinedEpoch(), vote.candidate())));
  }

  // ---- time, effects ----

  long nowMs() {
    return nowMs;
  }

  /**
   * If this process was paused, messages of its peers may still be unread. At most half an election
   * timeout of the pause counts as silence of the peers; if none counted, a process that is always
   * late would wait forever.
   */
  void advanceTime(long now) {
    long forgivenMs = now - nowMs - settings.electionTimeoutMs() / 2;
    if (ticks && forgivenMs > 0) {
      liveness.excludePause(forgivenMs);
      attempt.excludePause(forgivenMs);
    }
    if (ticks) {
      initialConnections.advanceTime(now - nowMs);
      contact.onTick(now, now - nowMs, 2 * liveness.electionTimeoutMs(now));
    }
    ticks = true;
    nowMs = now;
  }

  /** Restarts the time until this node stands: there is a leader, or may be soon. */
  void waitForLeader() {
    attempt.waitFor(liveness.electionTimeoutMs(nowMs), epoch(), nowMs);
  }

  void emit(QuorumEffect effect) {
    effects.add(effect);
  }

  void send(NodeId to, QuorumMessage message) {
    effects.add(new QuorumEffect.Send(to, message));
  }

  void sendVote(NodeId to, int epoch, boolean preVote, boolean granted) {
    send(to, new QuorumMessage.VoteResponse(epoch, preVote, granted, assurance()));
  }

  void sendOfReplica(NodeId to, ReplicaMessage message) {
    effects.add(new QuorumEffect.OfReplica(new ReplicaEffect.Send(to, message)));
  }

  List<QuorumEffect> takeEffects() {
    if (effects.isEmpty()) {
      return List.of();
    }
    List<QuorumEffect> taken = effects;
    effects = new ArrayList<>(4);
    return taken;
  }
}
