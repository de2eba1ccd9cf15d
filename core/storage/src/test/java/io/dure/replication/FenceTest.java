package io.dure.replication;

import static io.dure.replication.ReplicaFixture.*;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.JoinedEpoch;
import io.dure.log.format.EpochHistory;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a replica responds to a fence only after its rejection of older epochs is durable. */
class FenceTest {
  @Test
  void fenceResponseWaitsUntilEpochIsDurable() {
    Replica replica = with(new ReplicaState(3, 3), log(2, 10, 3, 15));

    assertThat(replica.step(new ReplicaEvent.Fenced(5))).containsExactly(persist(5, 3));
    assertThat(persisted(replica, 5, 3))
        .containsExactly(new ReplicaEffect.RespondToFence(5, 3, 15));
  }

  @Test
  void repeatedFenceGetsSameResponse() {
    Replica replica = with(new ReplicaState(5, 3), log(3, 15));

    assertThat(replica.step(new ReplicaEvent.Fenced(5)))
        .containsExactly(new ReplicaEffect.RespondToFence(5, 3, 15));
  }

  @Test
  void olderFenceReturnsCurrentEpoch() {
    Replica replica = with(new ReplicaState(5, 3), log(3, 15));

    assertThat(replica.step(new ReplicaEvent.Fenced(4)))
        .containsExactly(new ReplicaEffect.RespondToFence(5, 3, 15));
  }

  @Test
  void fencedLeaderResigns() {
    Replica leader = leading(4);

    assertThat(leader.step(new ReplicaEvent.Fenced(5))).contains(new ReplicaEffect.Resigned(4));
    assertThat(leader.role()).isInstanceOf(Role.Unattached.class);
  }

  @Test
  void leaderResignsWhenAReplicaFollowsANewerEpoch() {
    Replica leader = leading(4);

    assertThat(receive(leader, TWO, new ReplicaMessage.Follow(5)))
        .contains(new ReplicaEffect.Resigned(4));
    assertThat(leader.role()).isInstanceOf(Role.Unattached.class);
    assertThat(leader.epoch()).isEqualTo(5);
  }

  @Test
  void fencedFollowerRejectsOldLeader() {
    Replica replica = fresh();
    receive(replica, TWO, new ReplicaMessage.Begin(1, EpochHistory.EMPTY));
    replica.step(new ReplicaEvent.Fenced(2));

    assertThat(receive(replica, TWO, new ReplicaMessage.Append(1, records(1, 0, 5), 0))).isEmpty();
    assertThat(replica.history().end()).isZero();
  }

  @Test
  void epochFoundOnlyInLogIsPersistedBeforeResponse() {
    Replica replica = with(new ReplicaState(5, 5), log(5, 10, 6, 12));

    assertThat(replica.step(new ReplicaEvent.Fenced(6))).containsExactly(persist(6, 5));
    assertThat(persisted(replica, 6, 5))
        .containsExactly(new ReplicaEffect.RespondToFence(6, 5, 12));
  }

  @Test
  void verifiedEpochOfLogReplacesOlderJoinedEpoch() {
    assertThat(reportedEpoch(new ReplicaState(7, 5), 6)).isEqualTo(6);
    assertThat(reportedEpoch(new ReplicaState(7, -1), 6)).isEqualTo(6);
    assertThat(reportedEpoch(new ReplicaState(7, 7), 6)).isEqualTo(7);
  }

  @Test
  void verifiedEpochOfLogDoesNotMakeReplicaComplete() {
    var stored = new ReplicaState(7, 5);

    assertThat(reportedEpoch(stored.withLostTail(), 6)).isEqualTo(JoinedEpoch.ofIncomplete(6));
    assertThat(reportedEpoch(stored.incomplete(), 6)).isEqualTo(ReplicaState.INCOMPLETE);
  }

  @Test
  void epochOfTruncatedRecordsIsNotReported() {
    Replica replica = with(new ReplicaState(7, 5), log(5, 10, 6, 12));
    replica.verifiedThrough(6);

    receive(replica, TWO, new ReplicaMessage.Begin(7, log(5, 20)));

    assertThat(replica.step(new ReplicaEvent.Fenced(7)))
        .containsExactly(new ReplicaEffect.RespondToFence(7, 5, 10));
  }

  private static int reportedEpoch(ReplicaState stored, int verifiedEpoch) {
    Replica replica = with(stored, log(5, 10, 6, 12));
    replica.verifiedThrough(verifiedEpoch);
    List<ReplicaEffect> effects = replica.step(new ReplicaEvent.Fenced(stored.epoch()));
    return ((ReplicaEffect.RespondToFence) effects.getFirst()).joinedEpoch();
  }
}
