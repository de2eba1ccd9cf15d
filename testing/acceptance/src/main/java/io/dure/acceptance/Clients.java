package io.dure.acceptance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Creates standard Kafka clients, with default settings except where noted. */
public final class Clients {
  private Clients() {}

  public static Admin admin(String bootstrap) {
    return Admin.create(Map.of("bootstrap.servers", bootstrap));
  }

  static ListTopicsOptions withInternal() {
    return new ListTopicsOptions().listInternal(true);
  }

  public static KafkaProducer<String, String> producer(String bootstrap, Map<String, Object> more) {
    var settings = new HashMap<String, Object>(Map.of("bootstrap.servers", bootstrap));
    settings.putAll(more);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  /**
   * Creates a read_committed consumer that starts at the earliest offset and does not auto-commit.
   */
  public static KafkaConsumer<String, String> consumer(String bootstrap, Map<String, Object> more) {
    var settings =
        new HashMap<String, Object>(
            Map.of(
                "bootstrap.servers",
                bootstrap,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false,
                "isolation.level",
                "read_committed"));
    settings.putAll(more);
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  public static KafkaShareConsumer<String, String> shareConsumer(
      String bootstrap, String group, Map<String, Object> more) {
    var settings =
        new HashMap<String, Object>(Map.of("bootstrap.servers", bootstrap, "group.id", group));
    settings.putAll(more);
    return new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  /** Creates topics with three replicas. */
  public static void create(Admin admin, int partitions, String... topics) throws Exception {
    create(admin, partitions, 3, List.of(topics));
  }

  /** Creates topics. Ignores TopicExistsException, which a retry after a timeout can cause. */
  public static void create(Admin admin, int partitions, int replicas, List<String> topics)
      throws Exception {
    List<NewTopic> all =
        topics.stream().map(t -> new NewTopic(t, partitions, (short) replicas)).toList();
    try {
      admin.createTopics(all).all().get();
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof TopicExistsException)) {
        throw e;
      }
    }
  }

  public static List<TopicPartition> partitions(String topic, int count) {
    return IntStream.range(0, count).mapToObj(p -> new TopicPartition(topic, p)).toList();
  }

  /**
   * Returns all committed records of the partitions up to their current end offsets, in order
   * within each partition.
   */
  public static List<ConsumerRecord<String, String>> readAll(
      String bootstrap, List<TopicPartition> partitions, Duration timeout) throws Exception {
    return readAll(bootstrap, Map.of("max.poll.records", 20_000), partitions, timeout);
  }

  /** Reads the partitions to their current end offsets with the given consumer settings. */
  public static List<ConsumerRecord<String, String>> readAll(
      String bootstrap,
      Map<String, Object> settings,
      List<TopicPartition> partitions,
      Duration timeout)
      throws Exception {
    var all = new ArrayList<ConsumerRecord<String, String>>();
    try (KafkaConsumer<String, String> consumer = consumer(bootstrap, settings)) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      Set<TopicPartition> left = new HashSet<>(partitions);
      Await.until(
          "reading to the end",
          timeout,
          () -> {
            consumer.poll(Duration.ofMillis(200)).forEach(all::add);
            left.removeIf(p -> consumer.position(p) >= ends.get(p));
            return left.isEmpty();
          },
          () -> all.size() + " records consumed; end not reached in " + left);
    }
    return all;
  }
}
