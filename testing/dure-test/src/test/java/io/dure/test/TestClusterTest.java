package io.dure.test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests typical uses of the library. */
class TestClusterTest {
  @RegisterExtension
  static final DureExtension KAFKA = new DureExtension(TestCluster.of(3).topic("orders", 3));

  @Test
  void recordsSurviveLeaderFailure() throws Exception {
    TestCluster kafka = KAFKA.cluster();
    String topic = KAFKA.name("payments");
    kafka.createTopic(topic, 1);
    try (var producer = kafka.producer()) {
      for (int i = 0; i < 100; i++) {
        producer.send(new ProducerRecord<>(topic, "payment " + i)).get();
      }
      TestBroker leader = kafka.leaderOf(topic, 0);
      leader.kill();
      assertFalse(leader.isAlive());
      producer.send(new ProducerRecord<>(topic, "after failover")).get();
      assertNotEquals(leader.id(), kafka.leaderOf(topic, 0).id());
      leader.restart();
    }
    assertEquals(101, kafka.records(topic).size());
  }

  @Test
  void schemaRegistryIsServedOnRequest() throws Exception {
    try (TestCluster kafka = TestCluster.of(1).withSchemaRegistry().start();
        var subjects = URI.create(kafka.schemaRegistryUrl() + "/subjects").toURL().openStream()) {
      assertEquals("[]", new String(subjects.readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  @Test
  void frozenBrokerDoesNotBlockClients() throws Exception {
    TestCluster kafka = KAFKA.cluster();
    String topic = KAFKA.name("frozen");
    kafka.createTopic(topic, 1);
    kafka.broker(2).freeze();
    try (var producer = kafka.producer()) {
      producer.send(new ProducerRecord<>(topic, "taken")).get();
    } finally {
      kafka.broker(2).thaw();
    }
    try (var consumer = kafka.consumer(KAFKA.name("readers"))) {
      consumer.subscribe(List.of(topic));
      int read = 0;
      long untilNs = System.nanoTime() + Duration.ofSeconds(30).toNanos();
      while (read == 0 && System.nanoTime() < untilNs) {
        read += consumer.poll(Duration.ofMillis(200)).count();
      }
      assertEquals(1, read);
    }
  }

  @Test
  void equalConfigurationsShareCluster() {
    assertSame(KAFKA.cluster(), TestCluster.of(3).topic("orders", 3).shared());
    assertEquals(KAFKA.bootstrapServers(), System.getProperty("spring.kafka.bootstrap-servers"));
    assertTrue(KAFKA.cluster().records("orders").isEmpty());
  }

  @Test
  void closeStopsBrokersAndDeletesData() {
    TestCluster one = TestCluster.of(1).topic("t", 1).start();
    try (one) {
      assertEquals(1, one.leaderOf("t", 0).id());
      assertTrue(Files.exists(one.folder()));
    }
    assertFalse(one.broker(1).isAlive());
    assertFalse(Files.exists(one.folder()));
  }

  @Test
  void isolatedLeaderIsReplaced() throws Exception {
    try (TestCluster kafka = TestCluster.of(3).topic("t", 1).withBreakableNetwork().start()) {
      var producer = kafka.producer();
      producer.send(new ProducerRecord<>("t", "before")).get();
      int leader = kafka.leaderOf("t", 0).id();
      for (int other = 1; other <= 3; other++) {
        if (other != leader) {
          kafka.cut(leader, other);
        }
      }
      producer.send(new ProducerRecord<>("t", "during")).get();
      kafka.mend();
      kafka.loseRequests(ApiKeys.PRODUCE, 2);
      producer.send(new ProducerRecord<>("t", "after")).get();

      assertEquals(
          List.of("before", "during", "after"),
          kafka.records("t").stream().map(ConsumerRecord::value).toList());
    }
  }

  @Test
  void rejectedRequestIsNotForwardedAndIsRetried() throws Exception {
    try (TestCluster kafka = TestCluster.of(1).topic("t", 1).withBreakableNetwork().start()) {
      kafka.refuseRequests(ApiKeys.PRODUCE, Errors.NOT_ENOUGH_REPLICAS, 2);
      var producer = kafka.producer();
      producer.send(new ProducerRecord<>("t", "one")).get();

      kafka.refuseRequests(ApiKeys.PRODUCE, Errors.RECORD_LIST_TOO_LARGE, 1);
      var rejected = producer.send(new ProducerRecord<>("t", "two"));
      var failure = assertThrows(ExecutionException.class, rejected::get);

      assertInstanceOf(RecordBatchTooLargeException.class, failure.getCause());
      assertEquals(List.of("one"), kafka.records("t").stream().map(ConsumerRecord::value).toList());
    }
  }

  @Test
  void recordsExpireWhenClockIsAdvanced() throws Exception {
    try (TestCluster kafka = TestCluster.of(3).topic("t", 1).start()) {
      var producer = kafka.producer();
      producer.send(new ProducerRecord<>("t", "before expiry")).get();

      kafka.passTime(Duration.ofDays(8)); // the default of log.retention.hours is a week

      long untilNs = System.nanoTime() + Duration.ofSeconds(60).toNanos();
      while (!kafka.records("t").isEmpty() && System.nanoTime() < untilNs) {
        Thread.sleep(200);
      }
      assertEquals(List.of(), kafka.records("t"));
      producer.send(new ProducerRecord<>("t", "after expiry")).get();
    }
  }
}
