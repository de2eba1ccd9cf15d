package io.dure.replication;

import static io.dure.replication.ReplicaFixture.TWO;
import static io.dure.replication.ReplicaFixture.flushed;
import static io.dure.replication.ReplicaFixture.log;
import static io.dure.replication.ReplicaFixture.persist;
import static io.dure.replication.ReplicaFixture.persisted;
import static io.dure.replication.ReplicaFixture.receive;
import static io.dure.replication.ReplicaFixture.records;
import static io.dure.replication.ReplicaFixture.send;
import static io.dure.replication.ReplicaState.INCOMPLETE;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Tests that a follower that discards committed records is incomplete until it has replicated them
 * again.
 */
class DiscardLogTest {
  private static final ReplicaMessage BEGIN = new ReplicaMessage.Begin(1, log(1, 50));
  private static final ReplicaMessage RESET = new ReplicaMessage.ResetLog(1, 0);

  private static Replica joinedFollower() {
    var replica =
        new Replica(
            ReplicaFixture.SELF,
            ReplicaFixture.THIS_INCARNATION,
            new ReplicaState(1, 1),
            1,
            log(1, 10),
            10,
            ReplicaSettings.DEFAULT);
    receive(replica, TWO, new ReplicaMessage.Begin(1, log(1, 10)));
    return replica;
  }

  @Test
  void logIsDroppedOnlyAfterReplicaIsDurablyIncomplete() {
    Replica replica = joinedFollower();

    assertThat(replica.discardLog()).containsExactly(persist(1, INCOMPLETE));
    assertThat(receive(replica, TWO, BEGIN)).isEmpty();
    assertThat(receive(replica, TWO, RESET)).isEmpty();

    assertThat(persisted(replica, 1, INCOMPLETE))
        .containsExactly(send(TWO, new ReplicaMessage.Follow(1)));
    assertThat(receive(replica, TWO, BEGIN))
        .containsExactly(send(TWO, new ReplicaMessage.Began(1, -1)));
    assertThat(receive(replica, TWO, RESET))
        .contains(new ReplicaEffect.Reset(0, ReplicaMessage.NO_PRODUCERS));
  }

  @Test
  void replicaJoinsAgainOnlyWithTheLeadersCurrentLog() {
    Replica replica = joinedFollower();
    assertThat(replica.discardLog()).isNotEmpty();
    persisted(replica, 1, INCOMPLETE);
    receive(replica, TWO, BEGIN);
    receive(replica, TWO, RESET);

    receive(replica, TWO, new ReplicaMessage.Append(1, records(1, 0, 49), 50));
    assertThat(flushed(replica, 1, 49)).doesNotContain(persist(1, 1));
    receive(replica, TWO, new ReplicaMessage.Append(1, records(1, 49, 50), 50));
    assertThat(flushed(replica, 1, 50)).contains(persist(1, 1));
  }
}
