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
 * A consumer that reads what is committed in every series, from its beginning on and as it comes,
 * and checks each record. That a partition ends before what was read is an error, too.
 */
final class Reader implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(100);

  private final String bootstrap;
  private final Map<TopicPartition, Series> series;
  private final List<String> complaints;
  private final Thread thread;
  private volatile boolean ended;

  /**
   * @param complaints gets what must not be read
   */
  Reader(String bootstrap, List<Series> series, List<String> complaints) {
    this.bootstrap = bootstrap;
    this.series =
        series.stream()
            .collect(
                Collectors.toMap(
                    it -> new TopicPartition(it.topic(), it.partition()), Function.identity()));
    this.complaints = complaints;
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
              .ifPresent(wrong -> complaints.add(wrong + ", at offset " + record.offset()));
        }
      }
    } catch (RuntimeException e) {
      String because = e.getCause() == null ? "" : "; " + e.getCause();
      complaints.add("the consumer gives up: " + e + because);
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
