package io.dure.test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The first run of each repeated test leaves faults behind, and the second run must not observe
 * them.
 */
class FaultScopesTest {
  @RegisterExtension
  static final DureExtension KAFKA =
      new DureExtension(
          TestCluster.of(3)
              .setting("log.message.timestamp.type", "LogAppendTime")
              .withBreakableNetwork());

  /**
   * Writes a record to a new topic that is replicated on all brokers, and returns the leader's
   * append time.
   */
  private static Instant write() throws Exception {
    String topic = KAFKA.name("orders");
    KAFKA.cluster().createTopic(topic, 1);
    try (var producer = KAFKA.cluster().producer()) {
      return Instant.ofEpochMilli(
          producer.send(new ProducerRecord<>(topic, "a")).get().timestamp());
    }
  }

  @RepeatedTest(2)
  void brokersLinksAndRequestFaultsAreRestored(RepetitionInfo run) throws Exception {
    TestCluster kafka = KAFKA.cluster();
    assertEquals(Set.of(), ClusterFaults.of(kafka).cut());
    write();
    if (run.getCurrentRepetition() == 1) {
      kafka.cut(1, 2);
      kafka.refuseRequests(ApiKeys.PRODUCE, Errors.RECORD_LIST_TOO_LARGE, 100);
      kafka.broker(1).kill();
      kafka.broker(2).kill();
      kafka.broker(3).freeze();
    }
  }

  @RepeatedTest(2)
  void clockIsRestoredAndRecordsAreKept(RepetitionInfo run) throws Exception {
    assertTrue(write().isBefore(Instant.now().plusSeconds(60)));
    assertEquals(1, KAFKA.cluster().records(KAFKA.name("orders")).size());
    if (run.getCurrentRepetition() == 1) {
      KAFKA.cluster().passTime(Duration.ofDays(8));
    }
  }

  @Test
  void clusterWithAdvancedClockIsNotShared() {
    TestCluster.Builder wanted = TestCluster.of(1).setting("num.partitions", 7);
    TestCluster first = wanted.shared();
    assertSame(first, wanted.shared());

    first.passTime(Duration.ofDays(8));

    TestCluster second = wanted.shared();
    assertNotSame(first, second);
    first.broker(1).kill();
    second.broker(1).kill();
  }

  @AfterAll
  static void verifyNestedClassFaultsAreCleared() {
    assertTrue(KAFKA.cluster().broker(3).isAlive());
  }

  @Nested
  class WithFaultsForTheWholeClass {
    @BeforeAll
    static void killABrokerAndRejectWrites() {
      KAFKA.cluster().createTopic("rejected", 1);
      KAFKA.cluster().broker(3).kill();
      KAFKA.cluster().refuseRequests(ApiKeys.PRODUCE, Errors.RECORD_LIST_TOO_LARGE, 100);
    }

    @RepeatedTest(2)
    void faultsFromBeforeAllApplyToEachTest(RepetitionInfo run) {
      TestCluster kafka = KAFKA.cluster();
      assertFalse(kafka.broker(3).isAlive());
      try (var producer = kafka.producer(Map.of("enable.idempotence", false))) {
        var sent = producer.send(new ProducerRecord<>("rejected", "a"));
        assertThrows(ExecutionException.class, sent::get);
      }
      if (run.getCurrentRepetition() == 1) {
        kafka.mend();
        kafka.broker(3).restart();
      }
    }
  }
}
