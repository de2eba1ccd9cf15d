package io.dure.acceptance.queues;

import io.dure.acceptance.Clients;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;

/** The queue of the scenario. A job is a record whose value is its number. */
final class Jobs {
  static final int COUNT = 1_000_000;
  static final String TOPIC = "jobs";
  static final String DEAD_LETTERS = "dlq.jobs";
  static final String GROUP = "workers";

  private static final int PARTITIONS = 6;
  private static final Map<String, String> GROUP_SETTINGS =
      Map.of(
          "share.auto.offset.reset", "earliest",
          "share.retry.delay.ms", "100",
          "errors.deadletterqueue.topic.name", DEAD_LETTERS,
          "errors.deadletterqueue.copy.record.enable", "true");

  private Jobs() {}

  /** Returns whether every attempt at the job fails. */
  static boolean isPoison(int job) {
    return job % 100_000 == 12_345;
  }

  /** Returns whether the first worker that receives the job hangs until it is killed. */
  static boolean isFatal(int job) {
    return job % 100_000 == 60_000;
  }

  static List<Integer> poison() {
    return IntStream.range(0, COUNT).filter(Jobs::isPoison).boxed().toList();
  }

  /** Creates the topics, configures the group and produces all jobs. */
  static void create(Admin admin, String bootstrap) throws Exception {
    Clients.create(admin, PARTITIONS, TOPIC);
    var deadLetters =
        new NewTopic(DEAD_LETTERS, 1, (short) 3)
            .configs(Map.of("errors.deadletterqueue.group.enable", "true"));
    admin.createTopics(List.of(deadLetters)).all().get();
    List<AlterConfigOp> settings =
        GROUP_SETTINGS.entrySet().stream()
            .map(setting -> new ConfigEntry(setting.getKey(), setting.getValue()))
            .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
            .toList();
    var group = new ConfigResource(ConfigResource.Type.GROUP, GROUP);
    admin.incrementalAlterConfigs(Map.of(group, settings)).all().get();
    produce(bootstrap);
  }

  private static void produce(String bootstrap) throws Exception {
    var failure = new AtomicReference<Exception>();
    try (KafkaProducer<String, String> producer = Clients.producer(bootstrap, Map.of())) {
      for (int job = 0; job < COUNT; job++) {
        var _ =
            producer.send(
                new ProducerRecord<>(TOPIC, job % PARTITIONS, null, Integer.toString(job)),
                (_, e) -> failure.compareAndSet(null, e));
      }
    }
    if (failure.get() != null) {
      throw failure.get();
    }
  }

  /** Returns whether the brokers report a lag of 0 for every partition. */
  static boolean isDrained(Admin admin) throws Exception {
    var offsets =
        admin
            .listShareGroupOffsets(Map.of(GROUP, new ListShareGroupOffsetsSpec()))
            .partitionsToOffsetInfo(GROUP)
            .get();
    return offsets.size() == PARTITIONS
        && offsets.values().stream().allMatch(each -> each != null && each.lag().orElse(-1L) == 0);
  }
}
