package io.dure.cli.records;

import io.dure.cli.terminal.CommandException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Writes the records of {@code dure perf}. With a rate, a latency starts when its record is due, so
 * that a stall counts for all the records that it delays.
 */
final class PerfLoad {
  private static final long SECOND_NS = 1_000_000_000;

  /** Values are parts of this many random bytes, so that they hardly repeat within a batch. */
  private static final int RANDOM_BYTES = 8 << 20;

  /**
   * @param rate the records per second; 0 for no limit
   * @param keys the number of distinct keys; 0 for none
   */
  record Shape(long rate, int valueBytes, long keys) {}

  /** The latencies, in microseconds, of the records that were acknowledged in some time. */
  record Result(double seconds, Histogram latencies) {
    long records() {
      return latencies.getTotalCount();
    }

    double perSecond() {
      return records() / seconds;
    }

    double ms(double percentile) {
      return latencies.getValueAtPercentile(percentile) / 1e3;
    }
  }

  private final Producer<byte[], byte[]> producer;
  private final String topic;
  private final Shape shape;
  private final byte[] random;
  private final Recorder recorder = new Recorder(3);
  private final CompletableFuture<Exception> failure = new CompletableFuture<>();

  PerfLoad(Producer<byte[], byte[]> producer, String topic, Shape shape) {
    this.producer = producer;
    this.topic = topic;
    this.shape = shape;
    this.random = new byte[RANDOM_BYTES + shape.valueBytes()];
    ThreadLocalRandom.current().nextBytes(random);
  }

  /**
   * Sends until either limit is reached, and waits for the acknowledgements.
   *
   * @param deliveryMs the time after the last record at which the command stops waiting
   * @param progress receives the result of each second
   * @throws ExecutionException at the first record that fails
   */
  Result run(long durationMs, long maxRecords, long deliveryMs, Consumer<Result> progress)
      throws ExecutionException, InterruptedException {
    long startNs = System.nanoTime();
    var sending = new FutureTask<>(() -> sendAll(startNs, durationMs, maxRecords), true);
    Thread.ofPlatform().daemon().name("perf-sender").start(sending);
    var all = new Histogram(3);
    for (long lastNs = startNs; ; ) {
      boolean isDone = endsWithinASecond(sending);
      long nowNs = System.nanoTime();
      Histogram latest = recorder.getIntervalHistogram();
      all.add(latest);
      if (failure.isDone()) {
        throw new ExecutionException(failure.get());
      }
      if (isDone) {
        return new Result((nowNs - startNs) / 1e9, all);
      }
      // A producer that cannot obtain a producer ID neither sends records nor times out.
      if (TimeUnit.NANOSECONDS.toMillis(nowNs - startNs) > durationMs + deliveryMs) {
        throw new CommandException("records were not acknowledged within " + deliveryMs + " ms");
      }
      progress.accept(new Result((nowNs - lastNs) / 1e9, latest));
      lastNs = nowNs;
    }
  }

  private static boolean endsWithinASecond(FutureTask<Boolean> task)
      throws ExecutionException, InterruptedException {
    try {
      return task.get(1, TimeUnit.SECONDS);
    } catch (TimeoutException stillRunning) {
      return false;
    }
  }

  private void sendAll(long startNs, long durationMs, long maxRecords) {
    long endNs = startNs + TimeUnit.MILLISECONDS.toNanos(durationMs);
    var value = new byte[shape.valueBytes()]; // the producer copies it before send returns
    long dueNs = startNs;
    long sent = 0;
    do {
      System.arraycopy(
          random, ThreadLocalRandom.current().nextInt(RANDOM_BYTES), value, 0, value.length);
      send(sent++, value, dueNs);
      dueNs =
          shape.rate() == 0
              ? System.nanoTime()
              : startNs + (long) ((double) sent * SECOND_NS / shape.rate());
      while (dueNs - System.nanoTime() > 0) {
        LockSupport.parkNanos(dueNs - System.nanoTime());
      }
    } while (sent < maxRecords && endNs - System.nanoTime() > 0 && !failure.isDone());
    producer.flush();
  }

  private void send(long number, byte[] value, long dueNs) {
    byte[] key =
        shape.keys() == 0
            ? null
            : ByteBuffer.allocate(Long.BYTES).putLong(number % shape.keys()).array();
    var _ =
        producer.send(
            new ProducerRecord<>(topic, key, value),
            (_, error) -> {
              if (error == null) {
                recorder.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - dueNs));
              } else {
                failure.complete(error);
              }
            });
  }
}
