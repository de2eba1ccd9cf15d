package io.dure.it;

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
 * Producers that connect, write one record to each partition, and leave, one after the other: each
 * makes new connections, with a TLS handshake and a login.
 */
final class Newcomers implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  /** Handshakes and logins would take a whole processor otherwise. */
  private static final int PAUSE_MS = 200;

  private final String topic;
  private final int partitions;
  private final Map<String, Object> settings;
  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
  private final Queue<Exception> errors = new ConcurrentLinkedQueue<>();
  private final Thread thread;
  private volatile boolean ended;

  /**
   * @param security settings of the producers, for a cluster that is not open
   */
  Newcomers(String bootstrap, Map<String, String> security, String topic, int partitions) {
    this.topic = topic;
    this.partitions = partitions;
    this.settings = new HashMap<>(security);
    settings.put("bootstrap.servers", bootstrap);
    settings.put("enable.metrics.push", false);
    thread = Thread.ofVirtual().start(this::comeAndGo);
  }

  private void comeAndGo() {
    for (int i = 0; !ended; i++) {
      try (var producer =
          new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
        for (int partition = 0; partition < partitions; partition++) {
          String value = "newcomer " + i + " to " + partition;
          producer
              .send(new ProducerRecord<>(topic, partition, "", value))
              .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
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

  /** Waits until so many more records have been written, or a producer has failed. */
  void awaitMore(int count) {
    int target = acknowledged.size() + count;
    Awaitility.await()
        .atMost(PATIENCE)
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
    ended = true;
    thread.join();
  }
}
