package io.dure.it.security;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/**
 * A sequence of short-lived producers that each connect, write one record to every partition, and
 * close. Each producer opens new connections, with a TLS handshake and authentication.
 */
final class ShortLivedProducers implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  /**
   * The pause between producers. Without it, handshakes and authentication would use an entire CPU.
   */
  private static final int PAUSE_MS = 200;

  private final String topic;
  private final int partitions;
  private final Map<String, Object> settings;
  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
  private final Queue<Exception> errors = new ConcurrentLinkedQueue<>();
  private final Thread thread;
  private volatile boolean stopped;

  /**
   * @param security the producer settings for a secure cluster
   */
  ShortLivedProducers(
      String bootstrap, Map<String, String> security, String topic, int partitions) {
    this.topic = topic;
    this.partitions = partitions;
    this.settings = new HashMap<>(security);
    settings.put("bootstrap.servers", bootstrap);
    settings.put("enable.metrics.push", false);
    thread = Thread.ofVirtual().start(this::runProducers);
  }

  private void runProducers() {
    for (int i = 0; !stopped; i++) {
      try (var producer =
          new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
        for (int partition = 0; partition < partitions; partition++) {
          String value = "newcomer " + i + " to " + partition;
          producer
              .send(new ProducerRecord<>(topic, partition, "", value))
              .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
          acknowledged.add(value);
        }
        Thread.sleep(PAUSE_MS);
      } catch (InterruptedException e) {
        return;
      } catch (Exception e) {
        errors.add(e);
      }
    }
  }

  /**
   * Waits until the given number of additional records has been written, or a producer has failed.
   */
  void awaitMore(int count) {
    int target = acknowledged.size() + count;
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> !errors.isEmpty() || acknowledged.size() >= target);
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
    thread.join();
  }
}
