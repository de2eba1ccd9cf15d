package io.dure.it;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/**
 * Sends numbers to all partitions round-robin at a steady rate with acks=all, and records
 * acknowledgments, latencies and errors.
 */
final class SteadyLoad implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final String topic;
  private final String key;
  private final int partitions;
  private final long pauseMs;
  private final KafkaProducer<String, String> producer;
  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
  private final Queue<Exception> errors = new ConcurrentLinkedQueue<>();
  private final Thread sender;
  private volatile boolean stopped;

  // Measurements of the current window.
  private volatile Queue<Long> latenciesMs = new ConcurrentLinkedQueue<>();
  private volatile long lastNs = System.nanoTime();
  private volatile long longestGapNs;

  SteadyLoad(String bootstrap, String topic, int partitions, long pauseMs) {
    this(bootstrap, Map.of(), topic, partitions, pauseMs);
  }

  /**
   * @param security the producer settings for a secure cluster
   */
  SteadyLoad(
      String bootstrap, Map<String, String> security, String topic, int partitions, long pauseMs) {
    this(bootstrap, security, topic, partitions, pauseMs, 0);
  }

  /**
   * @param keyBytes the key size, which makes the records larger
   */
  SteadyLoad(
      String bootstrap,
      Map<String, String> security,
      String topic,
      int partitions,
      long pauseMs,
      int keyBytes) {
    this.key = "k".repeat(keyBytes);
    this.topic = topic;
    this.partitions = partitions;
    this.pauseMs = pauseMs;
    Map<String, Object> settings = new HashMap<>(security);
    settings.put(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
    settings.put(ProducerConfig.ACKS_CONFIG, "all");
    settings.put(ProducerConfig.LINGER_MS_CONFIG, 0);
    producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    sender = Thread.ofVirtual().start(this::send);
  }

  private void send() {
    for (int i = 0; !stopped; i++) {
      String value = Integer.toString(i);
      long sentNs = System.nanoTime();
      producer.send(
          new ProducerRecord<>(topic, i % partitions, key, value),
          (_, error) -> {
            if (error == null) {
              acknowledged.add(value);
              recordLatency(System.nanoTime(), sentNs);
            } else {
              errors.add(error);
            }
          });
      try {
        Thread.sleep(pauseMs);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /** Called only by the producer's thread. */
  private void recordLatency(long nowNs, long sentNs) {
    latenciesMs.add((nowNs - sentNs) / 1_000_000);
    longestGapNs = Math.max(longestGapNs, nowNs - lastNs);
    lastNs = nowNs;
  }

  void startWindow() {
    latenciesMs = new ConcurrentLinkedQueue<>();
    lastNs = System.nanoTime();
    longestGapNs = 0;
  }

  /** Returns the longest time without an acknowledgment in the current window. */
  long longestGapMs() {
    return Math.max(longestGapNs, System.nanoTime() - lastNs) / 1_000_000;
  }

  /** Returns a percentile of the acknowledgment latency in the current window. */
  long percentileMs(double percent) {
    List<Long> sorted = latenciesMs.stream().sorted().toList();
    return sorted.isEmpty()
        ? 0
        : sorted.get(Math.min(sorted.size() - 1, (int) (sorted.size() * percent / 100)));
  }

  void awaitMore(int count) {
    int target = acknowledged.size() + count;
    Awaitility.await().atMost(TIMEOUT).until(() -> acknowledged.size() >= target);
  }

  List<String> acknowledged() {
    return List.copyOf(acknowledged);
  }

  List<Exception> errors() {
    return List.copyOf(errors);
  }

  @Override
  public void close() throws InterruptedException {
    stopped = true;
    sender.join();
    producer.flush();
    producer.close(TIMEOUT);
  }
}
