package io.dure.acceptance.damage;

import io.dure.acceptance.Clients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/**
 * A consumer that continuously reads the committed records of every series from the beginning and
 * validates each one. Truncation below a consumed offset is also an error.
 */
final class Reader implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(100);

  private final String bootstrap;
  private final Map<TopicPartition, Series> series;
  private final List<String> errors;
  private final Thread thread;
  private volatile boolean ended;

  /**
   * Starts the consumer.
   *
   * @param errors collects the errors found
   */
  Reader(String bootstrap, List<Series> series, List<String> errors) {
    this.bootstrap = bootstrap;
    this.series =
        series.stream()
            .collect(
                Collectors.toMap(
                    it -> new TopicPartition(it.topic(), it.partition()), Function.identity()));
    this.errors = errors;
    this.thread = Thread.ofPlatform().daemon().name("reader").start(this::read);
  }

  private void read() {
    try (KafkaConsumer<String, String> consumer =
        Clients.consumer(
            bootstrap, Map.of("auto.offset.reset", "none", "enable.metrics.push", false))) {
      consumer.assign(series.keySet());
      consumer.seekToBeginning(series.keySet());
      while (!ended) {
        for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
          series
              .get(new TopicPartition(record.topic(), record.partition()))
              .read(record.value())
              .ifPresent(wrong -> errors.add(wrong + ", at offset " + record.offset()));
        }
      }
    } catch (RuntimeException e) {
      String because = e.getCause() == null ? "" : "; " + e.getCause();
      errors.add("the consumer failed: " + e + because);
    }
  }

  @Override
  public void close() throws InterruptedException {
    ended = true;
    thread.join();
  }

  @Override
  public String toString() {
    return "reader";
  }
}
