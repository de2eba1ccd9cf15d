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
 * The election of one member of the metadata quorum: votes for others, and stands itself. {@link
 * Quorum} has the rules and the reasons.
 */
final class QuorumElection {
  private final NodeId self;
  private final QuorumContext context;
  private final MissingVoterWait missingVoterWait;
  private boolean started;

  /**
   * The last epoch in which a candidate with an older log asked for this node's vote. That log has
   * a set of voters with this node, which this node's own log may lack. The candidate may need this
   * vote and cannot get it, so that only this node can end the election.
   */
  private int neededInEpoch = -1;

  QuorumElection(QuorumContext context, MissingVoterWait missingVoterWait) {
    this.missingVoterWait = missingVoterWait;
    this.context = context;
    this.self = context.self;
  }

  // ---- time, peers ----

  /** Called with each tick while this node does not lead. */
  void onTick() {
    if (!started) {
      started = true;
      boolean alone = context.voters().equals(List.of(self));
      long patienceMs = alone ? 0 : context.settings.firstElectionMs() + takeoverDelayMs();
      context.attempt.standAt(context.nowMs() + patienceMs);
    }
    if (!context.lostVotes.areOver()) {
      requestVoterEpochs();
    } else if (context.awaitsPeers()) {
      context.attempt.standNoEarlierThan(context.nowMs() + takeoverDelayMs());
    } else if (mayStand()) {
      onVoterTick();
    }
  }

  private boolean mayStand() {
    return (context.voters.mayNeed(self) || neededInEpoch == context.epoch())
        && !context.isIncomplete()
        && !context.awaitsPeers();
  }

  private void requestVoterEpochs() {
    if (context.attempt.isTimeToAskAgain(context.nowMs())) {
      context.attempt.onVotesRequested(context.nowMs());
      for (NodeId voter : context.voters()) {
        if (!voter.equals(self)) {
          context.send(voter, new QuorumMessage.EpochRequest());
        }
      }
    }
  }

  private void onVoterTick() {
    runIfPreVoteIsWon();
    if (context.attempt.awaitsOwnVote()) {
      return;
    }
    if (context.attempt.isTime(context.nowMs())) {
      startPreVote();
    } else if (context.attempt.isTimeToAskAgain(context.nowMs())) {
      requestVotes();
    }
  }

  /**
   * Called when the peer's process has ended. If it was the leader, the first voter in line stands
   * at once, and each further one a little later, so that they do not split the votes.
   */
  void onPeerGone(NodeId peer) {
    context.liveness.onGone(peer);
    context.initialConnections.onPeer(peer);
    context.contact.onProcessEnded(peer, context.voters(), context.nowMs());
    if (mayStand() && context.leader().equals(Optional.of(peer)) && context.attempt.waits()) {
      context.attempt.standNoLaterThan(context.nowMs() + takeoverDelayMs());
      if (context.attempt.isTime(context.nowMs())) {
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

  /** A state, with or without a vote in it, is durable. */
  void onPersisted(QuorumState written) {
    if (written.epoch() == context.epoch()) {
      written.votedFor().ifPresent(context.vote::isDurable);
    }
    context.inReplica(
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
      case QuorumMessage.VoteRequest ask -> {
        if (!context.replica.leads()) { // a leader itself knows whether it wants a transfer
          context.liveness.ceded(ask.cededEpoch());
        }
        if (ask.preVote()) {
          onSounded(from, ask);
        } else {
          onAskedToVote(from, ask);
        }
      }
      case QuorumMessage.VoteResponse answer -> onVote(from, answer);
      case QuorumMessage.TimeoutNow(int epoch) -> onTakeOver(from, epoch);
      case QuorumMessage.EpochRequest _ -> {
        if (context.lostVotes.areOver()) {
          context.sendVote(from, context.epoch(), true, false);
        }
      }
    }
  }

  /**
   * Answers a pre-vote request. Persists nothing, but lets a candidate that would get the vote go
   * first.
   */
  private void onSounded(NodeId from, QuorumMessage.VoteRequest ask) {
    if (!context.lostVotes.areOver()) {
      return; // this voter itself still has to learn which epochs there are
    }
    if (ask.epoch() > context.epoch() && !isFarEnough(ask)) {
      neededInEpoch = context.epoch();
    }
    boolean would =
        ask.epoch() > context.epoch() && mayVote() && mayVoteFor(from) && isFarEnough(ask);
    if (would) {
      context.attempt.backOff(context.epoch(), context.nowMs());
    }
    context.sendVote(from, would ? ask.epoch() : context.epoch(), true, would);
  }

  private void onAskedToVote(NodeId from, QuorumMessage.VoteRequest ask) {
    context.saw(ask.epoch());
    Optional<NodeId> voted =
        ask.epoch() == context.epoch() ? context.vote.candidate() : Optional.empty();
    if (voted.equals(Optional.of(from))) {
      context.vote.onRequested();
      sendVoteResponse();
    } else if (voted.isPresent()
        || ask.epoch() < context.epoch()
        || !mayVote()
        || !mayVoteFor(from)
        || !isFarEnough(ask)) {
      context.sendVote(from, context.epoch(), false, false);
    } else {
      vote(ask.epoch(), from);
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

  /** Persists the vote. The candidate is answered when it is durable. */
  private void vote(int epoch, NodeId candidate) {
    if (epoch > context.epoch()) {
      context.inReplica(new ReplicaEvent.Fenced(epoch), Optional.of(candidate));
    } else {
      Check.that(context.vote.candidate().isEmpty(), "a second vote in epoch %d", epoch, 0);
      context.vote.voteFor(candidate);
      context.persist(context.replica.state());
    }
  }

  /**
   * A node that never joined an epoch and is not a voter must not vote: it has no log to compare
   * with the candidate's. It may be a removed node that came back with an empty disk under its old
   * id.
   */
  private boolean mayVote() {
    return !context.isIncomplete()
        && !context.awaitsPeers()
        && (context.replica.durable().joinedEpoch() >= 0 || context.isVoter());
  }

  /**
   * Whether this node may vote for the candidate: it misses the leader, or the candidate is that
   * leader, or the leader has asked for a transfer.
   */
  private boolean mayVoteFor(NodeId candidate) {
    return context.liveness.isTransferRequested(context.epoch())
        || (!context.replica.leads()
            && (context.leader().equals(Optional.of(candidate))
                || context.liveness.leaderMissing(context.leader(), context.nowMs())));
  }

  /**
   * Whether the candidate's log goes at least as far as this voter's, so that it holds everything
   * that this voter has acknowledged.
   */
  private boolean isFarEnough(QuorumMessage.VoteRequest ask) {
    int joined = context.replica.durable().joinedEpoch();
    return ask.joinedEpoch() > joined
        || (ask.joinedEpoch() == joined && ask.end() >= context.replica.history().end());
  }

  private void onVote(NodeId from, QuorumMessage.VoteResponse answer) {
    if (context.lostVotes.areOverWith(from, answer.epoch(), self, context.voters())) {
      context.saw(context.lostVotes.newestEpoch());
      context.inReplica(new ReplicaEvent.Fenced(context.lostVotes.newestEpoch()));
      context.inReplica(new ReplicaEvent.Named(Replica.UNNAMED));
      return;
    }
    if (!answer.granted()) {
      context.saw(answer.epoch());
      missingVoterWait.onResponse(from, false, answer.assurance());
      if (context.replica.leads()
          && context.isVoter()
          && answer.epoch() > context.epoch()
          && !context.liveness.isTransferRequested(context.epoch())
          && context.attempt.waits()) {
        startPreVote();
      }
      return;
    }
    boolean counts =
        switch (context.attempt.state()) {
          case CandidateState.Idle() -> false;
          case CandidateState.PreVote(int epoch, Set<NodeId> _) ->
              answer.preVote() && answer.epoch() == epoch;
          case CandidateState.Vote(boolean asked, Set<NodeId> _) ->
              !answer.preVote() && answer.epoch() == context.epoch() && asked;
        };
    if (counts) {
      missingVoterWait.onResponse(from, true, answer.assurance());
      onGranted(from);
    }
  }

  // ---- standing ----

  /**
   * The leader asks this node to stand. That needs no pre-vote, as the leader itself wants the
   * election. The request holds for its epoch only, so that late and repeated ones have no effect
   * later.
   */
  private void onTakeOver(NodeId leader, int epoch) {
    if (epoch == context.epoch()
        && context.leader().equals(Optional.of(leader))
        && context.isVoter()
        && !context.isIncomplete()
        && !context.awaitsPeers()) {
      context.liveness.ceded(epoch);
      run(context.seenEpoch() + 1);
    }
  }

  void startPreVote() {
    missingVoterWait.onPreVoteStarted();
    context.attempt.startPreVote(context.seenEpoch() + 1, context.epoch(), context.nowMs());
    requestVotes();
    onGranted(self);
  }

  private void onGranted(NodeId from) {
    if (!context.attempt.isEnoughWith(from, context.voters())) {
      return;
    }
    switch (context.attempt.state()) {
      case CandidateState.PreVote _ -> runIfPreVoteIsWon();
      case CandidateState.Vote _ -> win();
      case CandidateState.Idle() -> {}
    }
  }

  private void runIfPreVoteIsWon() {
    if (context.attempt.state() instanceof CandidateState.PreVote(int epoch, Set<NodeId> _)
        && context.attempt.isEnoughWith(self, context.voters())
        && !missingVoterWait.delaysCandidate()) {
      run(epoch);
    }
  }

  private void run(int epoch) {
    vote(epoch, self);
    context.attempt.startVote();
  }

  private void win() {
    context.attempt.over(context.epoch());
    context.liveness.onLeadershipStarted(context.voters(), context.nowMs());
    context.inReplica(new ReplicaEvent.Appointed(context.appointment()));
  }

  private void requestVotes() {
    context.attempt.onVotesRequested(context.nowMs());
    switch (context.attempt.state()) {
      case CandidateState.PreVote(int epoch, Set<NodeId> granted) ->
          sendVoteRequests(epoch, true, granted);
      case CandidateState.Vote(boolean asked, Set<NodeId> granted) -> {
        if (asked) {
          sendVoteRequests(context.epoch(), false, granted);
        }
      }
      case CandidateState.Idle() -> {}
    }
  }

  private void sendVoteRequests(int epoch, boolean preVote, Set<NodeId> granted) {
    var question =
        new QuorumMessage.VoteRequest(
            epoch,
            preVote,
            context.replica.durable().joinedEpoch(),
            context.replica.history().end(),
            context.liveness.cededEpoch());
    for (NodeId voter : context.voters()) {
      if (!voter.equals(self) && !granted.contains(voter)) {
        context.send(voter, question);
      }
    }
  }
}
