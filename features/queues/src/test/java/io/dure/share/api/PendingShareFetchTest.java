package io.dure.share.api;

import static io.dure.broker.fetch.PendingFetch.REJECTION_PAUSE_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.dure.broker.quota.QuotaKind;
import io.dure.memory.Budget;
import io.dure.share.core.ShareError;
import io.dure.share.host.Deliveries.Demand;
import io.dure.wire.WireError;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.junit.jupiter.api.Test;

class PendingShareFetchTest extends ShareFetchFixture {
  @Test
  void acquiresAtOnceButRespondsOnlyAfterBothCommits() {
    connection.open(0);
    deliveries.offer(0, 4);
    deliveries.holdsCommits = true;
    var reply = connection.submit(fetchAcknowledging(1, ACCEPT));
    assertThat(deliveries.calls).containsExactly("acknowledge 0", "acquire 0");
    cluster.loop.turn();
    deliveries.commit();
    cluster.loop.turn();
    assertThat(reply.isOpen()).isTrue();
    deliveries.commit();
    cluster.loop.turn();
    assertThat(reply.get().acquisitionLockTimeoutMs()).isEqualTo(30_000);
    assertThat(partitions(reply).getFirst().acquiredRecords())
        .containsExactly(new AcquiredRecords().setLastOffset(3).setDeliveryCount((short) 2));
  }

  @Test
  void copiedRecordsAreCountedUntilTheResponseIsSent() {
    deliveries.offer(0, 4);
    deliveries.holdsCommits = true;
    connection.send(fetch(0, 0));
    assertThat(memory.of(Budget.RESPONSES).usedBytes()).isEqualTo(4);
    deliveries.commit();
    cluster.loop.turn();
    assertThat(memory.of(Budget.RESPONSES).usedBytes()).isZero();
  }

  @Test
  void deadlineDoesNotOvertakeAnAcknowledgement() {
    connection.open(0);
    deliveries.holdsCommits = true;
    var reply = connection.send(fetchAcknowledging(1, ACCEPT));
    cluster.loop.advance(WAIT_MS);
    assertThat(reply.isOpen()).isTrue();
    deliveries.commit();
    cluster.loop.turn();
    assertThat(summary(reply)).containsExactly("0: 0");
  }

  @Test
  void laterPartitionsGetTheRemainingLimits() {
    deliveries.offer(0, 4);
    deliveries.offer(3, 20);
    deliveries.offer(6, 20);
    var reply = connection.send(fetch(0, 0, 3, 6).setMaxBytes(5_000).setShareAcquireMode((byte) 1));
    assertThat(summary(reply)).containsExactly("0: 4", "3: 6", "6: 0");
    assertThat(deliveries.demands)
        .extracting(
            Demand::maxRecords,
            Demand::maxBytes,
            Demand::minBytes,
            Demand::rangeRecords,
            Demand::isExact)
        .containsExactly(tuple(10, 5_000, 1, 5, true), tuple(6, 4_600, 0, 5, true));
  }

  @Test
  void exhaustedByteLimitEndsTheVisit() {
    deliveries.offer(0, 4);
    deliveries.offer(3, 4);
    assertThat(summary(connection.send(fetch(0, 0, 3).setMaxBytes(400))))
        .containsExactly("0: 4", "3: 0");
  }

  @Test
  void suspectRecordsHaveAResponseOfTheirOwn() {
    connection.open(0, 3, 6);
    deliveries.suspect.add(3);
    deliveries.offer(0, 2);
    deliveries.offer(3, 1);
    deliveries.offer(6, 2);
    assertThat(summary(connection.send(fetch(1)))).containsExactly("0: 2");
    deliveries.offer(0, 2);
    assertThat(summary(connection.send(fetch(2)))).containsExactly("3: 1");
    assertThat(summary(connection.send(fetch(3)))).containsExactly("6: 2", "0: 2");
  }

  @Test
  void busyPartitionsTakeTurns() {
    connection.open(0, 3, 6);
    deliveries.offer(0, 100);
    deliveries.offer(3, 100);
    for (int epoch = 1; epoch < 9; epoch += 4) {
      assertThat(summary(connection.send(fetch(epoch)))).containsExactly("0: 10");
      connection.send(acknowledge(epoch + 1, 0));
      assertThat(summary(connection.send(fetch(epoch + 2)))).containsExactly("3: 10");
      connection.send(acknowledge(epoch + 3, 0));
    }
  }

  @Test
  void waitingFetchRetriesOnlyThePartitionThatSignals() {
    connection.open(0, 3, 6);
    int timers = cluster.loop.timers();
    var reply = connection.send(fetch(1));
    assertThat(reply.isOpen()).isTrue();
    deliveries.offer(3, 2);
    cluster.loop.turn();
    assertThat(summary(reply)).containsExactly("3: 2");
    deliveries.offer(0, 2);
    cluster.loop.turn();
    assertThat(deliveries.calls)
        .containsExactly("acquire 0", "acquire 3", "acquire 6", "acquire 3");
    assertThat(cluster.loop.timers()).isEqualTo(timers);
  }

  @Test
  void signalDuringTheVisitIsNotLost() {
    var reply = connection.submit(fetch(0, 0, 3));
    deliveries.offer(0, 2);
    cluster.loop.turn();
    assertThat(summary(reply)).containsExactly("0: 2", "3: 0");
  }

  @Test
  void deadlineLiftsTheMinimum() {
    deliveries.offer(0, 2);
    var reply = connection.send(fetch(0, 0).setMinBytes(1_000));
    cluster.loop.advance(WAIT_MS - 1);
    assertThat(reply.isOpen()).isTrue();
    cluster.loop.advance(1);
    assertThat(summary(reply)).containsExactly("0: 2");
  }

  @Test
  void incrementalResponseOmitsUnchangedPartitions() {
    connection.open(0, 3);
    assertThat(summary(connection.send(fetch(1, 0, 6).setMaxWaitMs(0)))).containsExactly("6: 0");
    assertThat(summary(connection.send(fetch(2).setMaxWaitMs(0)))).isEmpty();
  }

  @Test
  void unconfirmedRecordsAreNotSent() {
    deliveries.offer(0, 2);
    deliveries.confirms = false;
    var reply = connection.send(fetch(0, 0));
    assertThat(reply.isOpen()).isTrue();
    cluster.loop.advance(REJECTION_PAUSE_MS);
    assertThat(summary(reply)).containsExactly("0: 0");
    assertThat(partitions(reply).getFirst().acquiredRecords()).isEmpty();
    assertThat(deliveries.calls).containsExactly("acquire 0");
  }

  @Test
  void anotherRequestEndsTheWaitWithoutAcquiring() {
    deliveries.offer(0, 2);
    var reply = connection.send(fetch(0, 0).setMinBytes(1_000));
    connection.awaited.run();
    assertThat(summary(reply)).containsExactly("0: 0");
    assertThat(deliveries.calls).containsExactly("acquire 0");
  }

  @Test
  void disconnectDuringAnAcquisitionAbandonsItAndAcquiresNoMore() {
    deliveries.offer(0, 2);
    deliveries.offer(3, 2);
    var reply = connection.submit(fetch(0, 0, 3));
    connection.close();
    cluster.loop.turn();
    assertThat(summary(reply)).containsExactly("0: 0", "3: 0");
    assertThat(deliveries.calls)
        .containsExactly("acquire 0", "release 0 of a", "release 3 of a", "abandon 0");
  }

  @Test
  void fetchOfReplacedSessionAcquiresNothing() {
    var reply = connection.send(fetch(0, 0));
    new Connection().open(0);
    deliveries.offer(0, 2);
    cluster.loop.turn();
    assertThat(summary(reply)).containsExactly("0: 0");
    assertThat(deliveries.calls).containsExactly("acquire 0");
  }

  @Test
  void failureIsReportedAfterAPauseAndDoesNotDelayRecords() {
    deliveries.failures.put(0, new ShareError(WireError.NOT_LEADER_OR_FOLLOWER, "Not ready."));
    var reply = connection.send(fetch(0, 0, 3));
    cluster.loop.advance(REJECTION_PAUSE_MS - 1);
    assertThat(reply.isOpen()).isTrue();
    cluster.loop.advance(1);
    assertThat(summary(reply)).containsExactly("0: NOT_LEADER_OR_FOLLOWER", "3: 0");
    assertThat(partitions(reply).getFirst().currentLeader().leaderId()).isEqualTo(-1);
    deliveries.offer(3, 2);
    assertThat(summary(connection.send(fetch(1))))
        .containsExactly("0: NOT_LEADER_OR_FOLLOWER", "3: 2");
  }

  @Test
  void failureDuringTheWaitShortensIt() {
    var reply = connection.send(fetch(0, 0));
    deliveries.failures.put(0, new ShareError(WireError.KAFKA_STORAGE_ERROR, "Unreadable."));
    deliveries.offer(0, 1);
    cluster.loop.advance(REJECTION_PAUSE_MS);
    assertThat(summary(reply)).containsExactly("0: KAFKA_STORAGE_ERROR");
  }

  @Test
  void partitionOfAnotherBrokerIsRedirectedAtOnce() {
    var reply = connection.send(fetch(0, 0, 1));
    assertThat(summary(reply)).containsExactly("0: 0", "1: NOT_LEADER_OR_FOLLOWER");
    assertThat(partitions(reply).getLast().currentLeader().leaderId()).isEqualTo(2);
    assertThat(partitions(reply).getLast().currentLeader().leaderEpoch()).isEqualTo(5);
    assertThat(reply.get().nodeEndpoints().find(2).host()).isEqualTo("host2");
    assertThat(deliveries.calls).containsExactly("acquire 0");
  }

  @Test
  void unknownPartitionDoesNotEndTheWait() {
    var reply = connection.send(fetch(0, 0, 7, -1));
    cluster.loop.advance(WAIT_MS - 1);
    assertThat(reply.isOpen()).isTrue();
    cluster.loop.advance(1);
    assertThat(summary(reply))
        .containsExactly("0: 0", "7: UNKNOWN_TOPIC_OR_PARTITION", "-1: UNKNOWN_TOPIC_OR_PARTITION");
  }

  @Test
  void throttledClientAcknowledgesButAcquiresNothing() {
    cluster.limit(QuotaKind.FETCH, 50);
    deliveries.offer(0, 100);
    var first = connection.send(fetch(0, 0));
    assertThat(summary(first)).containsExactly("0: 10");
    assertThat(first.get().throttleTimeMs()).isPositive().isEqualTo((int) connection.pausedMs);
    var second = connection.send(fetchAcknowledging(1, ACCEPT));
    assertThat(second.get().throttleTimeMs()).isPositive();
    assertThat(deliveries.calls).containsExactly("acquire 0", "acknowledge 0");
  }

  @Test
  void recordsAreAbandonedIfTheQuotaIsExceededMeanwhile() {
    cluster.limit(QuotaKind.FETCH, 50);
    var waiting = connection.send(fetch(0, 0));
    deliveries.offer(3, 10);
    new Connection().send(fetch(0, 3).setMemberId("b"));
    deliveries.offer(0, 10);
    cluster.loop.turn();
    assertThat(summary(waiting)).containsExactly("0: 0");
    assertThat(waiting.get().throttleTimeMs()).isPositive();
    assertThat(deliveries.calls).endsWith("acquire 0", "abandon 0");
    assertThat(fetchedBytes.keySet()).extracting(it -> it.index()).containsExactly(3);
  }
}
