package io.dure.bench;

import io.dure.bench.ProduceFrames.Shape;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.HdrHistogram.Histogram;

/**
 * Measures how much a consumer that reads a backlog from disk delays a steady producer on another
 * topic.
 *
 * @param seconds the duration of the measurement without the consumer
 * @param awaitWarm whether that measurement is repeated until the brokers are warm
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
    var figures = new Figures();
    measure(RECORDS, steady, backlog).values().forEach((k, v) -> figures.put("5000/s: " + k, v));
    measure(BATCHES, steady, backlog).values().forEach((k, v) -> figures.put("50 MB/s: " + k, v));
    cluster.clients().deleteTopic(backlog);
    cluster.clients().deleteTopic(steady);
    return figures;
  }

  private Figures measure(PacedProducer producer, String steady, String backlog) throws Exception {
    List<Long> pids = cluster.pids();
    Callable<Figures> turn = () -> alone(producer, steady);
    Figures alone =
        awaitWarm ? WarmTurn.measure(BACKLOG, pids, turn) : WarmTurn.measureOnce(pids, turn);

    var topic = LoadTopic.create(cluster.clients(), steady);
    var leaders = cluster.clients().leaders(backlog);
    evict();
    long diskBytesBefore = ProcStat.diskReadBytes(pids);
    var reader =
        new FutureTask<>(() -> {
          long startedNs = System.nanoTime();
          long bytes = loads().readAll(backlog, leaders);
          return new Read(bytes, (System.nanoTime() - startedNs) / 1e9);
        });
    Thread.ofPlatform().daemon().start(reader);
    double p99Ms = p99Ms(producer.runUntil(topic, reader::isDone));
    Read read = reader.get();
    long diskBytes = ProcStat.diskReadBytes(pids) - diskBytesBefore;
    return alone
        .put("p99 ms with reader", p99Ms)
        .put("p99 ratio", p99Ms / alone.values().getOrDefault("p99 ms alone", Double.NaN))
        .put("reader MiB/s", read.bytes() / read.seconds() / (1 << 20))
        .put("% read from disk", 100.0 * diskBytes / read.bytes());
  }

  private record Read(long bytes, double seconds) {}

  private Figures alone(PacedProducer producer, String steady) throws Exception {
    var topic = LoadTopic.create(cluster.clients(), steady);
    evict();
    long untilNs = System.nanoTime() + seconds * 1_000_000_000L;
    Histogram latencies = producer.runUntil(topic, () -> System.nanoTime() >= untilNs);
    return new Figures().put("p99 ms alone", p99Ms(latencies));
  }

  private static double p99Ms(Histogram microseconds) {
    return microseconds.getValueAtPercentile(99) / 1e3;
  }

  private EncodedLoads loads() {
    return new EncodedLoads(cluster.clients(), cluster.pids());
  }

  /** Drops the brokers' large files from the page cache, which needs no privileges. */
  private void evict() throws IOException, InterruptedException {
    Leftovers.sync();
    var command = new ArrayList<>(List.of("find", cluster.directory().toString(), "-type", "f"));
    command.addAll(List.of("-size", "+1M", "-exec", "dd", "if={}", "iflag=nocache", "count=0"));
    command.addAll(List.of("status=none", ";"));
    new ProcessBuilder(command).inheritIO().start().waitFor();
    Leftovers.await();
  }
}
