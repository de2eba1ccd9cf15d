package io.dure.bench;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Measures share consumers that keep up with a producer at a fixed rate. All clients have default
 * settings, and the brokers' CPU time includes the writes.
 *
 * <p>The rate is 20,000 records per second. The measurement starts when the consumers have caught
 * up, and includes the time from the scheduled send to {@code poll}.
 */
final class QueueFlow {
  static final int RECORDS_PER_SECOND = 20_000;

  private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1) / RECORDS_PER_SECOND;

  /** The consumers have caught up when they are at most 100 ms behind the schedule. */
  private static final int CAUGHT_UP_RECORDS = RECORDS_PER_SECOND / 10;

  private static final int CATCH_UP_TIMEOUT_S = 20;

  private final Cluster cluster;
  private final String name;
  private final LongAdder received = new LongAdder();
  private final Recorder latenciesUs = new Recorder(3);
  private volatile boolean stopped;

  /**
   * Prepares one turn.
   *
   * @param name the name of a new topic and of a new group
   */
  QueueFlow(Cluster cluster, String name) {
    this.cluster = cluster;
    this.name = name;
  }

  /**
   * Measures after the consumers have joined and caught up. If they do not catch up, the rate and
   * the latency show it.
   */
  Figures run(int seconds) throws Exception {
    cluster.clients().createTopic(name, QueueBacklog.PARTITIONS);
    try (var thread = Executors.newSingleThreadExecutor();
        var workers = new ShareWorkers(cluster.clients(), name, name)) {
      long startNs = System.nanoTime();
      Future<?> producer =
          thread.submit(() -> {
            produce(startNs);
            return null;
          });
      Figures figures;
      try {
        workers.start(
            QueueBacklog.CONSUMERS,
            Map.of(),
            records -> {
              long nowNs = System.nanoTime();
              records.forEach(it ->
                  latenciesUs.recordValue((nowNs - ByteBuffer.wrap(it.value()).getLong()) / 1_000));
              received.add(records.count());
            });
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(CATCH_UP_TIMEOUT_S);
        while (due(startNs) - received.sum() > CAUGHT_UP_RECORDS
            && System.nanoTime() < deadlineNs) {
          Thread.sleep(10);
        }
        figures = measure(seconds);
      } finally {
        stopped = true;
      }
      producer.get();
      return figures;
    }
  }

  /** Returns the number of records whose scheduled send time has passed. */
  private static long due(long startNs) {
    return (System.nanoTime() - startNs) / INTERVAL_NS;
  }

  /** Each value starts with its scheduled send time, which avoids coordinated omission. */
  private void produce(long startNs) throws Exception {
    var failure = new AtomicReference<Exception>();
    try (var producer = cluster.clients().producer(Map.of())) {
      for (long sent = 0; !stopped; sent++) {
        while (sent >= due(startNs)) {
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        byte[] value =
            ByteBuffer.allocate(QueueBacklog.RECORD_BYTES)
                .putLong(startNs + sent * INTERVAL_NS)
                .array();
        var _ =
            producer.send(
                new ProducerRecord<>(name, value), (_, e) -> failure.compareAndSet(null, e));
      }
    }
    if (failure.get() != null) {
      throw failure.get();
    }
  }

  private Figures measure(int seconds) throws InterruptedException {
    List<Long> pids = cluster.pids();
    double cpu = ProcStat.cpuSeconds(pids);
    latenciesUs.reset();
    long startedNs = System.nanoTime();
    TimeUnit.SECONDS.sleep(seconds);
    Histogram latencies = latenciesUs.getIntervalHistogram();
    double records = latencies.getTotalCount();
    return new Figures()
        .put("records/s", records * 1e9 / (System.nanoTime() - startedNs))
        .put("brokers CPU us/record", (ProcStat.cpuSeconds(pids) - cpu) * 1e6 / records)
        .put("p50 ms", latencies.getValueAtPercentile(50) / 1e3)
        .put("p99 ms", latencies.getValueAtPercentile(99) / 1e3);
  }
}
