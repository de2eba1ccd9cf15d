package io.dure.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Java producers with default settings, whose records have distinct keys and 1 KB. They last for
 * all turns.
 */
final class KeyedLoads implements AutoCloseable {
  private static final byte[] VALUE = Workloads.value(1_024);
  private static final long SECOND_NS = 1_000_000_000;
  private static final int MAX_CATCH_UP_SECONDS = 120;

  /**
   * The load.
   *
   * @param perSecond the records per second of all producers together; 0 for no limit
   * @param burst the number of records that each producer sends at once, if there is a limit
   */
  record Shape(int partitions, int producers, int perSecond, int burst) {
    String topic() {
      return "keys-%d-%d-%d-%d".formatted(partitions, producers, perSecond, burst);
    }

    String name() {
      return "keys, %d partitions, %d %s%s%s"
          .formatted(
              partitions,
              producers,
              producers == 1 ? "producer" : "producers",
              perSecond == 0 ? "" : " at " + perSecond + "/s",
              burst == 1 ? "" : " in bursts");
    }
  }

  private final Clients clients;
  private final List<Long> pids;
  private final Path data;
  private final Shape shape;
  private final List<KafkaProducer<byte[], byte[]>> producers;
  private final Histogram latencies = new ConcurrentHistogram(300_000_000, 2);
  private final AtomicLong keys = new AtomicLong();
  private final AtomicLong errors = new AtomicLong();
  private volatile boolean isEnded;

  /**
   * @param data a directory on the brokers' device
   */
  KeyedLoads(Clients clients, List<Long> pids, Path data, Shape shape) {
    this.clients = clients;
    this.pids = pids;
    this.data = data;
    this.shape = shape;
    this.producers =
        Stream.generate(() -> clients.producer(Map.of())).limit(shape.producers()).toList();
  }

  /** Measures after an uncounted start, in which every partition receives records. */
  Figures measure(int seconds) throws Exception {
    clients.createTopic(shape.topic(), shape.partitions());
    do {
      run(Math.max(1, seconds / 4));
    } while (keys.get() < 10L * shape.partitions());
    Leftovers.sync();
    latencies.reset();

    long epochs = leaderEpochs();
    DeviceWrites before = DeviceWrites.of(data);
    ThreadStat threadsBefore = ThreadStat.of(pids);
    var meter = new CpuMeter(pids);
    run(seconds);
    CpuMeter.Usage usage = meter.read();
    ThreadStat threads = ThreadStat.of(pids).since(threadsBefore);
    DeviceWrites during = DeviceWrites.of(data).since(before);
    long syncNs = System.nanoTime();
    Leftovers.sync();
    double syncSeconds = (System.nanoTime() - syncNs) / 1e9;

    double bytes = (double) latencies.getTotalCount() * VALUE.length;
    double stored = bytes * clients.replicationFactor(shape.topic());
    var figures =
        new Figures()
            .put("records/s", latencies.getTotalCount() / usage.elapsed())
            .put("MB/s", bytes / 1e6 / usage.elapsed())
            .put("MB/s with sync", bytes / 1e6 / (usage.elapsed() + syncSeconds));
    return usage
        .addTo(figures, "s/GiB", bytes / (1L << 30))
        .put("reads and writes/MiB", threads.calls() / (bytes / (1 << 20)))
        .put("wakeups/MiB", threads.waits() / (bytes / (1 << 20)))
        .put("KB/batch", Clients.metric(producers.getFirst(), "batch-size-avg") / 1e3)
        .put("device bytes/byte", DeviceWrites.of(data).since(before).bytes() / stored)
        .put("device writes/s", during.operations() / usage.elapsed())
        .latencies(latencies)
        .put("elections", leaderEpochs() - epochs)
        .put("errors", errors.get());
  }

  /** Kills a broker under the load, restarts it later, and waits until all replicas are in sync. */
  Figures measureCatchUp(Cluster cluster, int offlineSeconds) throws Exception {
    measure(1);
    cluster.process(cluster.nodes()).kill();
    run(offlineSeconds);
    latencies.reset();
    long startedNs = System.nanoTime();
    cluster.start(cluster.nodes());
    var load =
        new FutureTask<>(() -> {
          run(MAX_CATCH_UP_SECONDS);
          return true;
        });
    Thread.ofPlatform().start(load);
    while (!load.isDone() && !clients.isInSync(shape.topic())) {
      Thread.sleep(1_000);
    }
    double seconds = load.isDone() ? Double.NaN : (System.nanoTime() - startedNs) / 1e9;
    isEnded = true;
    load.get();
    return new Figures()
        .put("in sync after s", seconds)
        .put(
            "MB/s meanwhile",
            latencies.getTotalCount() * VALUE.length * 1e3 / (System.nanoTime() - startedNs))
        .put("errors", errors.get());
  }

  /** Restarts each broker in turn under the load, as the upgrade guide does. */
  Figures measureRollingRestart(Cluster cluster) throws Exception {
    measure(4);
    latencies.reset();
    long startedNs = System.nanoTime();
    var load =
        new FutureTask<>(() -> {
          while (!isEnded) {
            run(1);
          }
          return true;
        });
    Thread.ofPlatform().start(load);
    int unclean = 0;
    try {
      for (int node = 1; node <= cluster.nodes(); node++) {
        awaitCanStop(cluster, node);
        unclean += cluster.process(node).stop(Duration.ofMinutes(1)).orElse(-1) == 0 ? 0 : 1;
        cluster.start(node);
        DureCommand.run(cluster, "status", "--wait-healthy", "--timeout", "5m");
      }
    } finally {
      isEnded = true;
      load.get();
    }
    return new Figures()
        .put("longest pause ms", latencies.getMaxValue() / 1e3)
        .latencies(latencies)
        .put("duration s", (System.nanoTime() - startedNs) / 1e9)
        .put("failed stops", unclean)
        .put("errors", errors.get());
  }

  private static void awaitCanStop(Cluster cluster, int node) throws Exception {
    for (int attempt = 1; ; attempt++) {
      try {
        DureCommand.run(cluster, "broker", "can-stop", String.valueOf(node));
        return;
      } catch (IOException notYet) {
        if (attempt == MAX_CATCH_UP_SECONDS) {
          throw notYet;
        }
        Thread.sleep(1_000);
      }
    }
  }

  private long leaderEpochs() throws Exception {
    return clients.leaderEpochs(shape.topic(), shape.partitions());
  }

  private void run(int seconds) throws Exception {
    if (shape.perSecond() > 0) {
      Workloads.pace(
          shape.perSecond() / shape.burst(),
          seconds,
          (number, dueNs) -> {
            for (int i = 0; i < shape.burst(); i++) {
              send(producers.get((int) (number % producers.size())), dueNs);
            }
          });
    } else {
      saturate(System.nanoTime() + seconds * SECOND_NS);
    }
    producers.forEach(KafkaProducer::flush);
  }

  private void saturate(long untilNs) throws Exception {
    try (var threads = Executors.newCachedThreadPool()) {
      List<Future<?>> running = new ArrayList<>();
      producers.forEach(
          producer -> running.add(threads.submit(() -> sendUntil(producer, untilNs))));
      for (Future<?> each : running) {
        each.get();
      }
    }
  }

  private void sendUntil(KafkaProducer<byte[], byte[]> producer, long untilNs) {
    for (long nowNs = System.nanoTime(); nowNs < untilNs && !isEnded; nowNs = System.nanoTime()) {
      send(producer, nowNs);
    }
  }

  private void send(KafkaProducer<byte[], byte[]> producer, long dueNs) {
    byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(keys.incrementAndGet()).array();
    var _ =
        producer.send(
            new ProducerRecord<>(shape.topic(), key, VALUE),
            (_, failure) -> {
              if (failure == null) {
                latencies.recordValue(Math.max(0, System.nanoTime() - dueNs) / 1_000);
              } else {
                errors.incrementAndGet();
              }
            });
  }

  @Override
  public void close() {
    producers.forEach(KafkaProducer::close);
  }
}
