package io.dure.it.security;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;

/** Consumes a topic from the beginning as the only member of a group, and records errors. */
final class SteadyConsumer implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final String topic;
  private final Map<String, Object> settings;
  private final Set<String> values = ConcurrentHashMap.newKeySet();
  private final Queue<Exception> errors = new ConcurrentLinkedQueue<>();
  private final Thread reader;
  private volatile boolean stopped;

  /**
   * @param security the consumer settings for a secure cluster
   */
  SteadyConsumer(String bootstrap, Map<String, String> security, String topic, String group) {
    this.topic = topic;
    this.settings = new HashMap<>(security);
    settings.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
    settings.put(ConsumerConfig.GROUP_ID_CONFIG, group);
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
    settings.put(ConsumerConfig.AUTO_COMMIT_INTERVAL_MS_CONFIG, 500);
    reader = Thread.ofVirtual().start(this::read);
  }

  private void read() {
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (!stopped) {
        consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
      }
      consumer.commitSync();
    } catch (RuntimeException e) {
      errors.add(e); // the consumer retries retriable errors internally
    }
  }

  /** Waits until all of these values have been read, or the consumer has failed. */
  void awaitAll(Collection<String> expected) {
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> !errors.isEmpty() || values.containsAll(expected));
  }

  List<Exception> errors() {
    return List.copyOf(errors);
  }

  @Override
  public void close() throws InterruptedException {
    stopped = true;
    reader.join();
  }
}
