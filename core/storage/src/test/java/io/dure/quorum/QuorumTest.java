package io.dure.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Assurance;
import io.dure.base.NodeId;
import io.dure.log.format.EpochHistory;
import io.dure.replication.ReplicaEffect;
import io.dure.replication.ReplicaEvent;
import io.dure.replication.ReplicaMessage;
import io.dure.replication.ReplicaSettings;
import io.dure.replication.ReplicaState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests metadata leader elections from the perspective of a single voter. */
class QuorumTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);
  private static final List<NodeId> VOTERS = List.of(SELF, TWO, THREE);
  private static final EpochHistory LOG = EpochHistory.EMPTY.append(3, 10);

  private static Quorum voter(QuorumState state, EpochHistory log) {
    return voter(SELF, VOTERS, state, log);
  }

  private static Quorum voter(
      NodeId self, List<NodeId> voters, QuorumState state, EpochHistory log) {
    Quorum quorum = unconnected(self, voters, state, log);
    voters.forEach(voter -> connect(quorum, voter));
    return quorum;
  }

  private static List<QuorumEffect> connect(Quorum quorum, NodeId peer) {
    return quorum.step(new QuorumEvent.ForReplica(new ReplicaEvent.PeerConnected(peer)));
  }

  private static Quorum unconnected(
      NodeId self, List<NodeId> voters, QuorumState state, EpochHistory log) {
    return new Quorum(
        self,
        new VoterSets(voters, 0),
        _ -> List.of(),
        state,
        log,
        log.end(),
        false,
        QuorumSettings.DEFAULT,
        ReplicaSettings.DEFAULT);
  }

  private static QuorumState state(int epoch, int joined) {
    return new QuorumState(epoch, joined, Optional.empty());
  }

  private static QuorumState state(int epoch, int joined, NodeId votedFor) {
    return new QuorumState(epoch, joined, Optional.of(votedFor));
  }

  private static List<QuorumEffect> requestVote(
      Quorum quorum, NodeId from, int epoch, boolean pre, int joined, long end) {
    return quorum.step(new QuorumEvent.Received(from, voteRequest(epoch, pre, joined, end)));
  }

  private static QuorumMessage voteRequest(int epoch, boolean pre, int joined, long end) {
    return new QuorumMessage.VoteRequest(epoch, pre, joined, end, -1);
  }

  private static List<QuorumEffect> granted(Quorum quorum, NodeId from, int epoch, boolean pre) {
    return quorum.step(
        new QuorumEvent.Received(
            from, new QuorumMessage.VoteResponse(epoch, pre, true, Assurance.INTACT)));
  }

  private static List<QuorumEffect> tick(Quorum quorum, long nowMs) {
    return quorum.step(new QuorumEvent.Tick(nowMs));
  }

  /** Ticks up to {@code toMs} inclusive, without any pause of the process. */
  private static List<QuorumEffect> tickUntil(Quorum quorum, long fromMs, long toMs) {
    List<QuorumEffect> effects = new ArrayList<>();
    for (long now = fromMs; now <= toMs; now += 20) {
      effects.addAll(tick(quorum, now));
    }
    return effects;
  }

  private static List<QuorumEffect> fromLeader(
      Quorum quorum, NodeId leader, ReplicaMessage message) {
    return quorum.step(new QuorumEvent.ForReplica(new ReplicaEvent.Received(leader, message)));
  }

  private static QuorumEffect vote(NodeId to, int epoch, boolean pre, boolean granted) {
    return vote(to, epoch, pre, granted, Assurance.INTACT);
  }

  private static QuorumEffect vote(
      NodeId to, int epoch, boolean pre, boolean granted, Assurance assurance) {
    return new QuorumEffect.Send(
        to, new QuorumMessage.VoteResponse(epoch, pre, granted, assurance));
  }

  private static QuorumEffect leaderUnknown(int epoch) {
    return new QuorumEffect.LeaderChanged(epoch, Optional.empty());
  }

  private static QuorumEffect of(ReplicaEffect effect) {
    return new QuorumEffect.OfReplica(effect);
  }

  /** Returns a leader of epoch 4 that was elected with the vote of TWO at 60 ms. */
  private static Quorum leading() {
    Quorum quorum = voter(state(3, 3), LOG);
    tick(quorum, 0);
    tick(quorum, 60);
    granted(quorum, TWO, 4, true);
    quorum.step(new QuorumEvent.Persisted(state(4, 3, SELF)));
    granted(quorum, TWO, 4, false);
    return quorum;
  }

  @Test
  void singleVoterBecomesLeaderImmediately() {
    Quorum quorum = voter(SELF, List.of(SELF), QuorumState.INITIAL, EpochHistory.EMPTY);

    assertThat(tick(quorum, 5)).contains(new QuorumEffect.Persist(state(0, -1, SELF)));
    assertThat(quorum.step(new QuorumEvent.Persisted(state(0, -1, SELF))))
        .contains(
            of(new ReplicaEffect.BecameLeader(0)),
            new QuorumEffect.LeaderChanged(0, Optional.of(SELF)));
    assertThat(quorum.step(new QuorumEvent.Persisted(state(0, 0, SELF))))
        .contains(of(new ReplicaEffect.Opened(0)));
  }

  @Test
  void incompleteVoterVotesOnlyAfterCompletionIsDurable() {
    Quorum quorum = voter(state(3, ReplicaState.INCOMPLETE), LOG);
    assertThat(fromLeader(quorum, TWO, new ReplicaMessage.Begin(3, LOG)))
        .contains(new QuorumEffect.Persist(state(3, 3)));
    tickUntil(quorum, 0, 5_000);

    assertThat(requestVote(quorum, THREE, 9, false, 3, 10))
        .contains(vote(THREE, 3, false, false, Assurance.INCOMPLETE));
    quorum.step(new QuorumEvent.Persisted(state(3, 3)));
    assertThat(requestVote(quorum, THREE, 10, false, 3, 9)).contains(vote(THREE, 3, false, false));
    assertThat(requestVote(quorum, THREE, 11, false, 3, 10))
        .contains(new QuorumEffect.Persist(state(11, 3, THREE)));
  }

  /** The voter may have voted in epoch 4, which the leader of epoch 3 has not seen yet. */
  @Test
  void voterWithLostStateJoinsOnlyAfterLearningAllEpochs() {
    Quorum quorum = voter(QuorumState.UNKNOWN, EpochHistory.EMPTY);
    tick(quorum, 0);

    fromLeader(quorum, TWO, new ReplicaMessage.Begin(3, EpochHistory.EMPTY));
    quorum.step(
        new QuorumEvent.Received(
            TWO, new QuorumMessage.VoteResponse(3, true, false, Assurance.INTACT)));
    assertThat(quorum.replica().state().isIncomplete()).isTrue();

    quorum.step(
        new QuorumEvent.Received(
            THREE, new QuorumMessage.VoteResponse(4, true, false, Assurance.INTACT)));
    assertThat(quorum.replica().state()).isEqualTo(new ReplicaState(4, ReplicaState.INCOMPLETE));

    fromLeader(quorum, THREE, new ReplicaMessage.Begin(4, EpochHistory.EMPTY));
    assertThat(quorum.replica().state()).isEqualTo(new ReplicaState(4, 4));
  }

  /** The candidate's older log still lists this node, so it cannot win without this node's vote. */
  @Test
  void removedVoterStartsElectionIfCandidateWithOlderLogNeedsItsVote() {
    Quorum quorum = voter(SELF, List.of(TWO, THREE), state(3, 3), LOG);
    var preVote = new QuorumEffect.Send(THREE, voteRequest(4, true, 3, 10));
    assertThat(tickUntil(quorum, 0, 2_000)).doesNotContain(preVote);

    requestVote(quorum, TWO, 4, true, 3, 9);

    assertThat(tickUntil(quorum, 2_020, 4_000)).contains(preVote);
  }

  @Test
  void preVotePrecedesElection() {
    Quorum quorum = voter(state(3, 3), LOG);
    tick(quorum, 0);

    assertThat(tick(quorum, 60))
        .containsExactly(
            new QuorumEffect.Send(TWO, voteRequest(4, true, 3, 10)),
            new QuorumEffect.Send(THREE, voteRequest(4, true, 3, 10)));
    assertThat(quorum.epoch()).isEqualTo(3);
    assertThat(granted(quorum, TWO, 4, true)).contains(new QuorumEffect.Persist(state(4, 3, SELF)));
  }

  @Test
  void candidateRequestsVotesOnlyAfterOwnVoteIsDurable() {
    Quorum quorum = voter(state(3, 3), LOG);
    tick(quorum, 0);
    tick(quorum, 60);

    assertThat(granted(quorum, TWO, 4, true))
        .doesNotHaveAnyElementsOfTypes(QuorumEffect.Send.class);
    assertThat(quorum.step(new QuorumEvent.Persisted(state(4, 3, SELF))))
        .contains(new QuorumEffect.Send(TWO, voteRequest(4, false, 3, 10)));
    assertThat(granted(quorum, TWO, 4, false)).contains(of(new ReplicaEffect.BecameLeader(4)));
  }

  /** Another voter may know that the data directory is older than this voter's last vote. */
  @Test
  void restartedVoterVotesOnceConnectedToAllVoters() {
    Quorum quorum = unconnected(SELF, VOTERS, state(3, 3), LOG);
    tick(quorum, 0);
    connect(quorum, TWO);

    assertThat(requestVote(quorum, TWO, 4, true, 3, 10)).containsExactly(vote(TWO, 3, true, false));
    assertThat(requestVote(quorum, TWO, 4, false, 3, 10))
        .containsExactly(vote(TWO, 3, false, false));
    connect(quorum, THREE);
    assertThat(requestVote(quorum, TWO, 4, false, 3, 10))
        .contains(new QuorumEffect.Persist(state(4, 3, TWO)));
  }

  @Test
  void waitForStoppedOrUnreachableVoterIsBounded() {
    Quorum ended = unconnected(SELF, VOTERS, state(3, 3), LOG);
    tick(ended, 0);
    connect(ended, TWO);
    ended.step(new QuorumEvent.PeerGone(THREE));
    assertThat(requestVote(ended, TWO, 4, false, 3, 10))
        .contains(new QuorumEffect.Persist(state(4, 3, TWO)));

    Quorum unreachable = unconnected(SELF, VOTERS, state(3, 3), LOG);
    connect(unreachable, TWO);
    tickUntil(unreachable, 0, 280);
    assertThat(requestVote(unreachable, TWO, 4, false, 3, 10))
        .containsExactly(vote(TWO, 3, false, false));
    assertThat(tick(unreachable, 300)).isNotEmpty(); // the voter starts an election itself
    assertThat(requestVote(unreachable, TWO, 4, false, 3, 10))
        .contains(new QuorumEffect.Persist(state(4, 3, TWO)));
  }

  /** Otherwise, evidence from another voter would arrive after the vote. */
  @Test
  void voterStartedLongBeforeOthersStillWaitsForThem() {
    Quorum quorum = unconnected(SELF, VOTERS, state(3, 3), LOG);
    assertThat(tickUntil(quorum, 0, 5_000))
        .noneMatch(effect -> effect instanceof QuorumEffect.Send);
    connect(quorum, TWO);

    assertThat(requestVote(quorum, TWO, 4, false, 3, 10))
        .containsExactly(vote(TWO, 3, false, false));
    connect(quorum, THREE);
    assertThat(requestVote(quorum, TWO, 4, false, 3, 10))
        .contains(new QuorumEffect.Persist(state(4, 3, TWO)));
  }

  @Test
  void localPauseDoesNotCountTowardConnectTimeout() {
    Quorum quorum = unconnected(SELF, VOTERS, state(3, 3), LOG);
    tick(quorum, 0);
    tick(quorum, 5_000);

    assertThat(requestVote(quorum, TWO, 4, false, 3, 10))
        .containsExactly(vote(TWO, 3, false, false));
  }

  @Test
  void restartedVoterFollowsLeaderOnceConnectedToAllVoters() {
    Quorum quorum = unconnected(SELF, VOTERS, state(3, 3), LOG);
    tick(quorum, 0);
    connect(quorum, TWO);

    assertThat(fromLeader(quorum, TWO, new ReplicaMessage.Begin(3, LOG))).isEmpty();
    assertThat(tick(quorum, 20)).isEmpty();
    connect(quorum, THREE);
    assertThat(tick(quorum, 40))
        .contains(of(new ReplicaEffect.Send(TWO, new ReplicaMessage.FollowerAck(3, true, 10))));
  }

  @Test
  void voteResponseIsSentOnlyAfterVoteIsDurable() {
    Quorum quorum = voter(state(3, 3), LOG);
    tick(quorum, 0);

    assertThat(requestVote(quorum, TWO, 4, false, 3, 10))
        .contains(new QuorumEffect.Persist(state(4, 3, TWO)))
        .doesNotContain(vote(TWO, 4, false, true));
    assertThat(quorum.step(new QuorumEvent.Persisted(state(4, 3, TWO))))
        .contains(vote(TWO, 4, false, true));
  }

  @Test
  void voterVotesOncePerEpochAcrossRestart() {
    Quorum quorum = voter(state(4, 3, TWO), LOG);
    tick(quorum, 0);

    assertThat(requestVote(quorum, THREE, 4, false, 3, 99))
        .containsExactly(vote(THREE, 4, false, false));
    assertThat(requestVote(quorum, TWO, 4, false, 3, 10))
        .containsExactly(vote(TWO, 4, false, true));
  }

  @Test
  void candidateWithOutdatedLogIsRejected() {
    Quorum quorum = voter(state(3, 3), LOG);
    tick(quorum, 0);

    assertThat(requestVote(quorum, TWO, 4, false, 3, 9))
        .containsExactly(vote(TWO, 3, false, false));
    assertThat(requestVote(quorum, TWO, 4, false, 2, 99))
        .containsExactly(vote(TWO, 3, false, false));
  }

  /**
   * A replica that has joined an epoch has its initial log, even without a record of that epoch.
   */
  @Test
  void candidateWithNewerRecordsButOlderJoinedEpochIsRejected() {
    Quorum quorum = voter(state(3, 3), LOG);
    // THREE led epoch 4 with another log, which it replicated to no voter. TWO leads epoch 5.
    fromLeader(quorum, TWO, new ReplicaMessage.Begin(5, LOG));
    quorum.step(new QuorumEvent.Persisted(state(5, 3)));
    assertThat(quorum.step(new QuorumEvent.Persisted(state(5, 5))))
        .contains(of(new ReplicaEffect.Send(TWO, new ReplicaMessage.FollowerAck(5, true, 10))));
    // This acknowledgement has committed the records of epoch 3, which THREE would overwrite.
    quorum.step(new QuorumEvent.PeerGone(TWO));

    assertThat(requestVote(quorum, THREE, 6, false, 4, 12))
        .contains(vote(THREE, 5, false, false, Assurance.CURRENT));
    assertThat(tickUntil(quorum, 0, 5_000))
        .contains(new QuorumEffect.Send(THREE, voteRequest(7, true, 5, 10)));
  }

  @Test
  void voterThatWasResetToSnapshotNeedsMajorityOfItsVoters() {
    var four = new NodeId(4);
    Quorum quorum = voter(state(3, 3), LOG);
    connect(quorum, four);
    // The leader has replaced THREE, and has deleted the records of that change.
    fromLeader(quorum, TWO, new ReplicaMessage.Begin(3, EpochHistory.EMPTY));
    quorum.step(new QuorumEvent.VotersKnown(List.of(SELF, TWO, four), 20));
    fromLeader(quorum, TWO, new ReplicaMessage.ResetLog(3, 20));
    quorum.step(new QuorumEvent.ForReplica(new ReplicaEvent.Flushed(1, 20)));
    quorum.step(new QuorumEvent.PeerGone(TWO));
    tickUntil(quorum, 0, 100);

    var candidacy = new QuorumEffect.Persist(state(4, 3, SELF));
    assertThat(granted(quorum, THREE, 4, true)).doesNotContain(candidacy);
    assertThat(granted(quorum, four, 4, true)).contains(candidacy);
  }

  @Test
  void rejoiningNodeDoesNotDisruptActiveLeader() {
    Quorum quorum = voter(state(3, 3), LOG);
    tick(quorum, 0);
    fromLeader(quorum, TWO, new ReplicaMessage.Begin(3, LOG));

    assertThat(requestVote(quorum, THREE, 9, true, 3, 10))
        .containsExactly(vote(THREE, 3, true, false, Assurance.CURRENT));
    assertThat(requestVote(quorum, THREE, 9, false, 3, 10))
        .containsExactly(vote(THREE, 3, false, false, Assurance.CURRENT));
    tickUntil(quorum, 0, 600);
    assertThat(requestVote(quorum, THREE, 9, true, 3, 10))
        .containsExactly(vote(THREE, 9, true, true, Assurance.CURRENT));
  }

  @Test
  void electionStartsImmediatelyWhenLeaderStops() {
    Quorum quorum = voter(state(3, 3), LOG);
    tick(quorum, 0);
    fromLeader(quorum, TWO, new ReplicaMessage.Begin(3, LOG));

    assertThat(quorum.step(new QuorumEvent.PeerGone(TWO)))
        .contains(new QuorumEffect.Send(THREE, voteRequest(4, true, 3, 10)));
  }

  @Test
  void laterVoterDefersToEarlierVoterWhenLeaderStops() {
    Quorum quorum = voter(THREE, VOTERS, state(3, 3), LOG);
    tick(quorum, 0);
    fromLeader(quorum, TWO, new ReplicaMessage.Begin(3, LOG));

    assertThat(quorum.step(new QuorumEvent.PeerGone(TWO))).isEmpty();
    assertThat(requestVote(quorum, SELF, 4, true, 3, 10))
        .containsExactly(vote(SELF, 4, true, true, Assurance.CURRENT));
    assertThat(tick(quorum, 60)).isEmpty();
  }

  @Test
  void leaderWithoutMajorityResigns() {
    Quorum quorum = leading();

    assertThat(tickUntil(quorum, 60, 1_040)).doesNotContain(of(new ReplicaEffect.Resigned(4)));
    assertThat(tick(quorum, 1_060)).contains(of(new ReplicaEffect.Resigned(4)));
    assertThat(quorum.leader()).isEmpty();
  }

  @Test
  void localPauseDoesNotTimeOutLeader() {
    Quorum quorum = voter(state(3, 3), LOG);
    tick(quorum, 0);
    fromLeader(quorum, TWO, new ReplicaMessage.Begin(3, LOG));

    assertThat(tick(quorum, 5_000)).isEmpty();
    assertThat(requestVote(quorum, THREE, 9, true, 3, 10))
        .containsExactly(vote(THREE, 3, true, false));
    // A process that is paused repeatedly still times out the leader eventually.
    tick(quorum, 10_000);
    assertThat(tick(quorum, 15_000))
        .contains(new QuorumEffect.Send(TWO, voteRequest(4, true, 3, 10)));
  }

  @Test
  void electionTimeoutGrowsAfterRepeatedLeaderTimeouts() {
    Quorum quorum = voter(state(3, 3), LOG);
    tick(quorum, 0);
    for (int epoch = 4; epoch <= 6; epoch++) {
      fromLeader(quorum, epoch % 2 == 0 ? TWO : THREE, new ReplicaMessage.Begin(epoch, LOG));
    }
    // Epochs 5 and 6 each began while the previous leader was not known to have stopped.
    assertThat(quorum.timeoutFactor()).isEqualTo(2);

    tickUntil(quorum, 0, 1_180);
    assertThat(requestVote(quorum, THREE, 9, true, 6, 10))
        .containsExactly(vote(THREE, 6, true, false));
    tick(quorum, 1_200);
    assertThat(requestVote(quorum, THREE, 9, true, 6, 10))
        .containsExactly(vote(THREE, 9, true, true));
    assertThat(tickUntil(quorum, 1_200, 130_000)).isNotEmpty();
    assertThat(quorum.timeoutFactor()).isEqualTo(1);
  }

  @Test
  void electionTimeoutGrowsAfterNearTimeout() {
    Quorum quorum = voter(state(3, 3), LOG);
    tick(quorum, 0);
    fromLeader(quorum, TWO, new ReplicaMessage.Begin(3, LOG));
    tickUntil(quorum, 0, 400);
    fromLeader(quorum, TWO, new ReplicaMessage.CommitAdvanced(3, 0));

    assertThat(quorum.timeoutFactor()).isEqualTo(2);
    assertThat(tickUntil(quorum, 400, 1_580)).isEmpty();
    assertThat(requestVote(quorum, THREE, 9, true, 3, 10))
        .containsExactly(vote(THREE, 3, true, false, Assurance.CURRENT));
    tick(quorum, 1_600);
    assertThat(requestVote(quorum, THREE, 9, true, 3, 10))
        .containsExactly(vote(THREE, 9, true, true, Assurance.CURRENT));
  }

  @Test
  void stoppedLeaderDoesNotIncreaseElectionTimeout() {
    Quorum quorum = voter(state(3, 3), LOG);
    tick(quorum, 0);
    for (int epoch = 4; epoch <= 8; epoch++) {
      fromLeader(quorum, TWO, new ReplicaMessage.Begin(epoch, LOG));
      quorum.step(new QuorumEvent.PeerGone(TWO));
      requestVote(quorum, THREE, epoch + 1, false, 9, 99);
    }

    assertThat(quorum.timeoutFactor()).isEqualTo(1);
  }

  @Test
  void leaderSendsHeartbeatsAndReportsResponders() {
    Quorum quorum = leading();
    quorum.step(new QuorumEvent.BrokersChanged(Set.of(new NodeId(7))));

    assertThat(tick(quorum, 160))
        .contains(
            of(new ReplicaEffect.Send(TWO, new ReplicaMessage.CommitAdvanced(4, 0))),
            of(new ReplicaEffect.Send(new NodeId(7), new ReplicaMessage.CommitAdvanced(4, 0))));
    assertThat(fromLeader(quorum, TWO, new ReplicaMessage.FollowerAck(4, false, 10)))
        .contains(new QuorumEffect.PeerResponded(TWO));
  }

  private static QuorumEvent votersAppended(long offset, NodeId... voters) {
    return new QuorumEvent.VotersAppended(new VoterSets.Change(offset, List.of(voters)));
  }

  /** Returns the only voter, which leads the open epoch 0. TWO is an in-sync learner. */
  private static Quorum singleVoterWithLearner() {
    Quorum quorum = voter(SELF, List.of(SELF), QuorumState.INITIAL, EpochHistory.EMPTY);
    tick(quorum, 5);
    quorum.step(new QuorumEvent.Persisted(state(0, -1, SELF)));
    quorum.step(new QuorumEvent.Persisted(state(0, 0, SELF)));
    quorum.step(new QuorumEvent.BrokersChanged(Set.of(SELF, TWO, THREE)));
    fromLeader(quorum, TWO, new ReplicaMessage.Began(0, 0));
    assertThat(quorum.canChangeVotersTo(List.of(SELF, TWO))).isFalse();
    fromLeader(quorum, TWO, new ReplicaMessage.FollowerAck(0, true, 0));
    tick(quorum, 10);
    return quorum;
  }

  @Test
  void onlyInSyncLearnersArePromotedOneAtATime() {
    Quorum quorum = singleVoterWithLearner();

    assertThat(quorum.canChangeVotersTo(List.of(SELF, TWO))).isTrue();
    assertThat(quorum.canChangeVotersTo(List.of(SELF, THREE))).isFalse();
    assertThat(quorum.canChangeVotersTo(List.of(SELF, TWO, THREE))).isFalse();
  }

  @Test
  void voterChangeAppliesOnAppendAndBlocksNextUntilCommitted() {
    Quorum quorum = singleVoterWithLearner();
    quorum.step(votersAppended(0, SELF, TWO));
    quorum.step(new QuorumEvent.ForReplica(new ReplicaEvent.Appended(1)));

    assertThat(quorum.voters()).containsExactly(SELF, TWO);
    assertThat(quorum.step(new QuorumEvent.ForReplica(new ReplicaEvent.Flushed(0, 1))))
        .doesNotContain(of(new ReplicaEffect.Committed(1)));
    assertThat(quorum.canChangeVotersTo(List.of(SELF))).isFalse();
    quorum.step(new QuorumEvent.ForReplica(new ReplicaEvent.Sent(TWO, 0, 1, 100)));
    assertThat(fromLeader(quorum, TWO, new ReplicaMessage.FollowerAck(0, true, 1)))
        .contains(of(new ReplicaEffect.Committed(1)));
    assertThat(quorum.canChangeVotersTo(List.of(SELF))).isTrue();
  }

  @Test
  void removedLeaderResignsAfterRemovalIsCommitted() {
    Quorum quorum = singleVoterWithLearner();
    quorum.step(votersAppended(0, SELF, TWO));
    quorum.step(new QuorumEvent.ForReplica(new ReplicaEvent.Appended(1)));
    fromLeader(quorum, TWO, new ReplicaMessage.FollowerAck(0, true, 1));
    quorum.step(new QuorumEvent.ForReplica(new ReplicaEvent.Flushed(0, 1)));
    quorum.step(votersAppended(1, TWO));
    quorum.step(new QuorumEvent.ForReplica(new ReplicaEvent.Appended(2)));
    quorum.step(new QuorumEvent.ForReplica(new ReplicaEvent.Flushed(0, 2)));

    tick(quorum, 50);
    assertThat(quorum.leader()).contains(SELF);
    fromLeader(quorum, TWO, new ReplicaMessage.FollowerAck(0, true, 2));
    assertThat(tick(quorum, 100))
        .contains(new QuorumEffect.Send(TWO, new QuorumMessage.TimeoutNow(0)))
        .doesNotContain(of(new ReplicaEffect.Resigned(0)));
    assertThat(tickUntil(quorum, 120, 720)).contains(of(new ReplicaEffect.Resigned(0)));
    for (long now = 750; now < 5_000; now += 50) {
      assertThat(tick(quorum, now)).doesNotHaveAnyElementsOfTypes(QuorumEffect.Send.class);
    }
  }

  @Test
  void truncatedVoterChangeIsReverted() {
    VoterSets sets = new VoterSets(VOTERS, 0);
    sets.appended(new VoterSets.Change(4, List.of(SELF, TWO)));
    assertThat(sets.newest()).containsExactly(SELF, TWO);

    sets.truncateTo(4);
    assertThat(sets.newest()).isEqualTo(VOTERS);
    sets.onSnapshot(List.of(THREE), 9);
    sets.appended(new VoterSets.Change(5, List.of(SELF, TWO)));
    assertThat(sets.newest()).containsExactly(THREE);
  }

  @Test
  void followerAcknowledgesEveryHeartbeat() {
    Quorum quorum = voter(state(3, 3), LOG);
    tick(quorum, 0);
    fromLeader(quorum, TWO, new ReplicaMessage.Begin(3, LOG));

    assertThat(fromLeader(quorum, TWO, new ReplicaMessage.CommitAdvanced(3, 0)))
        .containsExactly(
            of(new ReplicaEffect.Send(TWO, new ReplicaMessage.FollowerAck(3, true, 10))));
  }

  @Test
  void voterWithHigherEpochTriggersReelection() {
    Quorum ahead = voter(state(6, 3, THREE), LOG);
    tick(ahead, 0);
    assertThat(fromLeader(ahead, TWO, new ReplicaMessage.CommitAdvanced(4, 0)))
        .containsExactly(vote(TWO, 6, false, false));

    Quorum leader = leading();
    assertThat(
            leader.step(
                new QuorumEvent.Received(
                    THREE, new QuorumMessage.VoteResponse(6, false, false, Assurance.INTACT))))
        .contains(new QuorumEffect.Send(TWO, voteRequest(7, true, 3, 10)));
    assertThat(granted(leader, TWO, 7, true))
        .contains(of(new ReplicaEffect.Resigned(4)), new QuorumEffect.Persist(state(7, 4, SELF)));
  }

  @Test
  void learnerNeverStartsElectionButGrantsVotes() {
    Quorum learner = voter(new NodeId(7), VOTERS, state(3, 3), LOG);

    for (long now = 0; now < 5_000; now += 50) {
      assertThat(tick(learner, now)).doesNotHaveAnyElementsOfTypes(QuorumEffect.Send.class);
    }
    assertThat(requestVote(learner, TWO, 4, false, 3, 10))
        .containsExactly(new QuorumEffect.Persist(state(4, 3, TWO)), leaderUnknown(4));
  }

  @Test
  void nodeWithoutJoinedEpochVotesOnlyIfInitialVoter() {
    Quorum joining = voter(new NodeId(7), VOTERS, QuorumState.INITIAL, EpochHistory.EMPTY);
    assertThat(requestVote(joining, TWO, 4, true, 3, 10)).contains(vote(TWO, -1, true, false));
    assertThat(requestVote(joining, TWO, 4, false, 3, 10))
        .containsExactly(vote(TWO, -1, false, false));

    Quorum founder = voter(SELF, VOTERS, QuorumState.INITIAL, EpochHistory.EMPTY);
    assertThat(requestVote(founder, TWO, 4, false, -1, 0))
        .contains(new QuorumEffect.Persist(state(4, -1, TWO)));
  }

  @Test
  void nodeLosesContactAfterLeaderSilence() {
    long timeoutMs = 2 * QuorumSettings.DEFAULT.electionTimeoutMs();
    Quorum learner = voter(new NodeId(7), VOTERS, state(3, 3), LOG);
    tick(learner, 10_000);
    assertThat(learner.hasLostContactWithLeader()).isTrue();

    fromLeader(learner, TWO, new ReplicaMessage.CommitAdvanced(3, 0));
    assertThat(learner.hasLostContactWithLeader()).isFalse();
    tickUntil(learner, 10_000, 10_000 + timeoutMs - 1);
    assertThat(learner.hasLostContactWithLeader()).isFalse();
    tick(learner, 10_000 + timeoutMs);
    assertThat(learner.hasLostContactWithLeader()).isTrue();
  }

  @Test
  void leaderNeverLosesContactWithItself() {
    assertThat(leading().hasLostContactWithLeader()).isFalse();
  }
}
