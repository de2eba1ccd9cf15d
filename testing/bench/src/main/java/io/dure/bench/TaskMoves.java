package io.dure.bench;

import io.dure.bench.StreamsProcess.Processed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Measures the time until the tasks of a streams group are processed by their new owner, after an
 * instance joins and after one is killed. A record's key is its partition, which identifies the
 * task, and its value is the time of sending.
 *
 * <p>The {@code streams} workload runs an application with {@code group.protocol=streams} that
 * counts records in a RocksDB store. It has six tasks, and each receives 20 records per second. An
 * instance is a process with one thread. The brokers, the group and the application have their
 * default settings, so there are no standbys and the guarantee is {@code at_least_once}. With
 * {@code exactly_once_v2}, the open transaction of a killed instance would add its timeout on both
 * systems.
 *
 * <p>Each instance first runs the same topology in a group of its own, so the figures exclude the
 * JVM's startup and class loading. One instance then processes all tasks, a second one joins, and
 * the first is killed with {@code kill -9}. A random pause of one to six seconds precedes each
 * event, so that it has no fixed place between two heartbeats.
 *
 * <ul>
 *   <li>{@code join ms} runs from the call of {@code KafkaStreams.start} until the new instance has
 *       processed, for each of three tasks, a record that was sent after the call.
 *   <li>{@code join pause ms} runs from a task's last record in the first instance until its first
 *       record in the new instance. The figure is the longest of the three pauses.
 *   <li>{@code kill ms} runs from the signal until the second instance has processed, for each of
 *       the other three tasks, a record that was sent after the signal.
 * </ul>
 *
 * <p>Both times include restoring the stores. A turn fails if the new instance had processed one of
 * these tasks before, or if the first instance continues to process a task that has moved.
 */
record TaskMoves(Cluster cluster, String topic) {
  private static final int TASKS = 6;
  private static final int MOVED = TASKS / 2;
  private static final long SEND_INTERVAL_MS = 50;
  private static final long MIN_PAUSE_MS = 1_000;

  /** The longer of the two systems' default heartbeat intervals. */
  private static final long HEARTBEAT_INTERVAL_MS = 5_000;

  Figures measure() throws Exception {
    cluster.clients().createTopic(topic, TASKS);
    try (var producer = cluster.clients().producer(Map.of());
        var timer = Executors.newSingleThreadScheduledExecutor();
        var first = new StreamsProcess(cluster, topic, "first");
        var second = new StreamsProcess(cluster, topic, "second")) {
      var _ =
          timer.scheduleAtFixedRate(
              () -> send(producer), 0, SEND_INTERVAL_MS, TimeUnit.MILLISECONDS);
      first.awaitReady();
      second.awaitReady();
      first.join();
      awaitResumed(first, System.nanoTime(), TASKS, Set.of());
      pause();

      long joinNs = System.nanoTime();
      second.join();
      Map<Integer, Long> joined = awaitResumed(second, joinNs, MOVED, Set.of());
      pause();

      Set<Integer> seen =
          second.processed().stream().map(Processed::task).collect(Collectors.toSet());
      if (seen.size() != MOVED) {
        throw new IllegalStateException("the second instance has processed the tasks " + seen);
      }
      long killNs = System.nanoTime();
      first.kill();
      Map<Integer, Long> inherited = awaitResumed(second, killNs, TASKS - MOVED, seen);
      return new Figures()
          .put("join ms", (Collections.max(joined.values()) - joinNs) / 1e6)
          .put("join pause ms", longestPauseNs(first, second, seen) / 1e6)
          .put("kill ms", (Collections.max(inherited.values()) - killNs) / 1e6);
    }
  }

  private void send(KafkaProducer<byte[], byte[]> producer) {
    for (int task = 0; task < TASKS; task++) {
      byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(task).array();
      byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(System.nanoTime()).array();
      var _ = producer.send(new ProducerRecord<>(topic, task, key, value));
    }
  }

  /** Gives the next event a random place between two heartbeats. */
  private static void pause() throws InterruptedException {
    Thread.sleep(MIN_PAUSE_MS + ThreadLocalRandom.current().nextLong(HEARTBEAT_INTERVAL_MS));
  }

  /**
   * Waits until {@code count} tasks, apart from those that the instance already had, have processed
   * a record that was sent after the event. Returns when each of them first did so.
   */
  private static Map<Integer, Long> awaitResumed(
      StreamsProcess instance, long eventNs, int count, Set<Integer> had)
      throws IOException, InterruptedException {
    var resumedNs = new HashMap<Integer, Long>();
    instance.await(
        "resume " + count + " tasks",
        () -> {
          instance.processed().stream()
              .filter(it -> it.sentNs() > eventNs && !had.contains(it.task()))
              .forEach(it -> resumedNs.putIfAbsent(it.task(), it.reportedNs()));
          return resumedNs.size() >= count;
        });
    return resumedNs;
  }

  /** Returns the longest time in which one of the tasks was processed by neither instance. */
  private static long longestPauseNs(StreamsProcess from, StreamsProcess to, Set<Integer> tasks) {
    long longestNs = 0;
    for (int task : tasks) {
      long pauseNs = of(to, task).getFirst().reportedNs() - of(from, task).getLast().reportedNs();
      if (pauseNs < 0) {
        throw new IllegalStateException("both instances have processed task " + task + " at once");
      }
      longestNs = Math.max(longestNs, pauseNs);
    }
    return longestNs;
  }

  private static List<Processed> of(StreamsProcess instance, int task) {
    return instance.processed().stream().filter(it -> it.task() == task).toList();
  }
}
