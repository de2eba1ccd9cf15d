package io.dure.bench;

import io.dure.bench.ProduceFrames.Shape;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/**
 * Restarts a single broker right after all its partitions have received small batches.
 *
 * <p>It has 400 or 4,000 partitions, and receives batches of 170 bytes, and then SIGTERM or {@code
 * kill -9}. The figures are the time to stop, the time from the launch until each partition has
 * acknowledged a record, and the longest turn of an event loop.
 */
record BusyRestart(Cluster cluster, String topic, int partitions) {
  /** One record of 100 bytes makes a batch of 170. */
  private static final Shape BATCH = new Shape(1, 100);

  private static final int PARTITIONS_PER_REQUEST = 200;
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);

  Figures afterSigterm(int seconds) throws Exception {
    var figures = new Figures().put("batches", write(seconds));
    long startedNs = System.nanoTime();
    int status = cluster.process(1).stop(STOP_TIMEOUT).orElse(-1);
    figures.put("stop s", secondsSince(startedNs)).put("exit status", status);
    if (cluster.system() == Cluster.System.DURE) {
      boolean isClean = Files.exists(cluster.directory().resolve("node-1/clean-shutdown"));
      figures.put("unclean stops", isClean ? 0 : 1);
    }
    return restart(figures);
  }

  Figures afterKill(int seconds) throws Exception {
    var figures = new Figures().put("batches", write(seconds));
    cluster.killAll();
    return restart(figures);
  }

  private Figures restart(Figures figures) throws Exception {
    var writes = new FirstWrites(cluster, topic, partitions);
    long startedNs = System.nanoTime();
    cluster.startAll();
    writes.connect(1, startedNs).close();
    Optional<LoopProbe> probe =
        cluster.system() == Cluster.System.DURE
            ? Optional.of(new LoopProbe(cluster, 1))
            : Optional.empty();
    writes.writeToAll();
    figures
        .put("all written to s", secondsSince(startedNs))
        .put("brokers CPU s", ProcStat.cpuSeconds(cluster.pids()));
    return probe.isPresent() ? probe.get().addTo(figures) : figures;
  }

  /** Returns the number of batches. The time starts when every log has had a few. */
  private long write(int seconds) throws Exception {
    cluster.clients().createTopic(topic, partitions);
    List<List<Integer>> groups =
        IntStream.range(0, partitions)
            .boxed()
            .gather(Gatherers.windowFixed(PARTITIONS_PER_REQUEST))
            .toList();
    List<ByteBuffer> frames =
        groups.stream().map(it -> ProduceFrames.repeatable(topic, it, BATCH)).toList();
    try (Wire wire = cluster.connect(1)) {
      long rounds = 0;
      for (; rounds < 8; rounds++) {
        writeRound(wire, frames, groups);
      }
      for (long startedNs = System.nanoTime(); secondsSince(startedNs) < seconds; rounds++) {
        writeRound(wire, frames, groups);
      }
      return rounds * partitions;
    }
  }

  private static void writeRound(Wire wire, List<ByteBuffer> frames, List<List<Integer>> groups)
      throws IOException {
    for (ByteBuffer frame : frames) {
      wire.send(frame);
    }
    for (List<Integer> group : groups) {
      ProduceFrames.check(wire.receive(), group.size());
    }
  }

  private static double secondsSince(long startedNs) {
    return (System.nanoTime() - startedNs) / 1e9;
  }
}
