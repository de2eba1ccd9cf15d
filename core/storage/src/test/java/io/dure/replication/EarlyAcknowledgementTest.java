package io.dure.replication;

import static io.dure.replication.ReplicaFixture.SELF;
import static io.dure.replication.ReplicaFixture.append;
import static io.dure.replication.ReplicaFixture.appoint;
import static io.dure.replication.ReplicaFixture.appointed;
import static io.dure.replication.ReplicaFixture.flushed;
import static io.dure.replication.ReplicaFixture.leading;
import static io.dure.replication.ReplicaFixture.persist;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EarlyAcknowledgementTest {
  @Test
  void nextEpochIsJoinedOnlyWhenTheLogIsFlushed() {
    Replica replica = leading(1);
    append(replica, 10);
    replica.step(new ReplicaEvent.AcknowledgedEarly(0, 10));
    assertThat(replica.flushedEnd()).isEqualTo(10);

    assertThat(appoint(replica, appointed(2, SELF))).doesNotContain(persist(2, 2));
    assertThat(flushed(replica, 0, 9)).doesNotContain(persist(2, 2));
    assertThat(flushed(replica, 0, 10)).contains(persist(2, 2));
  }
}
