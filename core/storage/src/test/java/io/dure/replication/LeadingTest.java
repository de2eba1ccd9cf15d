package io.dure.replication;

import static io.dure.replication.ReplicaFixture.*;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.log.format.EpochHistory;
import io.dure.log.format.LogPosition;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that a leader commits the records that a quorum of joined replicas has stored durably, and
 * pushes the high watermark to its followers.
 */
class LeadingTest {
  @Test
  void singleReplicaCommitsOnFlush() {
    Replica replica = fresh();

    assertThat(appoint(replica, alone(0)))
        .containsExactly(persist(0, -1), new ReplicaEffect.BecameLeader(0), persist(0, 0));
    assertThat(persisted(replica, 0, -1)).isEmpty();
    assertThat(persisted(replica, 0, 0)).containsExactly(new ReplicaEffect.Opened(0));
    assertThat(replica.step(new ReplicaEvent.Appended(5))).isEmpty();
    assertThat(flushed(replica, 0, 5)).containsExactly(new ReplicaEffect.Committed(5));
  }

  @Test
  void leaderSendsBeginToEveryReplicaAndLearner() {
    assertThat(appoint(with(new ReplicaState(1, 1), log(1, 10)), appointed(2, SELF)))
        .contains(
            send(TWO, new ReplicaMessage.Begin(2, log(1, 10))),
            send(THREE, new ReplicaMessage.Begin(2, log(1, 10))),
            send(LEARNER, new ReplicaMessage.Begin(2, log(1, 10))));
  }

  /** The log has epoch 1 from offset 4 to 10. */
  @ParameterizedTest
  @CsvSource({
    "0, 4, 10",
    "1, 7, 10",
    "1, 10, 10",
    "-1, 7, 10",
    "1, 11, 11",
    "2, 7, 7",
    "-1, 11, 11"
  })
  void leaderResumesAfterRemoteRecordsThatItsLogLacks(int epoch, long remoteEnd, long end) {
    EpochHistory own = log(1, 10).startAt(4);
    Replica replica = with(new ReplicaState(3, 1), own);
    var remote = new LogPosition(epoch, remoteEnd);

    List<ReplicaEffect> effects =
        appoint(
            replica,
            new Appointment(3, SELF, THIS_INCARNATION, List.of(SELF, TWO), List.of(), 2, remote));

    EpochHistory expected = end == own.end() ? own : EpochHistory.emptyAt(end);
    assertThat(effects).contains(send(TWO, new ReplicaMessage.Begin(3, expected)));
    assertThat(replica.highWatermark()).isEqualTo(expected.start());
  }

  @Test
  void appointmentOfAnotherIncarnationIsIgnored() {
    Replica replica = fresh();
    var older =
        new Appointment(4, SELF, new Incarnation(6), List.of(SELF, TWO, THREE), List.of(), 2);

    assertThat(appoint(replica, older)).containsExactly(persist(4, -1));
    assertThat(replica.role()).isInstanceOf(Role.Unattached.class);
  }

  @Test
  void replicaLeadsOnceIncarnationIsRegistered() {
    var replica =
        new Replica(
            SELF,
            Incarnation.NONE,
            ReplicaState.INITIAL,
            -1,
            EpochHistory.EMPTY,
            0,
            ReplicaSettings.DEFAULT);
    appoint(replica, appointed(1, SELF));
    replica.step(new ReplicaEvent.Registered(THIS_INCARNATION));

    assertThat(appoint(replica, appointed(1, SELF))).contains(new ReplicaEffect.BecameLeader(1));
  }

  @Test
  void restartedFollowerOpensEpochOnlyAfterAcknowledgingInitialLog() {
    Replica leader = with(new ReplicaState(1, 1), log(1, 10));
    appoint(leader, appointed(2, SELF));
    persisted(leader, 2, 2);
    // TWO has joined, but restarted before it reported that. It does not know what is flushed.
    receive(leader, TWO, new ReplicaMessage.Follow(2));
    receive(leader, TWO, new ReplicaMessage.Began(2, 10));

    assertThat(receive(leader, TWO, new ReplicaMessage.FollowerAck(2, true, 0)))
        .doesNotContain(new ReplicaEffect.Opened(2));
    assertThat(receive(leader, TWO, new ReplicaMessage.FollowerAck(2, true, 10)))
        .contains(new ReplicaEffect.Committed(10), new ReplicaEffect.Opened(2));
  }

  /**
   * The first acknowledgment refers to a replica that the follower has since deleted; the follower
   * joined with a new replica.
   */
  @Test
  void acknowledgmentFromBeforeJoinDoesNotCount() {
    Replica leader = leading(1);
    append(leader, 5);
    flushed(leader, 0, 5);
    persisted(leader, 1, 1);

    receive(leader, TWO, new ReplicaMessage.FollowerAck(1, false, 5));
    receive(leader, TWO, new ReplicaMessage.FollowerAck(1, true, 0));
    receive(leader, TWO, new ReplicaMessage.FollowerAck(1, false, 5));
    assertThat(leader.highWatermark()).isZero();

    receive(leader, TWO, new ReplicaMessage.FollowerAck(1, true, 5));
    assertThat(leader.highWatermark()).isEqualTo(5);
  }

  @Test
  void acknowledgmentsOfUnjoinedReplicasDoNotCount() {
    Replica leader = leading(1);
    append(leader, 5);
    flushed(leader, 0, 5);

    assertThat(receive(leader, TWO, new ReplicaMessage.FollowerAck(1, false, 5))).isEmpty();
    assertThat(receive(leader, TWO, new ReplicaMessage.FollowerAck(1, true, 5)))
        .contains(new ReplicaEffect.Committed(5), new ReplicaEffect.Opened(1));
  }

  /**
   * The follower's acknowledgment that it has joined was lost when its process exited. After the
   * restart it knows that it has joined, but not yet how much of its log is durable. Opening the
   * epoch at that point would leave records from before the epoch uncommitted.
   */
  @Test
  void restartedFollowerCountsOnceItReportsDurableEnd() {
    Replica leader = with(new ReplicaState(0, 0), log(0, 70));
    appoint(leader, appointed(1, SELF));
    persisted(leader, 1, 1);
    receive(leader, TWO, new ReplicaMessage.FollowerAck(1, false, 66));

    assertThat(receive(leader, TWO, new ReplicaMessage.FollowerAck(1, true, 0))).isEmpty();
    assertThat(receive(leader, TWO, new ReplicaMessage.FollowerAck(1, true, 70)))
        .contains(new ReplicaEffect.Committed(70), new ReplicaEffect.Opened(1));
  }

  @Test
  void learnerAcknowledgmentsDoNotCount() {
    Replica leader = leading(1);
    append(leader, 5);
    flushed(leader, 0, 5);

    assertThat(receive(leader, LEARNER, new ReplicaMessage.FollowerAck(1, true, 5))).isEmpty();
    assertThat(leader.highWatermark()).isZero();
  }

  @Test
  void leaderRecordsCountOnlyAfterFlush() {
    Replica leader = leading(1);
    append(leader, 5);
    receive(leader, TWO, new ReplicaMessage.FollowerAck(1, true, 5));

    assertThat(leader.highWatermark()).isZero();
    assertThat(flushed(leader, 0, 5)).contains(new ReplicaEffect.Committed(5));
  }

  @Test
  void slowestReplicaDoesNotDelayCommit() {
    Replica leader = leading(1);
    append(leader, 5);

    receive(leader, TWO, new ReplicaMessage.FollowerAck(1, true, 5));
    receive(leader, THREE, new ReplicaMessage.FollowerAck(1, true, 5));

    assertThat(leader.highWatermark()).isEqualTo(5);
  }

  @Test
  void leaderStreamsRecordsWithinWindow() {
    Replica leader = leading(1);
    receive(leader, TWO, new ReplicaMessage.Began(1, 0));
    for (int end = 1; end <= 20; end++) {
      append(leader, end);
    }

    assertThat(receive(leader, TWO, new ReplicaMessage.FollowerAck(1, true, 1)))
        .contains(new ReplicaEffect.SendRecords(TWO, 1, 8, 0));
  }

  @Test
  void recordsBeyondEightMessagesAreSentAfterThePacingInterval() {
    Replica leader = leading(1);
    receive(leader, TWO, new ReplicaMessage.Began(1, 0));
    for (int end = 1; end <= 20; end++) {
      append(leader, end);
    }

    var rest = new ReplicaEffect.SendRecords(TWO, 1, 8, 0);
    assertThat(leader.hasPacedRecords()).isTrue();
    assertThat(tick(leader, Replica.PACING_MS - 1)).doesNotContain(rest);
    assertThat(tick(leader, Replica.PACING_MS)).contains(rest);
  }

  @Test
  void fencedLeaderSendsPacedRecordsBeforeItResigns() {
    Replica leader = leading(1);
    receive(leader, TWO, new ReplicaMessage.Began(1, 0));
    for (int end = 1; end <= 20; end++) {
      append(leader, end);
    }

    assertThat(leader.step(new ReplicaEvent.Fenced(2)))
        .startsWith(new ReplicaEffect.SendRecords(TWO, 1, 8, 0), new ReplicaEffect.Resigned(1));
  }

  @Test
  void windowIsLimitedByBytes() {
    assertWindowHolds(4 << 20, 2);
    assertWindowHolds(64 << 10, 128);
    assertWindowHolds(100, 2_048);
  }

  private static void assertWindowHolds(int messageBytes, int messages) {
    Replica leader = leading(1);
    receive(leader, TWO, new ReplicaMessage.Began(1, 0));
    for (int end = 1; end <= messages + 10; end++) {
      leader.advanceTime(end * Replica.PACING_MS);
      if (!leader.step(new ReplicaEvent.Appended(end)).isEmpty()) {
        leader.step(new ReplicaEvent.Sent(TWO, 1, end, messageBytes));
      }
    }

    assertThat(receive(leader, TWO, new ReplicaMessage.FollowerAck(1, true, 1)))
        .contains(new ReplicaEffect.SendRecords(TWO, 1, messages, 0));
  }

  @Test
  void highWatermarkIsSentImmediatelyWhenNoRecordsArePending() {
    Replica leader = leading(1);
    settle(leader, receive(leader, TWO, new ReplicaMessage.Began(1, 0)), 0);
    append(leader, 5);
    flushed(leader, 0, 5);

    assertThat(receive(leader, TWO, new ReplicaMessage.FollowerAck(1, true, 5)))
        .contains(send(TWO, new ReplicaMessage.CommitAdvanced(1, 5)));
  }

  @Test
  void idlePartitionSendsNoMessages() {
    Replica leader = leading(1);
    for (NodeId node : List.of(TWO, THREE, LEARNER)) {
      receive(leader, node, new ReplicaMessage.Began(1, 0));
      receive(leader, node, new ReplicaMessage.FollowerAck(1, true, 0));
    }
    tick(leader, 0);
    assertThat(tick(leader, 200))
        .containsExactly(new ReplicaEffect.InSync(1, Set.of(SELF, TWO, THREE, LEARNER)));

    assertThat(leader.idle()).isTrue();
    for (long now = 250; now < 60_000; now += 50) {
      assertThat(tick(leader, now)).isEmpty();
    }
  }

  @Test
  void beginIsResentWhenAcknowledgmentTimesOut() {
    Replica leader = leading(1);
    receive(leader, TWO, new ReplicaMessage.Began(1, 0));
    append(leader, 5);

    assertThat(tick(leader, 900))
        .doesNotContain(send(TWO, new ReplicaMessage.Begin(1, leader.history())));
    assertThat(tick(leader, 1_000))
        .contains(send(TWO, new ReplicaMessage.Begin(1, leader.history())));
  }

  @Test
  void beginIsResentAfterReconnect() {
    Replica leader = leading(1);
    receive(leader, TWO, new ReplicaMessage.Began(1, 0));

    assertThat(leader.step(new ReplicaEvent.PeerConnected(TWO)))
        .containsExactly(send(TWO, new ReplicaMessage.Begin(1, EpochHistory.EMPTY)));
  }

  @Test
  void followerBehindLogStartOffsetIsReset() {
    Replica leader = with(new ReplicaState(1, 1), log(1, 10));
    appoint(leader, appointed(2, SELF));
    leader.step(new ReplicaEvent.StartMoved(6));

    assertThat(receive(leader, TWO, new ReplicaMessage.Began(2, 4)))
        .containsExactly(send(TWO, new ReplicaMessage.ResetLog(2, 6)));
  }

  @Test
  void commitRequiresConfiguredQuorum() {
    Replica leader = fresh();
    appoint(
        leader,
        new Appointment(1, SELF, THIS_INCARNATION, List.of(SELF, TWO, THREE), List.of(), 3));
    persisted(leader, 1, 1);
    append(leader, 5);
    flushed(leader, 0, 5);

    receive(leader, TWO, new ReplicaMessage.FollowerAck(1, true, 5));
    assertThat(leader.highWatermark()).isZero();
    receive(leader, THREE, new ReplicaMessage.FollowerAck(1, true, 4));
    assertThat(leader.highWatermark()).isEqualTo(4);
  }

  @Test
  void learnerCanBeAddedWithinEpoch() {
    Replica leader = leading(1);
    var four = new NodeId(4);
    var more =
        new Appointment(
            1, SELF, THIS_INCARNATION, List.of(SELF, TWO, THREE), List.of(LEARNER, four), 2);

    assertThat(appoint(leader, more))
        .containsExactly(send(four, new ReplicaMessage.Begin(1, EpochHistory.EMPTY)));
  }
}
