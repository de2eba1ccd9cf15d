package io.dure.bench;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Compares a share group with one ordinary consumer on one partition whose records take time to
 * process. Dure's group has {@code share.ordering=key}. Apache Kafka has no such setting, so its
 * group is unordered.
 *
 * <p>The partition has 1,000 random keys, and each record takes 10 ms of sleep. The 32 share
 * consumers have {@code share.acquire.mode=record_limit} and {@code max.poll.records=10}. On Dure,
 * the run fails if a record starts before its predecessor is done.
 */
final class KeyedQueue {
  private static final String TOPIC = "keyed";
  private static final int KEYS = 1_000;
  private static final int WORKERS = 32;
  private static final int WORK_MS = 10;
  private static final int SINGLE_CONSUMER_RECORDS = 200;

  /** The backlog lasts this much longer than a turn, because early workers do not wait. */
  private static final int JOIN_SECONDS = 60;

  private static final Map<String, Object> SETTINGS =
      Map.of("share.acquire.mode", "record_limit", "max.poll.records", 10);

  private final Cluster cluster;
  private final int seconds;

  /** For each key, the sequence number that follows the last completed record's. */
  private final AtomicIntegerArray next = new AtomicIntegerArray(KEYS);

  private final LongAdder completed = new LongAdder();
  private final LongAdder outOfOrder = new LongAdder();

  KeyedQueue(Cluster cluster, int seconds) {
    this.cluster = cluster;
    this.seconds = seconds;
  }

  /** Writes records with random keys. A value is the record's sequence number within its key. */
  void fill() throws Exception {
    int count = (seconds + JOIN_SECONDS) * WORKERS * 1_000 / WORK_MS;
    int[] sequences = new int[KEYS];
    IntStream keys = new Random(1).ints(count, 0, KEYS);
    cluster
        .clients()
        .fill(
            TOPIC,
            1,
            keys.mapToObj(key -> new ProducerRecord<>(TOPIC, bytes(key), bytes(sequences[key]++))));
  }

  /**
   * Measures both rates.
   *
   * @throws IllegalStateException if Dure's workers start a record before its predecessor is done
   */
  Figures measure(String group) throws Exception {
    double single = singleConsumerRate();
    boolean ordered = cluster.system() == Cluster.System.DURE;
    if (ordered) {
      cluster.clients().configureGroup(group, "share.ordering", "key");
    }
    double shared = workersRate(group);
    if (ordered && outOfOrder.sum() > 0) {
      throw new IllegalStateException(outOfOrder.sum() + " records were out of key order");
    }
    return new Figures()
        .put("one consumer records/s", single)
        .put(WORKERS + " workers records/s", shared)
        .put("workers / one consumer", shared / single)
        .put("% out of key order", 100.0 * outOfOrder.sum() / completed.sum());
  }

  private double singleConsumerRate() throws InterruptedException {
    try (var consumer = cluster.clients().consumer(Map.of("max.poll.records", 10))) {
      consumer.assign(List.of(new TopicPartition(TOPIC, 0)));
      // The first poll connects and fills the consumer's buffer, and is not measured.
      consumer.poll(Duration.ofSeconds(30));
      long startedNs = System.nanoTime();
      int done = 0;
      while (done < SINGLE_CONSUMER_RECORDS) {
        int count = consumer.poll(Duration.ofSeconds(30)).count();
        if (count == 0) {
          throw new IllegalStateException("the consumer received no records within 30 s");
        }
        for (int i = 0; i < count; i++) {
          Thread.sleep(WORK_MS);
        }
        done += count;
      }
      return done * 1e9 / (System.nanoTime() - startedNs);
    }
  }

  private double workersRate(String group) throws Exception {
    try (var workers = new ShareWorkers(cluster.clients(), group, TOPIC)) {
      workers.start(
          WORKERS,
          SETTINGS,
          records -> {
            for (ConsumerRecord<byte[], byte[]> record : records) {
              process(record);
            }
          });
      long before = completed.sum();
      long startedNs = System.nanoTime();
      TimeUnit.SECONDS.sleep(seconds);
      return (completed.sum() - before) * 1e9 / (System.nanoTime() - startedNs);
    }
  }

  private void process(ConsumerRecord<byte[], byte[]> record) throws InterruptedException {
    int key = ByteBuffer.wrap(record.key()).getInt();
    int sequence = ByteBuffer.wrap(record.value()).getInt();
    if (next.get(key) != sequence) {
      outOfOrder.increment();
    }
    Thread.sleep(WORK_MS);
    next.set(key, sequence + 1);
    completed.increment();
  }

  private static byte[] bytes(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }
}
