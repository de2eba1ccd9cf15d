package io.dure.acceptance.damage;

import io.dure.acceptance.Clients;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Two producers that write at a steady rate until closed: an idempotent one, and a transactional
 * one that writes the same number to each of its partitions.
 */
final class Writers implements AutoCloseable {
  private static final long PAUSE_MS = 20;
  private static final long TRANSACTION_PAUSE_MS = 50;
  private static final long CLOSE_WITHIN_S = 90;

  private static final Map<String, Object> LONG_TIMEOUTS =
      Map.of("delivery.timeout.ms", 600_000, "max.block.ms", 60_000, "enable.metrics.push", false);

  private final String bootstrap;
  private final List<Series> plain;
  private final List<Series> paired;
  private final AckGaps ackGaps;
  private final List<String> errors;
  private final List<Thread> threads;
  private volatile boolean ended;

  /**
   * Starts the producers.
   *
   * @param errors collects the errors found
   */
  Writers(
      String bootstrap,
      List<Series> plain,
      List<Series> paired,
      AckGaps ackGaps,
      List<String> errors) {
    this.bootstrap = bootstrap;
    this.plain = plain;
    this.paired = paired;
    this.ackGaps = ackGaps;
    this.errors = errors;
    this.threads =
        List.of(
            Thread.ofPlatform().daemon().name("writer").start(this::write),
            Thread.ofPlatform().daemon().name("transactions").start(this::writeInTransactions));
  }

  private void write() {
    try (KafkaProducer<String, String> producer = Clients.producer(bootstrap, LONG_TIMEOUTS)) {
      while (!ended) {
        for (Series series : plain) {
          send(producer, series);
        }
        Thread.sleep(PAUSE_MS);
      }
      producer.flush();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      errors.add("the producer failed: " + e);
    }
  }

  private void send(KafkaProducer<String, String> producer, Series series) {
    int number = series.next();
    producer.send(
        new ProducerRecord<>(series.topic(), series.partition(), null, series.value(number)),
        (_, error) -> {
          if (error == null) {
            series.acknowledge(number);
            ackGaps.acknowledged(series);
          } else {
            errors.add("record %d of %s was rejected: %s".formatted(number, series, error));
          }
        });
  }

  private void writeInTransactions() {
    while (!ended) {
      try (KafkaProducer<String, String> producer = transactional()) {
        producer.initTransactions();
        while (!ended) {
          writeOne(producer);
          Thread.sleep(TRANSACTION_PAUSE_MS);
        }
      } catch (InterruptedException e) {
        return;
      } catch (KafkaException e) {
        // The next producer instance aborts the open transaction.
      }
    }
  }

  private KafkaProducer<String, String> transactional() {
    return Clients.producer(
        bootstrap,
        Map.of("transactional.id", "pairs", "max.block.ms", 60_000, "enable.metrics.push", false));
  }

  private void writeOne(KafkaProducer<String, String> producer) {
    producer.beginTransaction();
    List<Integer> numbers = paired.stream().map(Series::next).toList();
    try {
      for (int i = 0; i < paired.size(); i++) {
        Series series = paired.get(i);
        String value = series.value(numbers.get(i));
        producer.send(new ProducerRecord<>(series.topic(), series.partition(), null, value));
      }
      producer.flush();
      commit(producer);
    } catch (KafkaException e) {
      producer.abortTransaction();
      for (int i = 0; i < paired.size(); i++) {
        paired.get(i).abort(numbers.get(i));
      }
      return;
    }
    for (int i = 0; i < paired.size(); i++) {
      paired.get(i).acknowledge(numbers.get(i));
    }
  }

  /**
   * Commits, and retries on timeout. A commit that timed out may still have succeeded, so retrying
   * is the only safe action.
   */
  private void commit(KafkaProducer<String, String> producer) {
    while (true) {
      try {
        producer.commitTransaction();
        return;
      } catch (TimeoutException e) {
        // Retry.
      }
    }
  }

  /** Stops the producers and waits until all sends have completed. */
  @Override
  public void close() throws InterruptedException {
    ended = true;
    for (Thread thread : threads) {
      thread.join(TimeUnit.SECONDS.toMillis(CLOSE_WITHIN_S));
    }
  }

  @Override
  public String toString() {
    return "writers";
  }
}
