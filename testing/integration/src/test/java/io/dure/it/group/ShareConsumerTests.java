package io.dure.it.group;

import static io.dure.it.fixture.ShareQueue.accept;
import static io.dure.it.fixture.ShareQueue.hold;
import static io.dure.it.fixture.ShareQueue.process;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ShareQueue;
import io.dure.it.fixture.ShareQueue.Delivery;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/**
 * Tests share groups with the unmodified share consumer. These tests are an interface so that they
 * can use the brokers of another test class.
 */
interface ShareConsumerTests {
  /** Returns the addresses of a running cluster. */
  String bootstrap();

  /**
   * The client sends implicit acknowledgements with its next fetch. Single polls ensure that no
   * earlier fetch returns the third record, after which the client would not fetch again.
   */
  @Test
  default void shareConsumerAcknowledgesImplicitly() throws Exception {
    try (var queue = new ShareQueue(bootstrap(), "implicit")) {
      queue.create();
      queue.send("a", "b");
      var consumer = queue.consumer("share.acknowledgement.mode=implicit");
      assertThat(hold(consumer)).extracting(ConsumerRecord::value).containsExactly("a", "b");
      assertThat(queue.awaitStatus(it -> it.inFlight() == 2).summary().start()).isZero();

      queue.send("c");
      assertThat(hold(consumer)).extracting(ConsumerRecord::value).containsExactly("c");
      assertThat(queue.awaitCompleted(2).start()).isEqualTo(2);
    }
  }

  @Test
  default void recordOfGroupWithoutSettingsSurvivesTheDeliveryLimit() throws Exception {
    try (var queue = new ShareQueue(bootstrap(), "outage")) {
      queue.create();
      queue.send("job");
      var consumer = queue.consumer();

      process(consumer, 5, _ -> RELEASE);

      assertThat(queue.awaitStatus(it -> it.problem().isPresent()).problem().orElseThrow())
          .contains("offset 0 has failed 5 times");
      assertThat(accept(consumer, 1)).hasToString("[job#6]");
      assertThat(queue.awaitCompleted(1).failed()).isZero();
    }
  }

  @Test
  default void releasedRecordIsRetriedWithDelayAndThenDeadLettered() throws Exception {
    try (var queue = new ShareQueue(bootstrap(), "retried")) {
      queue.enableDeadLetters();
      queue.configure("share.retry.delay.ms=200", "share.delivery.count.limit=3");
      queue.create();
      var poison = new ProducerRecord<>(queue.name, "key", "poison");
      poison.headers().add("trace", "t1".getBytes(StandardCharsets.UTF_8));
      queue.send(poison);
      queue.send("good", "rejected");

      List<Delivery> deliveries =
          process(
              queue.consumer(),
              5,
              it ->
                  switch (it.value()) {
                    case "poison" -> RELEASE;
                    case "rejected" -> REJECT;
                    default -> ACCEPT;
                  });

      assertThat(deliveries).hasToString("[poison#1, good#1, rejected#1, poison#2, poison#3]");
      assertThat(deliveries.get(3).wallMs() - deliveries.get(0).wallMs()).isGreaterThan(190);
      assertThat(deliveries.get(4).wallMs() - deliveries.get(3).wallMs()).isGreaterThan(390);
      assertThat(queue.awaitCompleted(3).failed()).isEqualTo(2);
      ConsumerRecord<String, String> letter = queue.awaitDeadLetter("poison");
      var topics = queue.admin.describeTopics(List.of(queue.name)).allTopicNames().get();
      String topicId = topics.get(queue.name).topicId().toString();
      assertThat(letter.key()).isEqualTo("key");
      assertThat(letter.headers())
          .extracting(it -> it.key() + "=" + new String(it.value(), StandardCharsets.UTF_8))
          .containsExactlyInAnyOrder(
              "trace=t1",
              "__dlq.errors.topic=retried",
              "__dlq.errors.topic.id=" + topicId,
              "__dlq.errors.partition=0",
              "__dlq.errors.offset=0",
              "__dlq.errors.group=retried",
              "__dlq.errors.delivery.count=3",
              "__dlq.errors.message=Offset delivery count exceeded the threshold.");
    }
  }

  @Test
  default void recordWaitsForEarlierRecordWithItsKey() throws Exception {
    try (var queue = new ShareQueue(bootstrap(), "ordered")) {
      queue.configure("share.ordering=key");
      queue.create();
      queue.send("a1", "a2");
      var slow = queue.consumer();
      List<ConsumerRecord<String, String>> held = hold(slow);
      assertThat(held).extracting(ConsumerRecord::value).containsExactly("a1");

      queue.send("b1", "b2");
      var fast = queue.consumer();
      assertThat(accept(fast, 2)).hasToString("[b1#1, b2#1]");

      slow.acknowledge(held.getFirst(), RELEASE);
      slow.close();
      assertThat(accept(fast, 2)).hasToString("[a1#2, a2#1]");
    }
  }

  @Test
  default void recordIsHiddenUntilItsDeliveryTime() throws Exception {
    try (var queue = new ShareQueue(bootstrap(), "scheduled")) {
      queue.create("share.deliver.later.enable=true");
      queue.sendForLater("tomorrow", System.currentTimeMillis() + Duration.ofDays(1).toMillis());
      queue.send("now");
      var consumer = queue.consumer();
      assertThat(accept(consumer, 1)).hasToString("[now#1]");

      long dueMs = System.currentTimeMillis() + 400;
      queue.sendForLater("soon", dueMs);
      List<Delivery> soon = accept(consumer, 1);
      assertThat(soon).hasToString("[soon#1]");
      assertThat(soon.getFirst().wallMs()).isGreaterThanOrEqualTo(dueMs);
      assertThat(queue.awaitStatus(it -> it.summary().pending() == 1).summary().delayed()).isOne();
    }
  }

  @Test
  default void readCommittedShareGroupSkipsAbortedRecords() throws Exception {
    try (var queue = new ShareQueue(bootstrap(), "transactional");
        var producer = queue.producer("transactional.id=share-writer")) {
      queue.configure("share.isolation.level=read_committed");
      queue.create();
      queue.send("before");
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(queue.name, "aborted")).get();
      var consumer = queue.consumer();
      assertThat(accept(consumer, 1)).hasToString("[before#1]");

      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(queue.name, "committed")).get();
      producer.commitTransaction();
      assertThat(accept(consumer, 1)).hasToString("[committed#1]");
      assertThat(queue.awaitCompleted(4).failed()).isZero();
    }
  }
}
