package io.dure.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Measures how long restore points hold commits while producers run transactions. */
record CommitHolds(Cluster cluster, int intervalMs) {
  private static final int PRODUCERS = 4;
  private static final int PARTITIONS_PER_TRANSACTION = 6;
  private static final String TIME = "dure_backup_point_timestamp_seconds";
  private static final String HOLD = "dure_backup_hold_seconds";

  /** Runs transactions on all partitions in turn, until that many points have been seen. */
  Figures measure(int partitions, int points) throws Exception {
    String topic = "transactions-" + partitions;
    cluster.clients().createTopic(topic, partitions);
    var commits = new AtomicLong();
    var isDone = new AtomicBoolean();
    List<Future<Long>> producers = new ArrayList<>();
    List<Double> holdsMs;
    long startedNs = System.nanoTime();
    try (var threads = Executors.newCachedThreadPool()) {
      for (int i = 0; i < PRODUCERS; i++) {
        String id = topic + "-" + i;
        producers.add(threads.submit(() -> transact(topic, partitions, id, commits, isDone)));
      }
      try {
        while (commits.get() < PRODUCERS + partitions / PARTITIONS_PER_TRANSACTION
            && producers.stream().noneMatch(Future::isDone)) {
          Thread.sleep(50);
        }
        holdsMs = holdsMs(points).stream().sorted().toList();
      } finally {
        isDone.set(true);
      }
    }
    for (Future<Long> producer : producers) {
      producer.get();
    }
    return new Figures()
        .put("points", holdsMs.size())
        .put("median hold ms", holdsMs.get(holdsMs.size() / 2))
        .put("longest hold ms", holdsMs.getLast())
        .put("commits/s", commits.get() * 1e9 / (System.nanoTime() - startedNs));
  }

  private long transact(
      String topic, int partitions, String id, AtomicLong commits, AtomicBoolean isDone) {
    byte[] value = Workloads.value(1_024);
    try (var producer = cluster.clients().producer(Map.of("transactional.id", id))) {
      producer.initTransactions();
      while (!isDone.get()) {
        long first = commits.getAndIncrement() * PARTITIONS_PER_TRANSACTION;
        producer.beginTransaction();
        for (int i = 0; i < PARTITIONS_PER_TRANSACTION; i++) {
          int partition = (int) ((first + i) % partitions);
          var _ = producer.send(new ProducerRecord<>(topic, partition, null, value));
        }
        producer.commitTransaction();
      }
    }
    return commits.get();
  }

  /** Returns the holds of the next points, from the controller's metrics. */
  private List<Double> holdsMs(int points) throws Exception {
    int controller;
    try (Admin admin = cluster.clients().admin()) {
      controller = admin.describeCluster().controller().get().id();
    }
    double startSeconds = System.currentTimeMillis() / 1e3;
    Map<Double, Double> byTime = new TreeMap<>();
    while (byTime.size() < points) {
      Thread.sleep(intervalMs * 3L / 4);
      Map<String, Double> metrics = metrics(controller);
      double time = metrics.getOrDefault(TIME, 0.0);
      if (time >= startSeconds) {
        byTime.put(time, 1e3 * metrics.getOrDefault(HOLD, Double.NaN));
      }
    }
    return List.copyOf(byTime.values());
  }

  private Map<String, Double> metrics(int node) throws IOException {
    URI page = URI.create("http://" + cluster.secondAddress(node) + "/metrics");
    Map<String, Double> values = new HashMap<>();
    try (InputStream in = page.toURL().openStream()) {
      new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith("dure_backup_"))
          .map(line -> line.split(" ", 2))
          .forEach(parts -> values.put(parts[0], Double.valueOf(parts[1])));
    }
    return values;
  }
}
