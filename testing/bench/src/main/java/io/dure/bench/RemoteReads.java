package io.dure.bench;

import io.dure.bench.ProduceFrames.Shape;
import io.dure.s3.S3Server;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Reads a topic that is only in the store: with a consumer, and by downloading its objects. */
record RemoteReads(Cluster cluster, S3Server store) {
  private static final int RANGE_BYTES = 4 << 20;
  private static final long TURN_MS = 4_000;
  private static final long LIMITED_BYTES_PER_SECOND = 10 << 20;

  /** The AWS SDK needs thousands of requests until it is compiled. */
  void warmUp(int reads) throws Exception {
    for (int i = 0; i < reads; i++) {
      System.out.println(
          "warming up: " + Report.format(metered(() -> consume(Long.MAX_VALUE)).values()));
    }
  }

  void measureRates(Turns turns, int turn) throws Exception {
    turns.measure("read", as("consumer"), turn, () -> metered(() -> consume(Long.MAX_VALUE)));
    turns.measure("read", as("1 download"), turn, () -> metered(() -> download(1)));
    turns.measure("read", as("6 downloads"), turn, () -> metered(() -> download(6)));
  }

  /** The downloads show the delay that a busy store on the same cores causes without a broker. */
  void measureLatencies(Turns turns, int turn, int rate) throws Exception {
    Callable<Long> idle =
        () -> {
          Thread.sleep(TURN_MS);
          return 0L;
        };
    Callable<Long> consumer = () -> consume(TURN_MS);
    turns.measure("produce", as("with consumer"), turn, () -> produce(rate, consumer));
    limitReads(LIMITED_BYTES_PER_SECOND);
    turns.measure("produce", as("with limited consumer"), turn, () -> produce(rate, consumer));
    limitReads(Long.MAX_VALUE);
    turns.measure("produce", as("with downloads"), turn, () -> produce(rate, () -> download(6)));
    turns.measure("produce", as("alone"), turn, () -> produce(rate, idle));
  }

  private void limitReads(long bytesPerSecond) throws Exception {
    var entry =
        new ConfigEntry("remote.log.manager.fetch.max.bytes.per.second", "" + bytesPerSecond);
    var all = new ConfigResource(ConfigResource.Type.BROKER, "");
    try (Admin admin = cluster.clients().admin()) {
      var change = new AlterConfigOp(entry, AlterConfigOp.OpType.SET);
      admin.incrementalAlterConfigs(Map.of(all, List.of(change))).all().get();
    }
  }

  private Subject as(String name) {
    return new Subject(name, cluster);
  }

  private Figures produce(int rate, Callable<Long> other) throws Exception {
    var topic = LoadTopic.create(cluster.clients(), "latency");
    var task = new FutureTask<>(() -> metered(other));
    Thread.ofPlatform().daemon().start(task);
    var latencies = new PacedProducer(new Shape(1, 1_024), rate).runUntil(topic, task::isDone);
    double read = task.get().values().getOrDefault("MiB/s", 0.0);
    return new Figures().latencies(latencies).put("read MiB/s", read > 0 ? read : Double.NaN);
  }

  /** Runs a read, which returns its bytes. */
  private Figures metered(Callable<Long> read) throws Exception {
    Map<String, List<Long>> programs =
        Map.of(
            "brokers", cluster.pids(),
            "store", List.of(store.pid()),
            "client", List.of(ProcessHandle.current().pid()));
    List<String> names = programs.keySet().stream().sorted().toList();
    List<Double> before = names.stream().map(it -> ProcStat.cpuSeconds(programs.get(it))).toList();
    long startedNs = System.nanoTime();
    double mib = read.call() / (double) (1 << 20);
    var figures = new Figures().put("MiB/s", mib * 1e9 / (System.nanoTime() - startedNs));
    for (int i = 0; i < names.size(); i++) {
      double seconds = ProcStat.cpuSeconds(programs.get(names.get(i))) - before.get(i);
      figures.put(names.get(i) + " CPU s/GiB", 1_024 * seconds / mib);
    }
    return figures;
  }

  /** Reads to the end, or for this long, with a Java consumer that has default settings. */
  private long consume(long maxMs) throws Exception {
    long startedNs = System.nanoTime();
    try (Admin admin = cluster.clients().admin();
        var consumer = cluster.clients().consumer()) {
      Map<TopicPartition, Long> ends = Backlog.ends(admin, Tiering.TOPIC, LoadTopic.PARTITIONS);
      consumer.assign(ends.keySet());
      ends.keySet().forEach(it -> consumer.seek(it, 0));
      long bytes = 0;
      long left = ends.values().stream().mapToLong(Long::longValue).sum();
      while (left > 0 && (System.nanoTime() - startedNs) / 1_000_000 < maxMs) {
        var records = consumer.poll(Duration.ofSeconds(30));
        if (records.isEmpty()) {
          throw new IllegalStateException(left + " records did not arrive");
        }
        for (var record : records) {
          bytes += record.serializedValueSize();
        }
        left -= records.count();
      }
      return bytes;
    }
  }

  private long download(int connections) throws Exception {
    var objects = new StoredObjects(store);
    List<StoredObjects.Entry> chunks =
        objects.list().stream().filter(it -> it.sizeBytes() >= RANGE_BYTES).toList();
    var buffers = ThreadLocal.withInitial(() -> new byte[RANGE_BYTES]);
    long bytes = 0;
    try (var threads = Executors.newFixedThreadPool(connections)) {
      List<Future<Long>> downloads =
          chunks.stream()
              .map(it ->
                  threads.submit(() -> {
                    objects.download(it, buffers.get());
                    return it.sizeBytes();
                  }))
              .toList();
      for (Future<Long> each : downloads) {
        bytes += each.get();
      }
    }
    return bytes;
  }
}
