package io.dure.bench;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** A consumer group with one member and default settings, which reads a topic from its start. */
final class ReadingGroup implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(20);
  private static final long TIMEOUT_SECONDS = 600;

  private final KafkaConsumer<byte[], byte[]> consumer;
  private final CountDownLatch joined = new CountDownLatch(1);
  private final CountDownLatch started = new CountDownLatch(1);
  private final FutureTask<Long> reading = new FutureTask<>(this::read);
  private volatile long lagMs;
  private volatile long wanted = Long.MAX_VALUE;

  /** Joins the group in the background. No record is fetched before {@link #start}. */
  ReadingGroup(Clients clients, String group, String topic) {
    consumer = clients.consumer(Map.of("group.id", group, "enable.auto.commit", true));
    consumer.subscribe(List.of(topic), new PauseWhenAssigned());
    Thread.ofPlatform().daemon().start(reading);
  }

  private final class PauseWhenAssigned implements ConsumerRebalanceListener {
    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      if (started.getCount() > 0) {
        consumer.pause(partitions);
      }
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
  }

  void awaitAssignment() throws InterruptedException, TimeoutException {
    if (!joined.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new TimeoutException("a consumer has received no assignment");
    }
  }

  /** Starts reading. The consumer stays {@code lagMs} behind the producer until {@link #endAt}. */
  void start(long lagMs) {
    this.lagMs = lagMs;
    started.countDown();
  }

  /** Makes the consumer read at full speed, and stop after this total number of records. */
  void endAt(long records) {
    lagMs = 0;
    wanted = records;
  }

  boolean hasEnded() {
    return reading.isDone();
  }

  /** Waits for the end, and throws unless exactly the expected records have arrived. */
  void awaitEnd() throws ExecutionException, InterruptedException, TimeoutException {
    long records = reading.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    if (records != wanted) {
      throw new IllegalStateException("a group read " + records + " of " + wanted + " records");
    }
  }

  private long read() throws InterruptedException {
    while (consumer.assignment().isEmpty()) {
      consumer.poll(POLL);
    }
    consumer.assignment().forEach(consumer::position);
    joined.countDown();
    started.await();
    consumer.resume(consumer.assignment());
    Thread.sleep(lagMs); // the first fetch is late too
    long records = 0;
    while (records < wanted) {
      ConsumerRecords<byte[], byte[]> polled = consumer.poll(POLL);
      records += polled.count();
      if (!polled.isEmpty()) {
        long ageMs = System.currentTimeMillis() - polled.iterator().next().timestamp();
        Thread.sleep(Math.max(0, lagMs - ageMs));
      }
    }
    return records;
  }

  @Override
  public void close() {
    if (reading.isDone()) { // otherwise the run has failed, and the thread still owns the consumer
      consumer.close();
    }
  }
}
