package io.dure.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Assurance;
import io.dure.base.NodeId;
import io.dure.log.format.EpochHistory;
import io.dure.quorum.QuorumMessage.TimeoutNow;
import io.dure.quorum.QuorumMessage.VoteRequest;
import io.dure.quorum.QuorumMessage.VoteResponse;
import io.dure.replication.ReplicaEffect;
import io.dure.replication.ReplicaEvent;
import io.dure.replication.ReplicaMessage;
import io.dure.replication.ReplicaSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a metadata leader that is shutting down transfers its leadership to another voter. */
class LeadershipTransferTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);
  private static final EpochHistory LOG = EpochHistory.EMPTY.append(3, 10);

  private final Quorum quorum =
      new Quorum(
          SELF,
          new VoterSets(List.of(SELF, TWO, THREE), 0),
          _ -> List.of(),
          new QuorumState(3, 3, Optional.empty()),
          LOG,
          LOG.end(),
          false,
          QuorumSettings.DEFAULT,
          ReplicaSettings.DEFAULT);

  @BeforeEach
  void connect() {
    replica(new ReplicaEvent.PeerConnected(TWO));
    replica(new ReplicaEvent.PeerConnected(THREE));
  }

  private List<QuorumEffect> stopping() {
    return quorum.step(new QuorumEvent.Stopping());
  }

  private List<QuorumEffect> received(NodeId from, QuorumMessage message) {
    return quorum.step(new QuorumEvent.Received(from, message));
  }

  private List<QuorumEffect> received(NodeId from, ReplicaMessage message) {
    return replica(new ReplicaEvent.Received(from, message));
  }

  private List<QuorumEffect> replica(ReplicaEvent event) {
    return quorum.step(new QuorumEvent.ForReplica(event));
  }

  private List<QuorumEffect> persisted(int epoch, int joined, NodeId votedFor) {
    return quorum.step(
        new QuorumEvent.Persisted(new QuorumState(epoch, joined, Optional.of(votedFor))));
  }

  /** Ticks up to {@code toMs} inclusive, while both other voters respond. */
  private List<QuorumEffect> tickUntil(long fromMs, long toMs) {
    List<QuorumEffect> effects = new ArrayList<>();
    for (long now = fromMs; now <= toMs; now += 20) {
      effects.addAll(quorum.step(new QuorumEvent.Tick(now)));
      effects.addAll(received(TWO, new ReplicaMessage.FollowerAck(4, true, 10)));
      effects.addAll(received(THREE, new ReplicaMessage.FollowerAck(4, true, 10)));
    }
    return effects;
  }

  private static QuorumEffect send(NodeId to, QuorumMessage message) {
    return new QuorumEffect.Send(to, message);
  }

  private static QuorumEffect resigned() {
    return new QuorumEffect.OfReplica(new ReplicaEffect.Resigned(4));
  }

  /**
   * Becomes the leader of epoch 4 at 60 ms. The other voters have joined the epoch and are caught
   * up.
   */
  private void lead() {
    quorum.step(new QuorumEvent.Tick(0));
    quorum.step(new QuorumEvent.Tick(60));
    received(TWO, new VoteResponse(4, true, true, Assurance.INTACT));
    persisted(4, 3, SELF);
    received(TWO, new VoteResponse(4, false, true, Assurance.INTACT));
    persisted(4, 4, SELF);
    for (NodeId other : List.of(TWO, THREE)) {
      received(other, new ReplicaMessage.Began(4, 10));
      received(other, new ReplicaMessage.FollowerAck(4, true, 10));
    }
  }

  private void follow() {
    quorum.step(new QuorumEvent.Tick(0));
    received(TWO, new ReplicaMessage.Begin(3, LOG));
  }

  @Test
  void stoppingLeaderSendsTimeoutNow() {
    lead();

    assertThat(stopping()).containsExactly(send(TWO, new TimeoutNow(4)));
    assertThat(quorum.isTransferringLeadership()).isTrue();
  }

  @Test
  void transferWaitsForCommitAndChoosesCaughtUpVoter() {
    lead();
    replica(new ReplicaEvent.Appended(11));

    assertThat(stopping()).isEmpty();
    replica(new ReplicaEvent.Flushed(0, 11));
    assertThat(received(THREE, new ReplicaMessage.FollowerAck(4, true, 11)))
        .contains(send(THREE, new TimeoutNow(4)));
  }

  @Test
  void noTransferWhenRemainingVotersLackMajority() {
    lead();
    quorum.step(new QuorumEvent.PeerGone(THREE));

    assertThat(stopping()).isEmpty();
    assertThat(quorum.isTransferringLeadership()).isFalse();
  }

  @Test
  void stoppingFollowerStartsNoTransfer() {
    follow();

    assertThat(stopping()).isEmpty();
    assertThat(quorum.isTransferringLeadership()).isFalse();
  }

  @Test
  void leaderVotesForSuccessorAndTransferEndsWhenItLeads() {
    lead();
    stopping();

    assertThat(received(TWO, new VoteRequest(5, false, 4, 10, 4))).contains(resigned());
    assertThat(persisted(5, 4, TWO))
        .contains(send(TWO, new VoteResponse(5, false, true, Assurance.CURRENT)));
    assertThat(quorum.isTransferringLeadership()).isTrue();
    received(TWO, new ReplicaMessage.Begin(5, LOG));
    assertThat(quorum.isTransferringLeadership()).isFalse();
    assertThat(quorum.timeoutFactor()).isEqualTo(1);
  }

  @Test
  void nextVoterIsTriedWhenFirstStartsNoElection() {
    lead();
    stopping();

    assertThat(tickUntil(80, 240)).doesNotHaveAnyElementsOfTypes(QuorumEffect.Send.class);
    assertThat(tickUntil(260, 260)).contains(send(THREE, new TimeoutNow(4)));
  }

  @Test
  void leaderKeepsLeadingWhenTransferTimesOut() {
    lead();
    stopping();
    tickUntil(80, 640);
    assertThat(quorum.isTransferringLeadership()).isTrue();

    tickUntil(660, 660);
    assertThat(quorum.isTransferringLeadership()).isFalse();
    assertThat(quorum.leader()).contains(SELF);
    assertThat(stopping()).isEmpty();
    // A late vote request does not depose it.
    assertThat(received(TWO, new VoteRequest(5, false, 4, 10, 4)))
        .containsExactly(send(TWO, new VoteResponse(4, false, false, Assurance.CURRENT)));
  }

  @Test
  void timeoutNowStartsElectionImmediately() {
    follow();

    received(TWO, new TimeoutNow(3));
    assertThat(persisted(4, 3, SELF))
        .contains(
            send(TWO, new VoteRequest(4, false, 3, 10, 3)),
            send(THREE, new VoteRequest(4, false, 3, 10, 3)));
  }

  @Test
  void timeoutNowWithWrongEpochOrSenderIsIgnored() {
    follow();

    assertThat(received(TWO, new TimeoutNow(2))).isEmpty();
    assertThat(received(TWO, new TimeoutNow(4))).isEmpty();
    assertThat(received(THREE, new TimeoutNow(3))).isEmpty();
  }

  @Test
  void transferVoteIsGrantedDespiteActiveLeader() {
    follow();

    assertThat(received(THREE, new VoteRequest(4, false, 3, 10, 2)))
        .containsExactly(send(THREE, new VoteResponse(3, false, false, Assurance.CURRENT)));
    assertThat(received(THREE, new VoteRequest(4, false, 3, 10, 3)))
        .contains(new QuorumEffect.Persist(new QuorumState(4, 3, Optional.of(THREE))));
  }

  @Test
  void successorWithOutdatedLogIsRejected() {
    follow();

    assertThat(received(THREE, new VoteRequest(4, false, 3, 9, 3)))
        .containsExactly(send(THREE, new VoteResponse(3, false, false, Assurance.CURRENT)));
    assertThat(received(THREE, new VoteRequest(4, false, 2, 99, 3)))
        .containsExactly(send(THREE, new VoteResponse(3, false, false, Assurance.CURRENT)));
  }
}
