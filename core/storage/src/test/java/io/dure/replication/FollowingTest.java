package io.dure.replication;

import static io.dure.replication.ReplicaFixture.*;
import static io.dure.replication.ReplicaFixture.SELF;
import static io.dure.replication.ReplicaFixture.THIS_INCARNATION;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.log.format.EpochHistory;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that a follower truncates divergent records, replicates the rest, and joins the epoch when
 * both are durable.
 */
class FollowingTest {
  @Test
  void followerSendsFollowToAppointedLeader() {
    Replica replica = fresh();

    assertThat(appoint(replica, appointed(2, TWO)))
        .containsExactly(persist(2, -1), send(TWO, new ReplicaMessage.Follow(2)));
    assertThat(appoint(replica, appointed(2, TWO))).isEmpty();
  }

  @Test
  void followIsSentAfterElectionOnlyIfBeginIsLate() {
    Replica replica = fresh();
    replica.step(new ReplicaEvent.Fenced(2));

    assertThat(appoint(replica, appointed(2, TWO))).isEmpty();
    assertThat(tick(replica, 200)).containsExactly(send(TWO, new ReplicaMessage.Follow(2)));
  }

  @Test
  void followerAcceptsLeaderBeforeSeeingAppointment() {
    Replica replica = fresh();

    assertThat(receive(replica, TWO, new ReplicaMessage.CommitAdvanced(2, 0)))
        .containsExactly(persist(2, -1), send(TWO, new ReplicaMessage.Follow(2)));
    assertThat(replica.leader()).contains(TWO);
  }

  @Test
  void followerTruncatesDivergentRecords() {
    Replica replica = with(new ReplicaState(2, 2), log(1, 10, 2, 15));

    assertThat(receive(replica, TWO, new ReplicaMessage.Begin(3, log(1, 12))))
        .containsExactly(
            persist(3, 2),
            new ReplicaEffect.Truncate(10),
            send(TWO, new ReplicaMessage.Began(3, 10)),
            send(TWO, new ReplicaMessage.FollowerAck(3, false, 10)));
  }

  @Test
  void repeatedBeginDoesNotTruncateRecordsOfCurrentEpoch() {
    Replica replica = fresh();
    receive(replica, TWO, new ReplicaMessage.Begin(3, EpochHistory.EMPTY));
    receive(replica, TWO, new ReplicaMessage.Append(3, records(3, 0, 8), 0));

    assertThat(receive(replica, TWO, new ReplicaMessage.Begin(3, EpochHistory.EMPTY)))
        .doesNotHaveAnyElementsOfTypes(ReplicaEffect.Truncate.class)
        .contains(send(TWO, new ReplicaMessage.Began(3, 8)));
  }

  /** A flipped bit has changed the epoch of the last batch from 1 to 9. */
  @Test
  void recordsWithWrongEpochStartOffsetAreTruncated() {
    for (EpochHistory leaderLog :
        List.of(log(1, 72), log(1, 72, 9, 80), log(1, 40), log(1, 40, 9, 80))) {
      Replica replica = with(new ReplicaState(9, 1), log(1, 46, 9, 47));

      assertThat(receive(replica, TWO, new ReplicaMessage.Begin(9, leaderLog)))
          .containsSubsequence(persist(9, ReplicaState.INCOMPLETE), new ReplicaEffect.Truncate(46));
      assertThat(replica.history()).isEqualTo(log(1, 46).truncateTo(leaderLog.endOf(1).end()));
    }
  }

  @Test
  void recordsAreKeptWhenEitherLogHasDeletedEpochStart() {
    EpochHistory whole = log(1, 46, 9, 60);
    EpochHistory copiedLate = EpochHistory.emptyAt(50).append(9, 60);
    List<EpochHistory> logs =
        List.of(whole, whole.startAt(48), copiedLate, EpochHistory.emptyAt(60));

    for (EpochHistory own : logs) {
      for (EpochHistory leaderLog : logs) {
        Replica replica = with(new ReplicaState(9, 9), own);

        assertThat(receive(replica, TWO, new ReplicaMessage.Begin(9, leaderLog)))
            .as("%s follows %s", own, leaderLog)
            .doesNotHaveAnyElementsOfTypes(
                ReplicaEffect.Truncate.class, ReplicaEffect.Persist.class);
      }
    }
  }

  /** The metadata that precedes the epoch may still delete this replica. */
  @Test
  void followerJoinsOnlyAfterItsMetadataHasTheEpoch() {
    var replica =
        new Replica(
            SELF,
            THIS_INCARNATION,
            new ReplicaState(1, 1),
            1,
            log(1, 10),
            10,
            ReplicaSettings.DEFAULT);

    assertThat(receive(replica, TWO, new ReplicaMessage.Begin(3, log(1, 10))))
        .contains(send(TWO, new ReplicaMessage.FollowerAck(3, false, 10)))
        .doesNotContain(persist(3, 3));
    assertThat(replica.step(new ReplicaEvent.EpochPublished(2))).doesNotContain(persist(3, 3));
    assertThat(replica.step(new ReplicaEvent.EpochPublished(3))).contains(persist(3, 3));
    assertThat(persisted(replica, 3, 3))
        .contains(send(TWO, new ReplicaMessage.FollowerAck(3, true, 10)));
  }

  @Test
  void followerJoinsOnceLogIsDurableUpToEpochStart() {
    Replica replica = fresh();
    receive(replica, TWO, new ReplicaMessage.Begin(3, log(1, 10)));
    receive(replica, TWO, new ReplicaMessage.Append(3, records(1, 0, 10), 0));
    receive(replica, TWO, new ReplicaMessage.Append(3, records(3, 10, 12), 0));

    assertThat(flushed(replica, 0, 9))
        .containsExactly(send(TWO, new ReplicaMessage.FollowerAck(3, false, 9)));
    assertThat(flushed(replica, 0, 12))
        .containsExactly(persist(3, 3), send(TWO, new ReplicaMessage.FollowerAck(3, false, 12)));
    assertThat(persisted(replica, 3, 3))
        .containsExactly(send(TWO, new ReplicaMessage.FollowerAck(3, true, 12)));
  }

  /** The replica may have been removed and added again, so this log may be about to be deleted. */
  @Test
  void followerJoinsOnlyEpochsInLocalMetadata() {
    var replica =
        new Replica(
            SELF,
            THIS_INCARNATION,
            new ReplicaState(2, 2),
            2,
            log(1, 10),
            10,
            ReplicaSettings.DEFAULT);

    assertThat(receive(replica, TWO, new ReplicaMessage.Begin(3, log(1, 10))))
        .contains(send(TWO, new ReplicaMessage.FollowerAck(3, false, 10)))
        .doesNotContain(persist(3, 3));
    assertThat(appoint(replica, appointed(3, TWO))).containsExactly(persist(3, 3));
    assertThat(persisted(replica, 3, 3))
        .containsExactly(send(TWO, new ReplicaMessage.FollowerAck(3, true, 10)));
  }

  @Test
  void followerDoesNotJoinBeforeTruncationIsDurable() {
    Replica replica = with(new ReplicaState(2, 2), log(1, 10, 2, 15));

    assertThat(receive(replica, TWO, new ReplicaMessage.Begin(3, log(1, 10))))
        .doesNotContain(persist(3, 3));
    assertThat(flushed(replica, 1, 10)).contains(persist(3, 3));
  }

  @Test
  void flushStartedBeforeTruncationIsIgnored() {
    Replica replica = with(new ReplicaState(2, 2), log(1, 10, 2, 15));
    receive(replica, TWO, new ReplicaMessage.Begin(3, log(1, 10)));

    assertThat(flushed(replica, 0, 15)).isEmpty();
    assertThat(replica.flushedEnd()).isEqualTo(10);
  }

  @Test
  void gapIsReportedOnceAndLaterAppendsAreIgnored() {
    Replica replica = fresh();
    receive(replica, TWO, new ReplicaMessage.Begin(3, EpochHistory.EMPTY));

    assertThat(receive(replica, TWO, new ReplicaMessage.Append(3, records(3, 4, 6), 0)))
        .containsExactly(send(TWO, new ReplicaMessage.Began(3, 0)));
    assertThat(receive(replica, TWO, new ReplicaMessage.Append(3, records(3, 6, 8), 0))).isEmpty();
  }

  @Test
  void duplicateAppendIsAcknowledgedAgain() {
    Replica replica = fresh();
    receive(replica, TWO, new ReplicaMessage.Begin(3, EpochHistory.EMPTY));
    receive(replica, TWO, new ReplicaMessage.Append(3, records(3, 0, 5), 0));
    flushed(replica, 0, 5);

    assertThat(receive(replica, TWO, new ReplicaMessage.Append(3, records(3, 0, 5), 0)))
        .containsExactly(send(TWO, new ReplicaMessage.FollowerAck(3, false, 5)));
  }

  @Test
  void followerResetsToLeaderStartAndJoinsOnceDurable() {
    Replica replica = with(new ReplicaState(2, 2), log(1, 10));
    EpochHistory late = EpochHistory.emptyAt(50).append(2, 60);

    assertThat(receive(replica, TWO, new ReplicaMessage.Begin(3, late)))
        .contains(send(TWO, new ReplicaMessage.Began(3, 10)))
        .doesNotHaveAnyElementsOfTypes(ReplicaEffect.Truncate.class);
    assertThat(receive(replica, TWO, new ReplicaMessage.ResetLog(3, 70)))
        .containsExactly(
            new ReplicaEffect.Reset(70, ReplicaMessage.NO_PRODUCERS),
            send(TWO, new ReplicaMessage.Began(3, 70)),
            new ReplicaEffect.Committed(70));
    assertThat(flushed(replica, 1, 70)).contains(persist(3, 3));
  }

  @Test
  void incomparableLogIsKeptUntilReset() {
    Replica replica = with(new ReplicaState(2, 2), log(1, 100));
    EpochHistory late = EpochHistory.emptyAt(50).append(2, 60);

    assertThat(receive(replica, TWO, new ReplicaMessage.Begin(3, late)))
        .containsExactly(persist(3, 2), send(TWO, new ReplicaMessage.Began(3, 49)));
    assertThat(receive(replica, TWO, new ReplicaMessage.ResetLog(3, 50)))
        .contains(new ReplicaEffect.Reset(50, ReplicaMessage.NO_PRODUCERS));
  }

  @Test
  void lateResetIsIgnored() {
    Replica replica = fresh();
    receive(replica, TWO, new ReplicaMessage.Begin(3, EpochHistory.EMPTY));
    receive(replica, TWO, new ReplicaMessage.Append(3, records(3, 0, 80), 0));

    assertThat(receive(replica, TWO, new ReplicaMessage.ResetLog(3, 70))).isEmpty();
  }

  @Test
  void emptyLogStartingAfterEpochStartBelongsToCurrentEpoch() {
    Replica replica = with(new ReplicaState(3, 3), EpochHistory.emptyAt(70));

    assertThat(receive(replica, TWO, new ReplicaMessage.Begin(3, log(1, 50))))
        .containsExactly(
            send(TWO, new ReplicaMessage.Began(3, 70)),
            send(TWO, new ReplicaMessage.FollowerAck(3, true, 70)));
  }

  @Test
  void followerHighWatermarkNeverExceedsLogEnd() {
    Replica replica = fresh();
    receive(replica, TWO, new ReplicaMessage.Begin(3, EpochHistory.EMPTY));

    assertThat(receive(replica, TWO, new ReplicaMessage.Append(3, records(3, 0, 5), 9)))
        .contains(new ReplicaEffect.Committed(5));
    assertThat(receive(replica, TWO, new ReplicaMessage.CommitAdvanced(3, 4))).isEmpty();
  }

  @Test
  void followIsRetriedUntilLeaderSendsBegin() {
    Replica replica = fresh();
    appoint(replica, appointed(2, TWO));

    assertThat(tick(replica, 100)).isEmpty();
    assertThat(tick(replica, 200)).containsExactly(send(TWO, new ReplicaMessage.Follow(2)));
    assertThat(tick(replica, 400)).isEmpty();
    assertThat(tick(replica, 600)).containsExactly(send(TWO, new ReplicaMessage.Follow(2)));
  }

  /**
   * The follower was offline during an unclean election. From its log start offset on it has
   * records that no other replica has, and the leader has records at offsets that the follower has
   * deleted.
   */
  @Test
  void logIsResetWhenLeaderLostCommittedRecords() {
    EpochHistory lost = log(0, 153).startAt(75);
    for (EpochHistory leaderLog : List.of(log(1, 45), log(1, 200), log(0, 60, 1, 200))) {
      Replica replica =
          new Replica(
              SELF,
              THIS_INCARNATION,
              new ReplicaState(0, 0),
              0,
              lost,
              153,
              ReplicaSettings.DEFAULT);

      assertThat(receive(replica, TWO, new ReplicaMessage.Begin(1, leaderLog)))
          .contains(send(TWO, new ReplicaMessage.Began(1, -1)));
      assertThat(receive(replica, TWO, new ReplicaMessage.ResetLog(1, 0)))
          .contains(new ReplicaEffect.Reset(0, ReplicaMessage.NO_PRODUCERS))
          .contains(new ReplicaEffect.Committed(0));
      assertThat(replica.highWatermark()).isZero();
    }
  }

  /** Truncating to the point of divergence would split a batch. */
  @Test
  void logCompactedPastDivergenceIsReset() {
    Replica replica =
        new Replica(
            SELF,
            THIS_INCARNATION,
            new ReplicaState(0, 0),
            0,
            log(0, 500),
            500,
            ReplicaSettings.DEFAULT);
    replica.compactedBefore(470);

    assertThat(receive(replica, TWO, new ReplicaMessage.Begin(1, log(0, 400, 1, 480))))
        .contains(send(TWO, new ReplicaMessage.Began(1, -1)))
        .doesNotHaveAnyElementsOfTypes(ReplicaEffect.Truncate.class);
  }

  @Test
  void logResetInPreviousEpochIsKeptWhenLeaderStartsEarlier() {
    Replica replica =
        new Replica(
            SELF,
            THIS_INCARNATION,
            new ReplicaState(0, 0),
            0,
            log(0, 50),
            50,
            ReplicaSettings.DEFAULT);
    receive(replica, TWO, new ReplicaMessage.Begin(1, log(0, 60, 1, 165).startAt(165)));
    receive(replica, TWO, new ReplicaMessage.ResetLog(1, 165));

    assertThat(receive(replica, THREE, new ReplicaMessage.Begin(2, log(0, 60, 1, 165))))
        .contains(send(THREE, new ReplicaMessage.Began(2, 165)));
  }

  @Test
  void logWithLaterStartThanLeaderIsKept() {
    Replica replica =
        new Replica(
            SELF,
            THIS_INCARNATION,
            new ReplicaState(0, 0),
            0,
            log(0, 153).startAt(75),
            153,
            ReplicaSettings.DEFAULT);

    assertThat(receive(replica, TWO, new ReplicaMessage.Begin(1, log(0, 153, 1, 160))))
        .contains(send(TWO, new ReplicaMessage.Began(1, 153)));
  }
}
