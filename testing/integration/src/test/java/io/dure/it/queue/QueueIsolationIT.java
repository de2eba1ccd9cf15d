package io.dure.it.queue;

import static io.dure.it.fixture.ShareQueue.accept;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.cli.client.DureAdmin;
import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ShareQueue;
import io.dure.rpc.AdminRequest.DescribeQueue;
import io.dure.test.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One queue does not stop other queues or consumer groups on a broker with a heap of 256 MB. */
@Tag("soak")
@Timeout(600)
class QueueIsolationIT {
  private final int port = FreePorts.next();
  private final List<ShareQueue> queues = new ArrayList<>();
  private BrokerFork broker;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    broker = BrokerFork.start(List.of("-Xmx256m"), "broker", port, directory, List.of());
    broker.awaitReady();
  }

  @AfterEach
  void stop() throws Exception {
    try {
      queues.forEach(ShareQueue::close);
    } finally {
      broker.kill();
    }
  }

  private ShareQueue queue(String name) {
    var queue = new ShareQueue("127.0.0.1:" + port, name);
    queues.add(queue);
    return queue;
  }

  private static void send(ShareQueue queue, int count) {
    try (var producer = queue.producer("linger.ms=100")) {
      for (int i = 0; i < count; i++) {
        var _ = producer.send(new ProducerRecord<>(queue.name, "k" + i % 100, "v"));
      }
    }
  }

  @Test
  void blockedBacklogDoesNotStopAnotherQueueAndIsNamed() throws Exception {
    ShareQueue blocked = queue("blocked");
    blocked.create();
    blocked.configure("share.ordering=key", "share.record.lock.duration.ms=60000");
    send(blocked, 1_000_000);
    assertThat(ShareQueue.hold(blocked.consumer())).hasSize(100);
    var waiting = blocked.consumer();
    ShareQueue.until(
        "a full window",
        () -> {
          waiting.poll(Duration.ofMillis(100));
          return blocked.awaitStatus(_ -> true).problem().isPresent();
        });
    assertThat(blocked.awaitStatus(it -> it.blocked() > 100_000).problem().orElseThrow())
        .contains("Share group blocked holds the most memory");

    ShareQueue other = queue("other");
    other.create("share.deliver.later.enable=true");
    byte[] tomorrow = Long.toString(System.currentTimeMillis() + 86_400_000).getBytes(UTF_8);
    try (var producer = other.producer()) {
      for (int i = 0; i < 5_000; i++) {
        var record = new ProducerRecord<String, String>(other.name, "later");
        record.headers().add("dure-deliver-at", tomorrow);
        var _ = producer.send(record);
      }
    }
    other.send("due");

    assertThat(accept(other.consumer(), 1)).hasToString("[due#1]");
  }

  @Test
  void waitingRetriesLeaveRoomForConsumerGroups() throws Exception {
    int records = 1_300_000;
    ShareQueue retries = queue("retries");
    retries.create();
    retries.configure("share.retry.delay.ms=900000");
    send(retries, records);
    var consumer = retries.consumer();
    for (int received = 0; received < records; ) {
      var polled = consumer.poll(Duration.ofSeconds(1));
      polled.forEach(it ->
          consumer.acknowledge(
              it, it.offset() % 2 == 0 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT));
      received += polled.count();
      if (polled.isEmpty() && retries.awaitStatus(_ -> true).problem().isPresent()) {
        break;
      }
    }
    retries.awaitStatus(it -> it.summary().delayed() > 100_000);

    var offsets = Map.of(retries.partition(), new OffsetAndMetadata(0));
    for (int i = 0; i < 64; i++) {
      retries.admin.alterConsumerGroupOffsets("consumers" + i, offsets).all().get();
    }
  }

  @Test
  void idleGroupsThatDoNotFitAtOnceReceiveANewRecord() throws Exception {
    ShareQueue jobs = queue("jobs");
    jobs.create(new NewTopic("jobs", 100, (short) 1));
    List<String> groups = IntStream.range(0, 100).mapToObj(i -> "idle" + i).toList();
    List<KafkaShareConsumer<String, String>> consumers = new ArrayList<>();
    for (String group : groups) {
      jobs.configure(
          new ConfigResource(ConfigResource.Type.GROUP, group), "share.auto.offset.reset=earliest");
      consumers.add(queue(group).consumer("fetch.max.wait.ms=500"));
      consumers.getLast().subscribe(List.of("jobs"));
    }
    DureAdmin dure = DureAdmin.of(Map.of("bootstrap.servers", "127.0.0.1:" + port), 10_000);
    ShareQueue.until(
        "all groups",
        () -> {
          consumers.forEach(it -> it.poll(Duration.ZERO));
          return jobs.admin.listGroups().all().get().size() == groups.size();
        });
    for (String group : groups) {
      ShareQueue.until(
          "a start offset for every partition",
          () -> {
            consumers.forEach(it -> it.poll(Duration.ZERO));
            return dure.call(new DescribeQueue(group)).partitions().stream()
                    .filter(it -> it.status().isPresent())
                    .count()
                == 100;
          });
    }

    jobs.send(new ProducerRecord<>("jobs", 7, "k", "new"));

    ShareQueue.until(
        "a delivery to every group",
        () -> {
          consumers.removeIf(it -> !it.poll(Duration.ZERO).isEmpty());
          return consumers.isEmpty();
        });
  }
}
