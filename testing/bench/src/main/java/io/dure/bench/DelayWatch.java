package io.dure.bench;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A default Java producer that writes keyed records of 1 KB at a fixed rate, and counts the delayed
 * ones. Latency is measured from the scheduled send time. Does nothing at a rate of 0.
 */
final class DelayWatch implements AutoCloseable {
  private static final String TOPIC = "load";
  private static final int PARTITIONS = 48;
  private static final long DELAYED_US = 100_000;

  private final Clients clients;
  private final int recordsPerSecond;
  private final Recorder latenciesUs = new Recorder(3);
  private final AtomicReference<Exception> failure = new AtomicReference<>();
  private final Thread thread = new Thread(this::produce, "paced producer");
  private volatile boolean isClosed;

  DelayWatch(Clients clients, int recordsPerSecond)
      throws ExecutionException, InterruptedException {
    this.clients = clients;
    this.recordsPerSecond = recordsPerSecond;
    if (recordsPerSecond > 0) {
      clients.createTopic(TOPIC, PARTITIONS);
      // Keeps the size of the load's own topic constant, however long the moves take.
      clients.configureTopic(
          TOPIC, Map.of("segment.bytes", "" + (4 << 20), "retention.bytes", "" + (4 << 20)));
      thread.start();
    }
  }

  private void produce() {
    byte[] value = Workloads.value(1_024);
    try (var producer = clients.producer(Map.of())) {
      long startedNs = System.nanoTime();
      for (long sent = 0; !isClosed; sent++) {
        long dueNs = startedNs + sent * 1_000_000_000L / recordsPerSecond;
        if (dueNs > System.nanoTime()) {
          LockSupport.parkNanos(Math.max(1_000_000, dueNs - System.nanoTime()));
        }
        byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(sent).array();
        var _ =
            producer.send(
                new ProducerRecord<>(TOPIC, key, value),
                (_, e) -> {
                  failure.compareAndSet(null, e);
                  latenciesUs.recordValue(Math.max(0, System.nanoTime() - dueNs) / 1_000);
                });
      }
    }
  }

  /** Adds the figures of the records that were acknowledged since the last call. */
  Figures drain(Figures figures) throws Exception {
    if (failure.get() != null) {
      throw failure.get();
    }
    Histogram all = latenciesUs.getIntervalHistogram();
    return recordsPerSecond == 0
        ? figures
        : figures
            .latencies(all)
            .put("longest ms", all.getMaxValue() / 1e3)
            .put("records", (double) all.getTotalCount())
            .put(
                "over 100 ms",
                (double) (all.getTotalCount() - all.getCountBetweenValues(0, DELAYED_US)));
  }

  @Override
  public void close() throws InterruptedException {
    isClosed = true;
    thread.join();
  }
}
