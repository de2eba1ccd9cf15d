package io.dure.share.api;

import static io.dure.memory.Budget.FETCH_SESSIONS;
import static io.dure.wire.WireError.INVALID_SHARE_SESSION_EPOCH;
import static io.dure.wire.WireError.NONE;
import static io.dure.wire.WireError.SHARE_SESSION_LIMIT_REACHED;
import static io.dure.wire.WireError.SHARE_SESSION_NOT_FOUND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.ForgottenTopic;
import org.junit.jupiter.api.Test;

class ShareSessionsTest extends ShareFetchFixture {
  @Test
  void bothRequestsAdvanceTheEpochAndRejectedOnesDoNot() {
    assertThat(connection.errorOf(fetch(1))).isEqualTo(SHARE_SESSION_NOT_FOUND);
    assertThat(connection.errorOf(fetch(-1))).isEqualTo(SHARE_SESSION_NOT_FOUND);
    connection.open(0);
    assertThat(connection.errorOf(fetch(2))).isEqualTo(INVALID_SHARE_SESSION_EPOCH);
    assertThat(connection.errorOf(fetch(1))).isEqualTo(NONE);
    assertThat(connection.send(acknowledge(0, 0)).get().errorCode())
        .isEqualTo(INVALID_SHARE_SESSION_EPOCH.code());
    assertThat(connection.send(acknowledge(2, 0)).get().errorCode()).isZero();
    assertThat(connection.errorOf(fetch(2))).isEqualTo(INVALID_SHARE_SESSION_EPOCH);
    assertThat(connection.errorOf(fetch(3))).isEqualTo(NONE);
    assertThat(connection.errorOf(fetch(4).setGroupId("others")))
        .isEqualTo(SHARE_SESSION_NOT_FOUND);
  }

  @Test
  void finalFetchAcknowledgesAndThenReleasesWithoutAcquiring() {
    connection.open(0, 3);
    deliveries.offer(0, 5);
    assertThat(summary(connection.send(fetchAcknowledging(-1, ACCEPT)))).containsExactly("0: 0");
    assertThat(deliveries.calls)
        .containsExactly("acknowledge 0", "release 0 of a", "release 3 of a");
    assertThat(connection.errorOf(fetch(1))).isEqualTo(SHARE_SESSION_NOT_FOUND);
    assertThat(memory.of(FETCH_SESSIONS).usedBytes()).isZero();
  }

  @Test
  void finalAcknowledgementEndsTheSessionOnce() {
    connection.open(0);
    connection.send(acknowledge(-1, 0, batch(0, 9, ACCEPT)));
    assertThat(deliveries.calls).containsExactly("acknowledge 0", "release 0 of a");
    connection.close();
    assertThat(deliveries.calls).hasSize(2);
  }

  @Test
  void disconnectEndsEverySessionOfThatConnectionOnly() {
    connection.open(0);
    connection.send(fetch(0, 3).setMemberId("b").setMaxRecords(0));
    new Connection().send(fetch(0, 0).setMemberId("c").setMaxRecords(0));
    connection.close();
    assertThat(deliveries.calls).containsExactlyInAnyOrder("release 0 of a", "release 3 of b");
  }

  @Test
  void lateDisconnectOfOldConnectionKeepsTheNewSessionAndItsRecords() {
    connection.open(0, 3);
    var next = new Connection();
    next.open(0);
    connection.close();
    assertThat(deliveries.calls).isEmpty();
    assertThat(next.errorOf(fetch(1).setMaxRecords(0))).isEqualTo(NONE);
    next.close();
    assertThat(deliveries.calls).containsExactly("release 0 of a", "release 3 of a");
    assertThat(memory.of(FETCH_SESSIONS).usedBytes()).isZero();
  }

  @Test
  void forgottenPartitionKeepsItsRecordsUntilTheSessionEnds() {
    connection.open(0, 3);
    ShareFetchRequestData request = fetchAcknowledging(1, ACCEPT).setMaxWaitMs(0);
    request
        .forgottenTopicsData()
        .add(new ForgottenTopic().setTopicId(orders).setPartitions(List.of(0)));
    connection.send(request);
    assertThat(deliveries.calls).containsExactly("acknowledge 0", "acquire 3");
    connection.close();
    assertThat(deliveries.calls).contains("release 0 of a", "release 3 of a");
  }

  @Test
  void sessionAboveTheLimitIsRejectedAfterTheWaitTime() {
    for (int i = 0; i < MAX_SESSIONS; i++) {
      assertThat(connection.errorOf(fetch(0, 0).setMemberId("m" + i))).isEqualTo(NONE);
    }
    var other = new Connection();
    var reply = other.send(fetch(0, 0));
    assertThat(reply.isOpen()).isTrue();
    cluster.loop.advance(WAIT_MS);
    assertThat(reply.get().errorCode()).isEqualTo(SHARE_SESSION_LIMIT_REACHED.code());
    assertThat(connection.errorOf(fetch(0, 0).setMemberId("m0"))).isEqualTo(NONE);
    connection.close();
    assertThat(other.errorOf(fetch(0, 0))).isEqualTo(NONE);
  }

  @Test
  void sessionsStayWithinTheirMemory() {
    int[] many = IntStream.range(0, 1_000).toArray();
    assertThat(connection.errorOf(fetch(0, many))).isEqualTo(SHARE_SESSION_LIMIT_REACHED);
    connection.open(0);
    assertThat(memory.of(FETCH_SESSIONS).usedBytes()).isPositive();
    assertThat(connection.errorOf(fetch(1, many))).isEqualTo(SHARE_SESSION_LIMIT_REACHED);
    assertThat(deliveries.calls).containsExactly("release 0 of a");
    assertThat(memory.of(FETCH_SESSIONS).usedBytes()).isZero();
    assertThat(memory.of(FETCH_SESSIONS).rejections()).isEqualTo(2);
  }

  @Test
  void connectionMayBeIdleForTheLockDuration() {
    connection.open(0);

    assertThat(connection.allowedIdleMs).isEqualTo(30_000);
  }

  @Test
  void idleSessionExpiresAndLeavesNoTimer() {
    int timers = cluster.loop.timers();
    connection.open(0);
    cluster.loop.advance(ShareSessions.MAX_IDLE_MS);
    connection.send(acknowledge(1, 0));
    cluster.loop.advance(ShareSessions.MAX_IDLE_MS);
    assertThat(deliveries.calls).isEmpty();
    cluster.loop.advance(ShareSessions.CHECK_INTERVAL_MS);
    assertThat(deliveries.calls).containsExactly("release 0 of a");
    assertThat(cluster.loop.timers()).isEqualTo(timers);
  }
}
