package io.dure.bench;

import java.io.IOException;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.admin.OffsetSpec;

/** The loads on a {@link LinkedTopic}. Each fails on an error or a wrong result. */
record LinkedLoads(Cluster cluster, LinkedTopic topic) {

  private static final int BATCHES_BEFORE_KILL = 20;

  /** Each reader fetches 1 MiB at a time, from a random offset of a random partition. */
  Figures readers(int count, int seconds) throws Exception {
    var latencies = new ConcurrentHistogram(3);
    long readBefore = ProcStat.diskReadBytes(cluster.pids());
    long startNs = System.nanoTime();
    long endNs = startNs + TimeUnit.SECONDS.toNanos(seconds);
    long bytes = 0;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Long>> readers =
          IntStream.range(0, count)
              .mapToObj(
                  seed -> threads.submit(() -> read(new SplittableRandom(seed), endNs, latencies)))
              .toList();
      for (Future<Long> reader : readers) {
        bytes += reader.get();
      }
    }
    return new Figures()
        .put("MiB/s", bytes / Large.MIB / secondsSince(startNs))
        .latencies(latencies)
        .put(
            "% read from disk",
            100.0 * (ProcStat.diskReadBytes(cluster.pids()) - readBefore) / bytes);
  }

  private long read(SplittableRandom random, long endNs, Histogram latencies) throws IOException {
    long bytes = 0;
    try (Wire wire = cluster.connect(1)) {
      for (long sentNs = System.nanoTime(); sentNs < endNs; sentNs = System.nanoTime()) {
        bytes += fetch(wire, random.nextInt(topic.partitions()), random.nextLong(topic.records()));
        latencies.recordValue((System.nanoTime() - sentNs) / 1_000);
      }
    }
    return bytes;
  }

  /** Repeats a fetch until it returns records, as a consumer does. */
  private static long fetch(Wire wire, int partition, long offset) throws IOException {
    var cursor = new FetchCursor(LinkedTopic.NAME, List.of(partition));
    cursor.seek(partition, offset);
    while (cursor.records() == 0) {
      wire.send(cursor.frame());
      cursor.advance(wire.receive());
    }
    return cursor.bytes();
  }

  /** Each request looks up a different random time in every partition. */
  Figures lookups(int seconds) throws Exception {
    var random = new SplittableRandom(1);
    var durations = new DoubleSummaryStatistics();
    while (durations.getSum() < seconds) {
      long[] wanted = random.longs(topic.partitions(), 0, topic.records()).toArray();
      long startNs = System.nanoTime();
      long[] found = topic.offsets(i -> OffsetSpec.forTimestamp(topic.timestampMs(wanted[i])));
      durations.accept(secondsSince(startNs));
      if (!Arrays.equals(found, wanted)) {
        throw new IllegalStateException("a lookup by time has returned a wrong offset");
      }
    }
    if (LongStream.of(topic.offsets(_ -> OffsetSpec.maxTimestamp()))
        .anyMatch(it -> it < topic.records())) {
      throw new IllegalStateException("the largest timestamp has a wrong offset");
    }
    return new Figures()
        .put("lookups/s", topic.partitions() / durations.getAverage())
        .put("slowest request s", durations.getMax());
  }

  /**
   * Measures from the launch until each partition has acknowledged a record, and an old one is
   * read.
   */
  Figures restarts() throws Exception {
    write(1);
    long signalNs = System.nanoTime();
    topic.stop();
    var figures = new Figures().put("shutdown s", secondsSince(signalNs));
    start("after SIGTERM", figures);
    write(BATCHES_BEFORE_KILL);
    cluster.killAll();
    return start("after kill -9", figures);
  }

  private Figures start(String name, Figures figures) throws Exception {
    long launchNs = topic.startCold();
    figures.put(name + ": end offsets s", secondsSince(launchNs));
    write(1);
    try (Wire wire = cluster.connect(1)) {
      fetch(wire, topic.partitions() - 1, topic.records() / 3);
    }
    return figures
        .put(name + ": written s", secondsSince(launchNs))
        .put(name + ": CPU s", ProcStat.cpuSeconds(cluster.pids()));
  }

  private void write(int batches) throws IOException {
    try (Wire wire = cluster.connect(1)) {
      ProduceFrames.write(
          wire,
          LinkedTopic.NAME,
          topic.partitions(),
          batches,
          _ -> LinkedTopic.batch(System.currentTimeMillis()));
    }
  }

  /** Expires half of the segments, while a producer writes to another topic. */
  Figures expiry() throws Exception {
    long oldestMs = topic.timestampMs(topic.middle());
    try (var neighbor = new SteadyWrites(cluster, "first", 1)) {
      long startNs = System.nanoTime();
      cluster
          .clients()
          .configureTopic(
              LinkedTopic.NAME,
              Map.of("retention.ms", Long.toString(System.currentTimeMillis() - oldestMs)));
      var polling = new Polling("the deletion of the expired segments", 200);
      for (int i = 0; i < topic.partitions(); i++) {
        while (hasExpiredFiles(i)) {
          polling.pause();
        }
      }
      while (ProcStat.deletedOpenBytes(cluster.process(1).pid()) > 0) {
        polling.pause();
      }
      var figures =
          new Figures()
              .put("until deleted s", secondsSince(startNs))
              .put("other topic's gap ms", neighbor.takeLongestGapMs());
      if (LongStream.of(topic.offsets(_ -> OffsetSpec.earliest()))
          .anyMatch(it -> it < topic.middle() || it > topic.middle() + topic.segmentRecords())) {
        throw new IllegalStateException("a partition does not start in its middle");
      }
      return figures;
    }
  }

  private boolean hasExpiredFiles(int partition) throws IOException {
    if (!cluster.process(1).isAlive()) {
      throw new IOException("the broker has exited");
    }
    return Caches.filesBelow(topic.directory(partition).toFile()).stream()
        .anyMatch(it -> LinkedTopic.isBelow(it, topic.middle()));
  }

  private static double secondsSince(long startNs) {
    return (System.nanoTime() - startNs) / 1e9;
  }
}
