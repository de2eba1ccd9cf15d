package io.dure.bench;

import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A producer without idempotence that writes one record to each partition, waits, and repeats. */
final class SteadyWrites implements AutoCloseable {
  private static final int PAUSE_MS = 5;

  private final Semaphore rounds = new Semaphore(0);
  private final AtomicLong longestNs = new AtomicLong();
  private final FutureTask<Boolean> writing;
  private volatile boolean closed;

  SteadyWrites(Cluster cluster, String topic, int partitions)
      throws InterruptedException, ExecutionException {
    writing = new FutureTask<>(() -> write(cluster, topic, partitions));
    Thread.ofPlatform().daemon().start(writing);
    takeLongestGapMs();
  }

  private boolean write(Cluster cluster, String topic, int partitions)
      throws InterruptedException, ExecutionException {
    byte[] value = Workloads.value(100);
    try (var producer =
        cluster.clients().producer(Map.of("enable.idempotence", false, "linger.ms", 0))) {
      while (!closed) {
        long startNs = System.nanoTime();
        for (var sent :
            IntStream.range(0, partitions)
                .mapToObj(i -> producer.send(new ProducerRecord<>(topic, i, null, value)))
                .toList()) {
          sent.get();
        }
        longestNs.accumulateAndGet(System.nanoTime() - startNs, Math::max);
        rounds.release();
        Thread.sleep(PAUSE_MS); // paces the load, outside the measured time
      }
    }
    return true;
  }

  /**
   * Waits until all partitions accept records, and returns the longest wait since the last call.
   */
  double takeLongestGapMs() throws InterruptedException, ExecutionException {
    rounds.drainPermits();
    while (!rounds.tryAcquire(2, 1, TimeUnit.SECONDS)) {
      if (writing.isDone()) {
        writing.get();
      }
    }
    return longestNs.getAndSet(0) / 1e6;
  }

  @Override
  public void close() {
    closed = true;
  }
}
