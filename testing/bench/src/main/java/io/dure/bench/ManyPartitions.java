package io.dure.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Measures the cost of a topic with many partitions.
 *
 * <p>A failover is measured until all partitions have a leader, except with {@code --tls}, and
 * until each has accepted a record. The workload {@code rest} measures the live heap, CPU usage and
 * failover of 10,000 idle partitions with one record each, after their files are closed. It takes
 * ten minutes.
 */
final class ManyPartitions {
  private static final int TIMEOUT_MS = 600_000;
  private static final int PRODUCERS = 50;

  /**
   * The wait for background work after topic creation, and also the length of the idle measurement.
   */
  private static final int IDLE_MS = 10_000;

  /** With the default batch size, the producer's buffer would suffice for only 2,048 partitions. */
  private static final Map<String, Object> LONG_TIMEOUTS =
      Map.of(
          "acks",
          "all",
          "max.block.ms",
          TIMEOUT_MS,
          "delivery.timeout.ms",
          TIMEOUT_MS,
          "batch.size",
          256);

  private final Cluster cluster;
  private final Clients clients;

  ManyPartitions(Cluster cluster) {
    this.cluster = cluster;
    this.clients = cluster.clients();
  }

  /**
   * Creates the topic, writes a record to each partition, measures idle usage, kills a broker if
   * there are several, and deletes the topic.
   */
  Figures measure(int partitions) throws Exception {
    List<Long> pids = cluster.pids();
    String topic = "many-" + partitions;
    double before = ProcStat.residentMb(pids);
    long startedNs = System.nanoTime();
    double createdMs = createAndWrite(topic, partitions);
    double writtenMs = (System.nanoTime() - startedNs) / 1e6;
    double idle = idleCpuPercent(pids);
    double resident = ProcStat.residentMb(pids);
    var figures =
        new Figures()
            .put("created ms", createdMs)
            .put("all written to ms", writtenMs)
            .put("idle CPU % each", idle)
            .put("extra resident MB each", resident - before);
    if (cluster.nodes() > 1) {
      failover(topic, figures);
    }
    delete(topic);
    return figures;
  }

  /**
   * Measures the cost of idle partitions with one record each after the brokers have closed their
   * files. That takes a few minutes; the wait is limited to ten.
   */
  Figures measureIdle(int partitions) throws Exception {
    List<Long> pids = cluster.pids();
    String topic = "resting-" + partitions;
    long[] before = LiveHeap.bytes(pids);
    long files = ProcStat.openFiles(pids);
    double idleBefore = idleCpuPercent(pids);
    createAndWrite(topic, partitions);
    long deadlineNs = System.nanoTime() + TIMEOUT_MS * 1_000_000L;
    while (ProcStat.openFiles(pids) > files + partitions / 100 && System.nanoTime() < deadlineNs) {
      Thread.sleep(IDLE_MS); // closed files are visible only in /proc
    }
    var figures =
        new Figures()
            .put("extra open files, all brokers", ProcStat.openFiles(pids) - files)
            .put("idle CPU % each, baseline", idleBefore)
            .put("idle CPU % each", idleCpuPercent(pids));
    long[] after = LiveHeap.bytes(pids);
    var more =
        IntStream.range(0, after.length)
            .mapToLong(i -> (after[i] - before[i]) / partitions)
            .summaryStatistics();
    figures
        .put("heap bytes per partition, min", more.getMin())
        .put("heap bytes per partition, max", more.getMax());
    if (cluster.nodes() > 1) {
      failover(topic, figures);
    }
    delete(topic);
    return figures;
  }

  /** Creates the topic and writes to each partition. Returns the creation time in milliseconds. */
  private double createAndWrite(String topic, int partitions) throws Exception {
    long startedNs = System.nanoTime();
    clients.createTopicWithoutWaiting(topic, partitions);
    double createdMs = (System.nanoTime() - startedNs) / 1e6;
    try (var producer = clients.producer(LONG_TIMEOUTS)) {
      writeToEach(producer, topic, IntStream.range(0, partitions).boxed().toList());
    }
    return createdMs;
  }

  /** Returns the CPU usage of an idle broker, in percent of one CPU. */
  private static double idleCpuPercent(List<Long> pids) throws InterruptedException {
    Thread.sleep(IDLE_MS);
    double cpu = ProcStat.cpuSeconds(pids);
    Thread.sleep(IDLE_MS);
    return (ProcStat.cpuSeconds(pids) - cpu) * 1_000 / IDLE_MS * 100 / pids.size();
  }

  /**
   * Measures the cost of a small request while all partitions of a topic are written to. Uses
   * prepared requests, because the Java producer's own overhead grows with the partition count.
   */
  Figures requests(int partitions, long requests) throws Exception {
    String topic = "written-" + partitions;
    clients.createTopic(topic, partitions);
    var loads = new RawLoads(cluster.bootstrap(), 0);
    loads.small(topic, PRODUCERS, 100, requests / 2);
    double cpu = ProcStat.cpuSeconds(cluster.pids());
    long startedNs = System.nanoTime();
    long done = loads.small(topic, PRODUCERS, 100, requests).requests();
    var figures =
        new Figures()
            .put("requests/s", done * 1e9 / (System.nanoTime() - startedNs))
            .put(
                "brokers CPU us/request", (ProcStat.cpuSeconds(cluster.pids()) - cpu) * 1e6 / done);
    delete(topic);
    return figures;
  }

  void delete(String topic) throws ExecutionException, InterruptedException {
    try (Admin admin =
        clients.admin(Map.of(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, TIMEOUT_MS))) {
      Clients.erase(admin, topic);
    }
  }

  /**
   * Measures the time until all partitions led by a killed broker have a new leader, until each has
   * acknowledged a record, and until the restarted broker is in sync.
   */
  private void failover(String topic, Figures figures) throws Exception {
    Map<Integer, List<Integer>> led = clients.ledPartitions(topic);
    int victim = led.keySet().iterator().next();
    List<Integer> others = led.keySet().stream().filter(node -> node != victim).toList();
    // The probe does not support TLS.
    boolean probed = !cluster.hasTls();
    try (var producer = clients.producer(LONG_TIMEOUTS);
        var probe =
            new LeaderProbe(
                probed ? others.stream().map(cluster::address).toList() : List.of(), topic)) {
      // Establish the producer's connections and metadata first.
      for (List<Integer> each : led.values()) {
        writeToEach(producer, topic, each.subList(0, 1));
      }
      if (probed) {
        probe.await(led.get(others.getFirst())); // loads the probe's classes before timing starts
      }
      // Start timing before the kill, because failover begins while the process is still exiting.
      long killedNs = System.nanoTime();
      cluster.process(victim).kill();
      if (probed) {
        probe.await(led.get(victim));
        figures.put("new leaders after kill ms", (System.nanoTime() - killedNs) / 1e6);
      }
      writeToEach(producer, topic, led.get(victim));
      figures.put("all written to after kill ms", (System.nanoTime() - killedNs) / 1e6);
    } finally {
      long startedNs = System.nanoTime();
      cluster.start(victim);
      clients.awaitReplicas(topic);
      figures.put("in sync after restart ms", (System.nanoTime() - startedNs) / 1e6);
    }
  }

  private static void writeToEach(
      KafkaProducer<byte[], byte[]> producer, String topic, List<Integer> partitions)
      throws ExecutionException, InterruptedException {
    byte[] value = Workloads.value(100);
    var responses = new ArrayList<Future<?>>();
    for (int partition : partitions) {
      responses.add(producer.send(new ProducerRecord<>(topic, partition, null, value)));
    }
    for (Future<?> response : responses) {
      response.get();
    }
  }
}
