package io.dure.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.KafkaException;

/**
 * The members of a share group, each a thread with its own consumer. They acknowledge implicitly:
 * each poll accepts the records of the previous one.
 */
final class ShareWorkers implements AutoCloseable {
  /** Processes the records of one poll, on the worker's thread. */
  interface Handler {
    void handle(ConsumerRecords<byte[], byte[]> records) throws InterruptedException;
  }

  private static final Duration POLL = Duration.ofMillis(100);
  private static final int JOIN_TIMEOUT_S = 60;

  private final Clients clients;
  private final String group;
  private final String topic;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> workers = new ArrayList<>();
  private volatile boolean stopped;

  ShareWorkers(Clients clients, String group, String topic) {
    this.clients = clients;
    this.group = group;
    this.topic = topic;
  }

  /** Starts workers at the beginning of the topic, and waits until each has received records. */
  void start(int count, Map<String, Object> settings, Handler handler) throws Exception {
    clients.configureGroup(group, "share.auto.offset.reset", "earliest");
    var joined = new CountDownLatch(count);
    for (int i = 0; i < count; i++) {
      workers.add(
          threads.submit(() -> {
            work(settings, handler, joined);
            return null;
          }));
    }
    if (!joined.await(JOIN_TIMEOUT_S, TimeUnit.SECONDS)) {
      throw new IllegalStateException(
          "%d of %d workers received no records within %d s"
              .formatted(joined.getCount(), count, JOIN_TIMEOUT_S));
    }
  }

  private void work(Map<String, Object> settings, Handler handler, CountDownLatch joined)
      throws InterruptedException {
    try (var consumer = clients.shareConsumer(group, settings)) {
      consumer.subscribe(List.of(topic));
      boolean first = true;
      while (!stopped) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
        if (first && !records.isEmpty()) {
          first = false;
          joined.countDown();
        }
        handler.handle(records);
      }
      for (Optional<KafkaException> error : consumer.commitSync().values()) {
        if (error.isPresent()) {
          throw error.get();
        }
      }
    }
  }

  /** Stops the workers, and throws if one of them failed. */
  @Override
  public void close() throws ExecutionException, InterruptedException {
    stopped = true;
    threads.shutdown();
    for (Future<?> worker : workers) {
      worker.get();
    }
  }
}
