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
 * State shared by the election and the leader role of one member of the metadata quorum: the
 * replica, the voters, its own vote, the last contact with each peer, the time, and the effects of
 * the current step. Mutable; owned by one {@link Quorum}.
 */
final class QuorumContext {
  /**
   * The metadata log does not use leader incarnations: votes are durable, so the epoch alone
   * decides which node may lead.
   */
  static final Incarnation ANY_INCARNATION = Incarnation.NONE;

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
  private boolean hasTicked;
  private long nowMs;
  private List<QuorumEffect> effects = new ArrayList<>();

  QuorumContext(
      NodeId self,
      QuorumSettings settings,
      VoterSets voters,
      VoterRecords voterRecords,
      Replica replica,
      Optional<NodeId> votedFor,
      boolean hasLostPromises,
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
    this.lostVotes = new LostVoteRecovery(hasLostPromises);
    this.seenEpoch = replica.epoch();
  }

  int epoch() {
    return replica.epoch();
  }

  Optional<NodeId> leader() {
    return replica.leader();
  }

  /** Returns the voters according to this node's log. */
  List<NodeId> voters() {
    return voters.newest();
  }

  boolean isVoter() {
    return voters().contains(self);
  }

  /**
   * Records that this node has lost its votes and must request the newest epoch from the other
   * voters.
   */
  void onPromisesLost() {
    lostVotes = new LostVoteRecovery(true);
    vote.newEpoch(Optional.empty());
    attempt.abandon();
  }

  /**
   * Returns whether this node's log may lack records that it has acknowledged. The node then
   * neither votes nor becomes a candidate until it has durably recorded that the log is complete
   * again: before that, it has no joined epoch to compare with a candidate's.
   */
  boolean isIncomplete() {
    return replica.state().isIncomplete() || replica.durable().isIncomplete();
  }

  /**
   * Returns whether this voter has just started and may still be notified that its data directory
   * is stale. It then neither votes nor becomes a candidate, and does not follow a leader.
   */
  boolean awaitsPeers() {
    return isVoter() && initialConnections.isWaiting(voters());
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

  /** Returns the members of the epoch that this node leads, or would lead. */
  Appointment appointment() {
    List<NodeId> learners =
        brokers.stream()
            .filter(node -> !voters().contains(node) && !node.equals(self))
            .sorted()
            .toList();
    return new Appointment(
        epoch(), self, ANY_INCARNATION, voters(), learners, voters().size() / 2 + 1);
  }

  void brokers(Set<NodeId> now) {
    brokers = now;
  }

  /** Returns the newest epoch known to this node, even if only from a vote request. */
  int seenEpoch() {
    return Math.max(seenEpoch, epoch());
  }

  void observeEpoch(int epoch) {
    seenEpoch = Math.max(seenEpoch, epoch);
  }

  // ---- the embedded replica ----

  /** Steps the replica. Any state that it needs persisted is written together with the vote. */
  void stepReplica(ReplicaEvent event) {
    stepReplica(event, Optional.empty());
  }

  /**
   * Steps the replica with an event that may start a new epoch; {@code grantedVote} is this node's
   * vote in that epoch.
   */
  void stepReplica(ReplicaEvent event, Optional<NodeId> grantedVote) {
    int before = replica.epoch();
    Optional<NodeId> leaderBefore = leader();
    List<ReplicaEffect> inner = replica.step(event);
    matched |= replica.hasJoined() && (replica.leads() || replica.role() instanceof Role.Copying);
    if (replica.epoch() > before) {
      liveness.onEpochEnded(leaderBefore, before, nowMs);
      vote.newEpoch(grantedVote);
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
      case ReplicaEffect.RespondToFence _ -> {
        return;
      }
      case ReplicaEffect.Truncate(long end) -> voters.truncateTo(end);
      case ReplicaEffect.Reset e -> voters.resetTo(e.start());
      case ReplicaEffect.Append(BatchSpan records) ->
          voterRecords.changesIn(records).forEach(voters::appended);
      case ReplicaEffect.Committed(long end) -> voters.committedTo(end);
      case ReplicaEffect.Send _,
          ReplicaEffect.SendRecords _,
          ReplicaEffect.BecameLeader _,
          ReplicaEffect.Opened _,
          ReplicaEffect.Resigned _,
          ReplicaEffect.InSync _ -> {}
    }
    effects.add(new QuorumEffect.OfReplica(effect));
  }

  void persist(ReplicaState state) {
    // If the epoch were on disk, the next startup would skip the recovery of the lost votes.
    int epoch = lostVotes.isComplete() ? state.epoch() : -1;
    effects.add(
        new QuorumEffect.Persist(new QuorumState(epoch, state.joinedEpoch(), vote.candidate())));
  }

  // ---- time, effects ----

  long nowMs() {
    return nowMs;
  }

  /**
   * Advances the time. If this process was paused, messages from its peers may still be unread. At
   * most half an election timeout of the pause counts as silence of the peers; if none of it
   * counted, a process that is always late would wait forever.
   */
  void advanceTime(long now) {
    long excludedMs = now - nowMs - settings.electionTimeoutMs() / 2;
    if (hasTicked && excludedMs > 0) {
      liveness.excludePause(excludedMs);
      attempt.excludePause(excludedMs);
    }
    if (hasTicked) {
      initialConnections.advanceTime(now - nowMs);
      contact.onTick(now, now - nowMs, 2 * liveness.electionTimeoutMs(now));
    }
    hasTicked = true;
    nowMs = now;
  }

  /** Restarts the election timer, because there is a leader or may soon be one. */
  void waitForLeader() {
    attempt.resetTimer(liveness.electionTimeoutMs(nowMs), epoch(), nowMs);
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

  void sendReplicaMessage(NodeId to, ReplicaMessage message) {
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
