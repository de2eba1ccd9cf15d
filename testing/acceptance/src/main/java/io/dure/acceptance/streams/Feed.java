package io.dure.acceptance.streams;

import io.dure.acceptance.Await;
import io.dure.acceptance.Clients;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Sends the inputs at a steady rate on a background thread, and counts the acknowledgements. */
final class Feed implements AutoCloseable {
  private static final int TICKS_PER_SECOND = 50;

  private final List<Inputs.Input> inputs;
  private final int perSecond;
  private final KafkaProducer<String, String> producer;
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final AtomicReference<String> firstError = new AtomicReference<>("");
  private final Thread thread = new Thread(this::run, "feed");
  private volatile boolean isStopped;

  Feed(String bootstrap, List<Inputs.Input> inputs, int perSecond, Map<String, Object> settings) {
    this.inputs = inputs;
    this.perSecond = perSecond;
    this.producer = Clients.producer(bootstrap, settings);
    thread.setDaemon(true);
    thread.start();
  }

  private void run() {
    long startNs = System.nanoTime();
    int sent = 0;
    while (sent < inputs.size() && !isStopped && !Thread.currentThread().isInterrupted()) {
      long due = (System.nanoTime() - startNs) * perSecond / 1_000_000_000L;
      for (; sent < Math.min(due, inputs.size()); sent++) {
        Inputs.Input in = inputs.get(sent);
        producer.send(
            new ProducerRecord<>(in.topic(), null, in.timestampMs(), in.key(), in.value()),
            (_, e) -> {
              if (e == null) {
                acknowledged.incrementAndGet();
              } else {
                firstError.compareAndSet("", e.toString());
              }
            });
      }
      try {
        Thread.sleep(1_000 / TICKS_PER_SECOND);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  int acknowledged() {
    return acknowledged.get();
  }

  /** Waits until a share of the inputs, from 0 to 1, is acknowledged. */
  void awaitAcknowledged(double share) throws InterruptedException, TimeoutException {
    int count = (int) (share * inputs.size());
    Await.until(
        count + " inputs are acknowledged",
        Application.TIMEOUT,
        () -> acknowledged() >= count,
        () -> acknowledged() + " acknowledged; " + firstError());
  }

  /** Returns the first send error, or an empty string if there was none. */
  String firstError() {
    return firstError.get();
  }

  /** Sends no further inputs, and waits for the responses to the others. */
  void stop() throws InterruptedException {
    isStopped = true;
    thread.join();
    producer.close();
  }

  @Override
  public void close() {
    thread.interrupt();
    producer.close();
  }
}
