package io.dure.cli.demo;

import static io.dure.cli.demo.DemoOutput.duration;
import static io.dure.cli.demo.GuaranteeResults.REACTION_LIMIT_MS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.cli.client.ShareGroups;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The queue in the demo: three workers share the orders, one worker is killed, and one order always
 * fails. Other steps run between {@link #start} and {@link #finish}, during the retry delays.
 */
final class QueueSteps implements AutoCloseable {
  private static final int GUARANTEE = 13;
  private static final String TOPIC = "orders";
  private static final String DEAD_LETTERS = "dlq.orders";
  private static final int PARTITIONS = 3;
  private static final int ORDERS = 60;
  private static final String HELD = "order 0";
  private static final List<Long> DELAYS_MS = List.of(1_000L, 2_000L, 4_000L);

  /** The broker rounds times, and uses another clock. */
  private static final long EARLY_BY_MS = 20;

  private final DemoContext demoContext;
  private final QueueWorkers workers;

  QueueSteps(DemoContext demoContext) {
    this.demoContext = demoContext;
    workers = new QueueWorkers(demoContext.demoBrokers(), TOPIC);
  }

  void start() throws Exception {
    demoContext.beginStep(
        "Sharing a queue among three workers: one is killed, and one order always fails");
    create();
    workers.launchThird();
    try (var producer =
        SetupSteps.stringProducer(demoContext.demoBrokers().bootstrap(), Map.of())) {
      producer.send(new ProducerRecord<>(TOPIC, 0, "0", HELD)).get();
      workers.awaitThirdHoldsRecord();
      workers.startFirstTwo();
      for (int i = 2; i < ORDERS; i++) {
        var _ = producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, "" + i, "order " + i));
      }
      producer.flush();
      // Kafka's share consumer can acquire one more record in the background. Worker 3 may
      // therefore hold a second order, and must be dead before the poison order's deliveries are
      // counted.
      DemoBrokers.await(
          "the other orders are completed",
          () -> workers.hasFailed() || Set.copyOf(workers.accepted()).size() >= ORDERS - 3);
      killThirdWorker();
      producer.send(new ProducerRecord<>(TOPIC, 1, "1", QueueWorkers.POISON)).get();
    }
    demoContext.log("the poison order is retried while the next steps run");
  }

  private void killThirdWorker() throws InterruptedException {
    boolean wasLocked = workers.deliveries(HELD).isEmpty();
    long killedNs = System.nanoTime();
    workers.killThird();
    DemoBrokers.await(
        "the order of the killed worker is completed",
        () -> workers.hasFailed() || workers.accepted().contains(HELD));
    workers.requireNoFailure();
    QueueWorkers.Delivery again = workers.deliveries(HELD).getFirst();
    long tookMs = (again.atNs() - killedNs) / 1_000_000;
    demoContext.check(
        GUARANTEE,
        "a killed worker's record goes to another worker",
        new Observation(
                wasLocked && again.count() == 2,
                "delivered again after " + duration(tookMs),
                "worker 3 was killed with SIGKILL; worker %d received delivery %d of its order after %d ms"
                    .formatted(again.worker(), again.count(), tookMs))
            .within(tookMs, REACTION_LIMIT_MS));
  }

  /** Creates the topics and the group's settings. */
  private void create() throws ExecutionException, InterruptedException {
    Admin admin = demoContext.admin();
    admin
        .createTopics(
            List.of(
                new NewTopic(TOPIC, PARTITIONS, (short) 3),
                new NewTopic(DEAD_LETTERS, PARTITIONS, (short) 3)
                    .configs(Map.of("errors.deadletterqueue.group.enable", "true"))))
        .all()
        .get();
    List<AlterConfigOp> settings =
        Stream.of(
                new ConfigEntry("share.retry.delay.ms", DELAYS_MS.getFirst().toString()),
                new ConfigEntry("share.delivery.count.limit", "" + (DELAYS_MS.size() + 1)),
                new ConfigEntry("errors.deadletterqueue.topic.name", DEAD_LETTERS),
                new ConfigEntry("errors.deadletterqueue.copy.record.enable", "true"))
            .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
            .toList();
    var group = new ConfigResource(ConfigResource.Type.GROUP, QueueWorkers.GROUP);
    admin.incrementalAlterConfigs(Map.of(group, settings)).all().get();
    DemoBrokers.await(
        "the queue's partitions have leaders",
        () -> DemoBrokers.partitions(admin, TOPIC).stream().allMatch(p -> p.leader().isPresent()));
  }

  void finish() throws Exception {
    demoContext.beginStep("Following the poison order to the dead-letter topic");
    DemoBrokers.await("the queue is empty", () -> workers.hasFailed() || isEmpty());
    workers.close();
    workers.requireNoFailure();
    List<QueueWorkers.Delivery> poison = workers.deliveries(QueueWorkers.POISON);
    boolean neverEarly = true;
    long latestMs = 0;
    var waits = new ArrayList<String>();
    for (int i = 1; i < Math.min(poison.size(), DELAYS_MS.size() + 1); i++) {
      long waitedMs = (poison.get(i).atNs() - poison.get(i - 1).atNs()) / 1_000_000;
      long lateMs = waitedMs - DELAYS_MS.get(i - 1);
      neverEarly &= lateMs >= -EARLY_BY_MS;
      latestMs = Math.max(latestMs, lateMs);
      waits.add(String.format(Locale.ROOT, "%.1f", waitedMs / 1e3));
    }
    boolean isDead = deadLetters().equals(Set.of(QueueWorkers.POISON));
    List<String> accepted = workers.accepted();
    demoContext.check(
        GUARANTEE,
        "a poison record is retried, then dead-lettered",
        new Observation(
                poison.size() == DELAYS_MS.size() + 1
                    && neverEarly
                    && isDead
                    && accepted.size() == ORDERS - 1
                    && Set.copyOf(accepted).size() == ORDERS - 1,
                "retried after " + String.join(", ", waits) + " s",
                "%d deliveries, %s s apart (configured: 1, 2, 4 s); %s %s; %d completions of the other %d orders"
                    .formatted(
                        poison.size(),
                        String.join(", ", waits),
                        DEAD_LETTERS,
                        isDead ? "contains only this order" : "does not contain exactly this order",
                        accepted.size(),
                        ORDERS - 1))
            .within(latestMs, REACTION_LIMIT_MS));
  }

  private boolean isEmpty() throws ExecutionException, InterruptedException {
    var offsets = ShareGroups.offsets(demoContext.admin(), QueueWorkers.GROUP).values();
    return offsets.size() == PARTITIONS
        && offsets.stream().allMatch(it -> it.lag().equals(Optional.of(0L)));
  }

  /** Returns the values in the dead-letter topic. */
  private Set<String> deadLetters() throws InterruptedException {
    List<TopicPartition> all =
        IntStream.range(0, PARTITIONS).mapToObj(p -> new TopicPartition(DEAD_LETTERS, p)).toList();
    Set<String> values = new HashSet<>();
    try (var consumer =
        ReadResult.consumer(
            demoContext.demoBrokers().bootstrap(), Map.of("fetch.max.wait.ms", 10))) {
      consumer.assign(all);
      Map<TopicPartition, Long> ends = consumer.endOffsets(all);
      DemoBrokers.await(
          "the dead letters are read",
          () -> {
            for (var record : consumer.poll(Duration.ofMillis(50))) {
              values.add(record.value() == null ? "" : new String(record.value(), UTF_8));
            }
            return all.stream().allMatch(p -> consumer.position(p) >= ends.getOrDefault(p, 0L));
          });
    }
    return values;
  }

  @Override
  public void close() {
    workers.close();
  }
}
