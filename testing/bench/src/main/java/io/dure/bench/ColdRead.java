package io.dure.bench;

import io.dure.bench.ProduceFrames.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.HdrHistogram.Histogram;

/**
 * Measures how much a consumer that reads a backlog from disk delays a steady producer on another
 * topic. Turns with and without the consumer alternate, because a disk may also stall without it,
 * and only the longer of two measurements would then be likely to include a stall.
 *
 * <p>The {@code backlog} workload writes {@code --backlog-mib} (10,240 by default) to one topic,
 * which needs that much disk space for each replica. A producer then sends pre-encoded requests to
 * another topic at a fixed rate, on 24 connections: first 5,000 single records of 1 KB per second,
 * then 50 MB/s in batches of 16 KB. Latency is measured from the scheduled send time.
 *
 * <p>At each rate, the producer runs alone for {@code --seconds}, repeatedly until the brokers are
 * warm. After Dure's tail cache has expired, the driver evicts the brokers' files from the page
 * cache, and the producer runs again until one consumer has read the backlog. {@code % read from
 * disk} confirms the eviction. The host of a virtual machine may still cache the data.
 *
 * @param seconds the duration of a turn
 * @param awaitWarm whether the producer first runs until the brokers are warm
 */
record ColdRead(Cluster cluster, int seconds, boolean awaitWarm) {
  private static final String BACKLOG = "backlog";
  private static final String STEADY = "steady";
  private static final int MAX_FILL_SECONDS = 3_600;

  /** Single records of 1 KB. */
  private static final PacedProducer RECORDS = new PacedProducer(new Shape(1, 1_024), 5_000);

  /** Full batches at 50 MB/s. */
  private static final PacedProducer BATCHES = new PacedProducer(Shape.FULL_BATCH, 3_255);

  /** Writes the backlog, measures with both producers, and deletes the topics. */
  Figures measure(long backlogBytes, int turn) throws Exception {
    String backlog = BACKLOG + "-" + turn;
    String steady = STEADY + "-" + turn;
    loads().produce(backlog, MAX_FILL_SECONDS, backlogBytes, false);
    Caches.awaitExpiry(cluster);
    var figures = new Figures();
    measure(RECORDS, steady, backlog).values().forEach((k, v) -> figures.put("5000/s: " + k, v));
    measure(BATCHES, steady, backlog).values().forEach((k, v) -> figures.put("50 MB/s: " + k, v));
    cluster.clients().deleteTopic(backlog);
    cluster.clients().deleteTopic(steady);
    return figures;
  }

  private Figures measure(PacedProducer producer, String steady, String backlog) throws Exception {
    Caches.evictPages(cluster);
    if (awaitWarm) {
      new WarmTurn(BACKLOG, () -> true)
          .measure(cluster.pids(), () -> new Figures().latencies(alone(producer, steady)));
    }
    List<Histogram> alone = new ArrayList<>();
    List<Histogram> withReader = new ArrayList<>();
    long diskBytesBefore = ProcStat.diskReadBytes(cluster.pids());
    double readSeconds = 0;
    try (var reader = new TopicReader(cluster.clients(), backlog)) {
      while (!reader.isAtEnd()) {
        alone.add(alone(producer, steady));
        var topic = LoadTopic.create(cluster.clients(), steady);
        var read = new FutureTask<>(() -> reader.readFor(seconds));
        Thread.ofPlatform().daemon().start(read);
        withReader.add(producer.runUntil(topic, read::isDone));
        readSeconds += read.get();
      }
      long diskBytes = ProcStat.diskReadBytes(cluster.pids()) - diskBytesBefore;
      return new Figures()
          .put("turns", alone.size())
          .put("p99 ms alone", overallP99Ms(alone))
          .put("p99 ms with reader", overallP99Ms(withReader))
          .put("p99 ratio", overallP99Ms(withReader) / overallP99Ms(alone))
          .put("median turn p99 ms alone", medianP99Ms(alone))
          .put("median turn p99 ms with reader", medianP99Ms(withReader))
          .put("reader MiB/s", reader.bytes() / readSeconds / (1 << 20))
          .put("% read from disk", 100.0 * diskBytes / reader.bytes());
    }
  }

  private Histogram alone(PacedProducer producer, String steady) throws Exception {
    var topic = LoadTopic.create(cluster.clients(), steady);
    long untilNs = System.nanoTime() + seconds * 1_000_000_000L;
    return producer.runUntil(topic, () -> System.nanoTime() >= untilNs);
  }

  private static double overallP99Ms(List<Histogram> turns) {
    var all = new Histogram(3);
    turns.forEach(all::add);
    return p99Ms(all);
  }

  private static double medianP99Ms(List<Histogram> turns) {
    return turns.stream().mapToDouble(ColdRead::p99Ms).sorted().toArray()[turns.size() / 2];
  }

  private static double p99Ms(Histogram microseconds) {
    return microseconds.getValueAtPercentile(99) / 1e3;
  }

  private EncodedLoads loads() {
    return new EncodedLoads(cluster.clients(), cluster.pids());
  }
}
