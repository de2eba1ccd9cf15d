package io.dure.it.queue;

import static io.dure.it.fixture.ShareQueue.accept;
import static io.dure.it.fixture.ShareQueue.hold;
import static io.dure.it.fixture.ShareQueue.process;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.SecureFork;
import io.dure.it.fixture.ShareQueue;
import io.dure.it.fixture.ShareQueue.Delivery;
import io.dure.rpc.ShareSummary;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests share groups while operators and the log cleaner change their topics and offsets. */
@Tag("soak")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShareOperationsIT {
  @SuppressWarnings("NullAway.Init")
  private ClusterFork cluster;

  @BeforeAll
  void startThreeBrokers(@TempDir Path directory) {
    cluster =
        ClusterFork.start(
            3,
            directory,
            "auto.create.topics.enable=false",
            "log.retention.check.interval.ms=500",
            "log.cleaner.backoff.ms=200",
            "quota.window.num=1");
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  @Test
  void offsetsRemovedByCompactionAreSkipped() throws Exception {
    int overwritten = 50_000;
    try (var queue = new ShareQueue(cluster.bootstrap(), "compacted")) {
      queue.create("cleanup.policy=compact", "segment.ms=200", "min.cleanable.dirty.ratio=0");
      queue.send("first");
      try (var producer = queue.producer()) {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (int i = 1; i <= overwritten; i++) {
          sent.add(producer.send(new ProducerRecord<>(queue.name, "key", "v" + i)));
        }
        assertThat(sent.getLast().get().offset()).isEqualTo(overwritten);
      }
      ShareQueue.until(
          "compaction",
          () -> {
            queue.send("z"); // rolls the active segment
            return offsetAfterFirst(queue) == overwritten;
          });
      queue.send("last");

      var consumer = queue.consumer();
      List<Delivery> deliveries = new ArrayList<>();
      while (deliveries.stream().noneMatch(it -> it.value().equals("last"))) {
        deliveries.addAll(accept(consumer, 1));
      }

      assertThat(deliveries)
          .filteredOn(it -> !it.value().equals("z"))
          .hasToString("[first#1, v" + overwritten + "#1, last#1]");
      ShareSummary summary = queue.awaitCompleted(deliveries.getLast().offset() + 1);
      assertThat(summary.failed() + summary.deleted()).isZero();
    }
  }

  private long offsetAfterFirst(ShareQueue queue) {
    try (var consumer =
        new KafkaConsumer<>(
            Map.<String, Object>of(
                "bootstrap.servers", cluster.bootstrap(), "fetch.max.wait.ms", 50),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(List.of(queue.partition()));
      consumer.seek(queue.partition(), 1);
      return consumer.poll(ShareQueue.TIMEOUT).iterator().next().offset();
    }
  }

  @Test
  void waitingRecordsRemovedByDeleteRecordsAreCounted() throws Exception {
    try (var queue = new ShareQueue(cluster.bootstrap(), "truncated")) {
      var consumer = withTwoWaitingRecords(queue);

      queue
          .admin
          .deleteRecords(Map.of(queue.partition(), RecordsToDelete.beforeOffset(3)))
          .all()
          .get();
      queue.send("new");

      assertThat(accept(consumer, 1)).hasToString("[new#1]");
      assertThat(queue.awaitCompleted(4).deleted()).isEqualTo(2);
    }
  }

  @Test
  void waitingRecordsRemovedByRetentionAreCountedWithoutConsumer() throws Exception {
    try (var queue = new ShareQueue(cluster.bootstrap(), "expired")) {
      withTwoWaitingRecords(queue).close();

      queue.configure(new ConfigResource(ConfigResource.Type.TOPIC, queue.name), "retention.ms=1");

      assertThat(queue.awaitCompleted(3).deleted()).isEqualTo(2);
    }
  }

  /** Leaves offset 0 waiting for its delivery time, 1 waiting for a retry, and 2 accepted. */
  private static KafkaShareConsumer<String, String> withTwoWaitingRecords(ShareQueue queue)
      throws Exception {
    queue.configure("share.retry.delay.ms=600000", "share.retry.delay.max.ms=600000");
    queue.create("share.deliver.later.enable=true");
    queue.sendForLater("scheduled", System.currentTimeMillis() + 600_000);
    queue.send("released", "accepted");
    var consumer = queue.consumer();
    assertThat(process(consumer, 2, it -> it.value().equals("released") ? RELEASE : ACCEPT))
        .hasToString("[released#1, accepted#1]");
    return consumer;
  }

  @Test
  void offsetResetReplacesStateThatLeaderHasLoaded() throws Exception {
    try (var queue = new ShareQueue(cluster.bootstrap(), "rewound")) {
      var consumer = withTwoWaitingRecords(queue);
      Map<TopicPartition, Long> offsets = Map.of(queue.partition(), 1L);
      assertThatThrownBy(() -> queue.admin.alterShareGroupOffsets(queue.name, offsets).all().get())
          .hasCauseInstanceOf(GroupNotEmptyException.class);
      consumer.close();

      queue.admin.alterShareGroupOffsets(queue.name, offsets).all().get();

      var next = queue.consumer();
      assertThat(accept(next, 2)).hasToString("[released#1, accepted#1]");
      assertThat(queue.awaitCompleted(3).pending()).isZero();
      next.close();

      queue.admin.deleteShareGroups(List.of(queue.name)).all().get();

      assertThat(accept(queue.consumer(), 2)).hasToString("[released#1, accepted#1]");
    }
  }

  @Test
  void restoredTopicKeepsItsDeliveryState() throws Exception {
    try (var queue = new ShareQueue(cluster.bootstrap(), "restored")) {
      queue.create();
      queue.send("released", "accepted");
      var consumer = queue.consumer();
      for (ConsumerRecord<String, String> record : hold(consumer)) {
        consumer.acknowledge(record, record.offset() == 0 ? RELEASE : ACCEPT);
      }
      ShareQueue.commit(consumer);
      consumer.close();

      queue.admin.deleteTopics(List.of(queue.name)).all().get();
      SecureFork.assertSuccess(
          DureProcess.run(cluster.bootstrap(), "", "topic", "restore", queue.name));

      assertThat(accept(queue.consumer(), 1)).hasToString("[released#2]");
      assertThat(queue.awaitCompleted(2).deleted()).isZero();
    }
  }

  @Test
  void runningConsumerStartsAgainInRecreatedTopic() throws Exception {
    try (var queue = new ShareQueue(cluster.bootstrap(), "recreated")) {
      queue.create();
      queue.send("old");
      var consumer = queue.consumer();
      assertThat(accept(consumer, 1)).hasToString("[old#1]");

      queue.admin.deleteTopics(List.of(queue.name)).all().get();
      queue.create();
      try (var producer = queue.producer()) {
        assertThat(producer.send(new ProducerRecord<>(queue.name, "new")).get().offset()).isZero();
      }

      assertThat(accept(consumer, 1)).hasToString("[new#1]");
    }
  }

  @Test
  void fetchQuotaThrottlesOnlyTheLimitedShareConsumer() throws Exception {
    try (var queue = new ShareQueue(cluster.bootstrap(), "limited")) {
      var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "slow"));
      var rate = new ClientQuotaAlteration.Op("consumer_byte_rate", 20_000.0);
      queue
          .admin
          .alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(rate))))
          .all()
          .get();
      queue.create();

      assertThat(throttleTimeMs(queue, "free")).isZero();
      assertThat(throttleTimeMs(queue, "slow")).isPositive();
      assertThat(queue.awaitCompleted(20).failed()).isZero();
    }
  }

  /** Consumes 100 KB and returns the longest throttle time. */
  private static double throttleTimeMs(ShareQueue queue, String clientId) throws Exception {
    for (int i = 0; i < 10; i++) {
      queue.send("x".repeat(10_000));
    }
    try (var consumer = queue.consumer("client.id=" + clientId, "max.poll.records=2")) {
      assertThat(accept(consumer, 10)).extracting(Delivery::count).containsOnly(1);
      return consumer.metrics().entrySet().stream()
          .filter(it -> it.getKey().name().equals("fetch-throttle-time-max"))
          .mapToDouble(it -> (double) it.getValue().metricValue())
          .max()
          .orElseThrow();
    }
  }
}
