package io.dure.quorum;

import io.dure.base.Check;
import io.dure.base.NodeId;
import io.dure.replication.Replica;
import io.dure.replication.ReplicaEvent;
import io.dure.replication.ReplicaState;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The election logic of one member of the metadata quorum, both as a voter and as a candidate. See
 * {@link Quorum} for the rules and their reasons.
 *
 * <p>After a closed connection, the voters start their elections 50 ms apart. If two pre-votes
 * cross, the candidate with the higher ID yields, provided that it would vote for the other. A
 * leader that has stepped down starts a pre-vote after the base timeout, even if the timeouts have
 * adapted, so that a returning majority soon has a leader. Each epoch without a leader doubles the
 * wait for votes, so slow disks cannot cause endless elections.
 */
final class QuorumElection {
  private final NodeId self;
  private final QuorumContext context;
  private final MissingVoterWait missingVoterWait;
  private boolean started;

  /**
   * The last epoch in which a candidate with an older log requested this node's vote. That log has
   * a voter set that includes this node, which this node's own log may lack. The candidate may need
   * this vote and cannot get it, so only this node can complete the election.
   */
  private int neededInEpoch = -1;

  QuorumElection(QuorumContext context, MissingVoterWait missingVoterWait) {
    this.missingVoterWait = missingVoterWait;
    this.context = context;
    this.self = context.self;
  }

  // ---- time, peers ----

  /** Called on each tick while this node is not the leader. */
  void onTick() {
    if (!started) {
      started = true;
      boolean alone = context.voters().equals(List.of(self));
      long timeoutMs = alone ? 0 : context.settings.firstElectionMs() + takeoverDelayMs();
      context.attempt.setDeadline(context.nowMs() + timeoutMs);
    }
    if (!context.lostVotes.isComplete()) {
      requestVoterEpochs();
    } else if (context.awaitsPeers()) {
      context.attempt.postponeDeadlineTo(context.nowMs() + takeoverDelayMs());
    } else if (mayBeCandidate()) {
      onVoterTick();
    }
  }

  private boolean mayBeCandidate() {
    return (context.voters.mayBeVoter(self) || neededInEpoch == context.epoch())
        && !context.isIncomplete()
        && !context.awaitsPeers();
  }

  private void requestVoterEpochs() {
    if (context.attempt.isResendDue(context.nowMs())) {
      context.attempt.onVotesRequested(context.nowMs());
      for (NodeId voter : context.voters()) {
        if (!voter.equals(self)) {
          context.send(voter, new QuorumMessage.EpochRequest());
        }
      }
    }
  }

  private void onVoterTick() {
    becomeCandidateIfPreVoteWon();
    if (context.attempt.awaitsOwnVote()) {
      return;
    }
    if (context.attempt.isExpired(context.nowMs())) {
      startPreVote();
    } else if (context.attempt.isResendDue(context.nowMs())) {
      requestVotes();
    }
  }

  /** Called when the peer's process has exited. */
  void onPeerGone(NodeId peer) {
    context.initialConnections.onPeer(peer);
    context.contact.onProcessExited(peer, context.voters(), context.nowMs());
    onPeerUnavailable(peer);
  }

  /**
   * Called when the peer is known not to respond. If it was the leader, the first voter in order
   * becomes a candidate immediately, and each subsequent voter slightly later, to avoid split
   * votes.
   */
  void onPeerUnavailable(NodeId peer) {
    context.liveness.onGone(peer);
    if (mayBeCandidate()
        && context.leader().equals(Optional.of(peer))
        && context.attempt.isIdle()) {
      context.attempt.advanceDeadlineTo(context.nowMs() + takeoverDelayMs());
      if (context.attempt.isExpired(context.nowMs())) {
        startPreVote();
      }
    }
  }

  private long takeoverDelayMs() {
    int before = 0;
    for (NodeId voter : context.voters()) {
      if (voter.compareTo(self) < 0 && !context.liveness.isGone(voter)) {
        before++;
      }
    }
    return before * context.settings.takeoverStepMs();
  }

  /** Called when a state, with or without a vote, is durable. */
  void onPersisted(QuorumState written) {
    if (written.epoch() == context.epoch()) {
      written.votedFor().ifPresent(context.vote::markDurable);
    }
    context.stepReplica(
        new ReplicaEvent.Persisted(new ReplicaState(written.epoch(), written.joinedEpoch())));
    if (context.vote.durable().equals(Optional.of(self))) {
      if (context.attempt.awaitsOwnVote()) {
        context.attempt.onOwnVoteDurable(context.epoch(), context.nowMs());
        requestVotes();
        onGranted(self);
      }
    } else {
      sendVoteResponse();
    }
  }

  // ---- voting ----

  void onReceived(NodeId from, QuorumMessage message) {
    if (from.equals(self)) {
      return;
    }
    switch (message) {
      case QuorumMessage.VoteRequest request -> {
        if (!context.replica.leads()) { // the leader itself knows whether it requested a transfer
          context.liveness.onTransferRequested(request.transferEpoch());
        }
        if (request.preVote()) {
          onPreVoteRequest(from, request);
        } else {
          onVoteRequest(from, request);
        }
      }
      case QuorumMessage.VoteResponse response -> onVoteResponse(from, response);
      case QuorumMessage.TimeoutNow(int epoch) -> onTimeoutNow(from, epoch);
      case QuorumMessage.EpochRequest _ -> {
        if (context.lostVotes.isComplete()) {
          context.sendVote(from, context.epoch(), true, false);
        }
      }
    }
  }

  /**
   * Responds to a pre-vote request. Persists nothing, but backs off for a candidate that would get
   * the vote.
   */
  private void onPreVoteRequest(NodeId from, QuorumMessage.VoteRequest request) {
    if (!context.lostVotes.isComplete()) {
      return; // this voter has not yet recovered the newest epoch itself
    }
    if (request.epoch() > context.epoch() && !isUpToDate(request)) {
      neededInEpoch = context.epoch();
    }
    boolean granted =
        request.epoch() > context.epoch() && mayVote() && mayVoteFor(from) && isUpToDate(request);
    if (granted) {
      context.attempt.backOff(from, context.epoch(), context.nowMs());
    }
    context.sendVote(from, granted ? request.epoch() : context.epoch(), true, granted);
  }

  private void onVoteRequest(NodeId from, QuorumMessage.VoteRequest request) {
    context.observeEpoch(request.epoch());
    Optional<NodeId> voted =
        request.epoch() == context.epoch() ? context.vote.candidate() : Optional.empty();
    if (voted.equals(Optional.of(from))) {
      context.vote.onRequested();
      sendVoteResponse();
    } else if (voted.isPresent()
        || request.epoch() < context.epoch()
        || !mayVote()
        || !mayVoteFor(from)
        || !isUpToDate(request)) {
      context.sendVote(from, context.epoch(), false, false);
    } else {
      vote(request.epoch(), from);
      context.vote.onRequested();
      context.waitForLeader();
    }
  }

  private void sendVoteResponse() {
    context
        .vote
        .pollResponse()
        .ifPresent(candidate -> context.sendVote(candidate, context.epoch(), false, true));
  }

  /** Persists the vote. The response is sent to the candidate when the vote is durable. */
  private void vote(int epoch, NodeId candidate) {
    if (epoch > context.epoch()) {
      context.stepReplica(new ReplicaEvent.Fenced(epoch), Optional.of(candidate));
    } else {
      Check.that(context.vote.candidate().isEmpty(), "cannot vote twice in epoch %d", epoch, 0);
      context.vote.voteFor(candidate);
      context.persist(context.replica.state());
    }
  }

  /**
   * Returns whether this node may vote. A node that never joined an epoch and is not a voter must
   * not vote, because it has no log to compare with the candidate's. It may be a removed node that
   * returned with an empty disk under its old ID.
   */
  private boolean mayVote() {
    return !context.isIncomplete()
        && !context.awaitsPeers()
        && (context.replica.durable().joinedEpoch() >= 0 || context.isVoter());
  }

  /**
   * Returns whether this node may vote for the candidate: the leader is missing, or the candidate
   * is that leader, or the leader has requested a transfer.
   */
  private boolean mayVoteFor(NodeId candidate) {
    return context.liveness.isTransferRequested(context.epoch())
        || (!context.replica.leads()
            && (context.leader().equals(Optional.of(candidate))
                || context.liveness.leaderMissing(context.leader(), context.nowMs())));
  }

  /**
   * Returns whether the candidate's log is at least as up to date as this voter's, so that it
   * contains everything that this voter has acknowledged.
   */
  private boolean isUpToDate(QuorumMessage.VoteRequest request) {
    int joined = context.replica.electionEpoch();
    return request.joinedEpoch() > joined
        || (request.joinedEpoch() == joined && request.end() >= context.replica.history().end());
  }

  private void onVoteResponse(NodeId from, QuorumMessage.VoteResponse response) {
    if (context.lostVotes.recordResponse(from, response.epoch(), self, context.voters())) {
      context.observeEpoch(context.lostVotes.newestEpoch());
      context.stepReplica(new ReplicaEvent.Fenced(context.lostVotes.newestEpoch()));
      context.stepReplica(new ReplicaEvent.EpochPublished(Replica.NO_PUBLISHED_EPOCH));
      return;
    }
    if (!response.granted()) {
      context.observeEpoch(response.epoch());
      missingVoterWait.onResponse(from, false, response.assurance());
      if (context.replica.leads()
          && context.isVoter()
          && response.epoch() > context.epoch()
          && !context.liveness.isTransferRequested(context.epoch())
          && context.attempt.isIdle()) {
        startPreVote();
      }
      return;
    }
    boolean counts =
        switch (context.attempt.state()) {
          case CandidateState.Idle() -> false;
          case CandidateState.PreVote(int epoch, Set<NodeId> _) ->
              response.preVote() && response.epoch() == epoch;
          case CandidateState.Vote(boolean requested, Set<NodeId> _) ->
              !response.preVote() && response.epoch() == context.epoch() && requested;
        };
    if (counts) {
      missingVoterWait.onResponse(from, true, response.assurance());
      onGranted(from);
    }
  }

  // ---- candidacy ----

  /**
   * Handles the leader's request to start an election. No pre-vote is needed, because the leader
   * itself wants the election. The request is valid only for its epoch, so that delayed and
   * duplicate requests have no later effect.
   */
  private void onTimeoutNow(NodeId leader, int epoch) {
    if (epoch == context.epoch()
        && context.leader().equals(Optional.of(leader))
        && context.isVoter()
        && !context.isIncomplete()
        && !context.awaitsPeers()) {
      context.liveness.onTransferRequested(epoch);
      becomeCandidate(context.seenEpoch() + 1);
    }
  }

  void startPreVote() {
    missingVoterWait.onPreVoteStarted();
    context.attempt.startPreVote(context.seenEpoch() + 1, context.epoch(), context.nowMs());
    requestVotes();
    onGranted(self);
  }

  private void onGranted(NodeId from) {
    if (!context.attempt.recordVote(from, context.voters())) {
      return;
    }
    switch (context.attempt.state()) {
      case CandidateState.PreVote _ -> becomeCandidateIfPreVoteWon();
      case CandidateState.Vote _ -> becomeLeader();
      case CandidateState.Idle() -> {}
    }
  }

  private void becomeCandidateIfPreVoteWon() {
    if (context.attempt.state() instanceof CandidateState.PreVote(int epoch, Set<NodeId> _)
        && context.attempt.recordVote(self, context.voters())
        && !missingVoterWait.checkAndStartWait()) {
      becomeCandidate(epoch);
    }
  }

  private void becomeCandidate(int epoch) {
    vote(epoch, self);
    context.attempt.startVote();
  }

  private void becomeLeader() {
    context.attempt.onLeaderElected(context.epoch());
    context.liveness.onLeadershipStarted(context.voters(), context.nowMs());
    context.stepReplica(new ReplicaEvent.Appointed(context.appointment()));
  }

  private void requestVotes() {
    context.attempt.onVotesRequested(context.nowMs());
    switch (context.attempt.state()) {
      case CandidateState.PreVote(int epoch, Set<NodeId> granted) ->
          sendVoteRequests(epoch, true, granted);
      case CandidateState.Vote(boolean requested, Set<NodeId> granted) -> {
        if (requested) {
          sendVoteRequests(context.epoch(), false, granted);
        }
      }
      case CandidateState.Idle() -> {}
    }
  }

  private void sendVoteRequests(int epoch, boolean preVote, Set<NodeId> granted) {
    var request =
        new QuorumMessage.VoteRequest(
            epoch,
            preVote,
            context.replica.electionEpoch(),
            context.replica.history().end(),
            context.liveness.transferEpoch());
    for (NodeId voter : context.voters()) {
      if (!voter.equals(self) && !granted.contains(voter)) {
        context.send(voter, request);
      }
    }
  }
}
