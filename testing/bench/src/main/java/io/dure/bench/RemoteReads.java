package io.dure.bench;

import io.dure.bench.ProduceFrames.Shape;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Compares a consumer of a partition that is only in the store with one of a local partition. */
record RemoteReads(BackedUpCluster cluster, StoreProcess store) {
  private static final String REMOTE = "remote";
  private static final String LOCAL = "local";
  private static final long TURN_MS = 4_000;
  private static final long LIMITED_BYTES_PER_SECOND = 30 << 20;
  private static final double GIB = 1 << 30;

  /** Starts the cluster. Followers take no part in a read, so the partitions have none. */
  void prepare(int mib) throws Exception {
    cluster.start();
    System.out.println("writing twice " + mib + " MiB");
    Map<Integer, List<Integer>> onFirstBroker = Map.of(0, List.of(1));
    cluster.create(
        new NewTopic(REMOTE, onFirstBroker)
            .configs(Map.of("remote.storage.enable", "true", "local.retention.ms", "1")));
    cluster.create(new NewTopic(LOCAL, onFirstBroker).configs(Map.of("backup.enable", "false")));
    cluster.write(REMOTE, mib);
    cluster.takePoint();
    cluster.write(LOCAL, mib);
    cluster.awaitOffload(REMOTE, 0);
  }

  void measureRates(Turns turns, int turn) throws Exception {
    for (String topic : List.of(REMOTE, LOCAL)) {
      turns.measure("read", cluster.as(topic), turn, () -> read(topic));
    }
  }

  /** The shares from the store and the disk show whether a cache has served the records. */
  private Figures read(String topic) throws Exception {
    List<Long> brokers = cluster.brokers().pids();
    List<Long> storePid = List.of(store.pid());
    StoreProcess.Usage before = store.usage();
    long diskBefore = ProcStat.diskReadBytes(brokers);
    double storeBefore = ProcStat.cpuSeconds(storePid);
    var meter = new CpuMeter(brokers);
    long bytes = consume(topic, Long.MAX_VALUE);
    CpuMeter.Usage cpu = meter.read();
    double storeSeconds = ProcStat.cpuSeconds(storePid) - storeBefore;
    StoreProcess.Usage used = store.usage().since(before);
    double gib = bytes / GIB;
    return new Figures()
        .put("MB/s", bytes / 1e6 / cpu.elapsed())
        .put("brokers CPU s/GiB", cpu.brokers() / gib)
        .put("store CPU s/GiB", storeSeconds / gib)
        .put("consumer CPU s/GiB", cpu.client() / gib)
        .put("requests/GiB", used.allRequests() / gib)
        .put("% from the store", 100.0 * used.downloadedBytes() / bytes)
        .put("% from the disk", 100.0 * (ProcStat.diskReadBytes(brokers) - diskBefore) / bytes);
  }

  void measureLatencies(Turns turns, int turn, int rate) throws Exception {
    Callable<Long> idle =
        () -> {
          Thread.sleep(TURN_MS);
          return 0L;
        };
    Callable<Long> consumer = () -> consume(REMOTE, TURN_MS);
    turns.measure("produce", cluster.as("with consumer"), turn, () -> produce(rate, consumer));
    limitReads(LIMITED_BYTES_PER_SECOND);
    turns.measure(
        "produce", cluster.as("with limited consumer"), turn, () -> produce(rate, consumer));
    limitReads(Long.MAX_VALUE);
    turns.measure("produce", cluster.as("alone"), turn, () -> produce(rate, idle));
  }

  private void limitReads(long bytesPerSecond) throws Exception {
    var allBrokers = new ConfigResource(ConfigResource.Type.BROKER, "");
    var limit = Map.of("remote.log.manager.fetch.max.bytes.per.second", "" + bytesPerSecond);
    cluster.clients().configure(allBrokers, limit);
  }

  /** Produces while a read runs, which returns its bytes. */
  private Figures produce(int rate, Callable<Long> read) throws Exception {
    var topic = LoadTopic.create(cluster.clients(), "latency");
    var task = new FutureTask<>(read);
    long startedNs = System.nanoTime();
    Thread.ofPlatform().daemon().start(task);
    var latencies = new PacedProducer(new Shape(1, 1_024), rate).runUntil(topic, task::isDone);
    double seconds = (System.nanoTime() - startedNs) / 1e9;
    return new Figures().latencies(latencies).put("read MB/s", task.get() / 1e6 / seconds);
  }

  /**
   * Reads to the end, or for this long, with a Java consumer that has default settings. Returns the
   * size of the values.
   */
  private long consume(String topic, long maxMs) throws Exception {
    long startedNs = System.nanoTime();
    var partition = new TopicPartition(topic, 0);
    try (var consumer = cluster.clients().consumer()) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      long bytes = 0;
      long left = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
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
      // Closing waits for the fetch at the end of the log, unless it has no time for that.
      consumer.close(CloseOptions.timeout(Duration.ZERO));
      return bytes;
    }
  }
}
