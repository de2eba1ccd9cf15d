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

/** What a topic with many partitions costs. */
final class ManyPartitions {
  private static final int PATIENCE_MS = 600_000;
  private static final int PRODUCERS = 50;

  /** Until what the creation has left to do is done; then as long again is measured. */
  private static final int IDLE_MS = 10_000;

  /** With the default size of batches, the producer's memory would last for 2,048 partitions. */
  private static final Map<String, Object> PATIENT =
      Map.of(
          "acks",
          "all",
          "max.block.ms",
          PATIENCE_MS,
          "delivery.timeout.ms",
          PATIENCE_MS,
          "batch.size",
          256);

  private final Cluster cluster;
  private final Clients clients;

  ManyPartitions(Cluster cluster) {
    this.cluster = cluster;
    this.clients = cluster.clients();
  }

  /**
   * Creates the topic and writes a record to each partition, leaves it alone, kills a broker where
   * there are several, and deletes the topic.
   */
  Figures measure(int partitions) throws Exception {
    List<Long> pids = cluster.pids();
    String topic = "many-" + partitions;
    double before = ProcStat.residentMb(pids);
    long startedNs = System.nanoTime();
    double createdMs = createAndWrite(topic, partitions);
    double writtenMs = (System.nanoTime() - startedNs) / 1e6;
    double idle = idlePerCent(pids);
    double resident = ProcStat.residentMb(pids);
    var figures =
        new Figures()
            .put("created ms", createdMs)
            .put("all written to ms", writtenMs)
            .put("idle CPU % each", idle)
            .put("resident MB more each", resident - before);
    if (cluster.nodes() > 1) {
      failover(topic, figures);
    }
    delete(topic);
    return figures;
  }

  /**
   * What partitions with a record each cost once the brokers have closed their files, which takes
   * some minutes; after ten it is measured anyway.
   */
  Figures atRest(int partitions) throws Exception {
    List<Long> pids = cluster.pids();
    String topic = "resting-" + partitions;
    long[] before = LiveHeap.bytes(pids);
    long files = ProcStat.openFiles(pids);
    double idleBefore = idlePerCent(pids);
    createAndWrite(topic, partitions);
    long deadlineNs = System.nanoTime() + PATIENCE_MS * 1_000_000L;
    while (ProcStat.openFiles(pids) > files + partitions / 100 && System.nanoTime() < deadlineNs) {
      Thread.sleep(IDLE_MS); // only /proc tells that files are closed
    }
    var figures =
        new Figures()
            .put("open files more, all brokers", ProcStat.openFiles(pids) - files)
            .put("idle CPU % each without them", idleBefore)
            .put("idle CPU % each", idlePerCent(pids));
    long[] after = LiveHeap.bytes(pids);
    var more =
        IntStream.range(0, after.length)
            .mapToLong(i -> (after[i] - before[i]) / partitions)
            .summaryStatistics();
    figures
        .put("heap bytes for one, least", more.getMin())
        .put("heap bytes for one, most", more.getMax());
    if (cluster.nodes() > 1) {
      failover(topic, figures);
    }
    delete(topic);
    return figures;
  }

  /** Returns the milliseconds until the topic was created. */
  private double createAndWrite(String topic, int partitions) throws Exception {
    long startedNs = System.nanoTime();
    clients.createTopicWithoutWaiting(topic, partitions);
    double createdMs = (System.nanoTime() - startedNs) / 1e6;
    try (var producer = clients.producer(PATIENT)) {
      writeToEach(producer, topic, IntStream.range(0, partitions).boxed().toList());
    }
    return createdMs;
  }

  /** The share of a processor that a broker uses while it is left alone. */
  private static double idlePerCent(List<Long> pids) throws InterruptedException {
    Thread.sleep(IDLE_MS);
    double cpu = ProcStat.cpuSeconds(pids);
    Thread.sleep(IDLE_MS);
    return (ProcStat.cpuSeconds(pids) - cpu) * 1_000 / IDLE_MS * 100 / pids.size();
  }

  /**
   * What a small request costs while all partitions of a topic are written to. The requests are
   * prepared ones, as the Java producer's own work grows with the number of partitions.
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

  private void delete(String topic) throws ExecutionException, InterruptedException {
    try (Admin admin =
        clients.admin(Map.of(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, PATIENCE_MS))) {
      admin.deleteTopics(List.of(topic)).all().get();
    }
  }

  /**
   * How long it takes until each partition that a killed broker led has another leader, until each
   * has acknowledged a record after that, and until that broker is in sync again.
   */
  private void failover(String topic, Figures figures) throws Exception {
    Map<Integer, List<Integer>> led = clients.ledPartitions(topic);
    int victim = led.keySet().iterator().next();
    List<Integer> others = led.keySet().stream().filter(node -> node != victim).toList();
    // The probe speaks no TLS.
    boolean probed = !cluster.hasTls();
    try (var producer = clients.producer(PATIENT);
        var probe =
            new LeaderProbe(
                probed ? others.stream().map(cluster::address).toList() : List.of(), topic)) {
      // So that it has its connections and knows the leaders.
      for (List<Integer> each : led.values()) {
        writeToEach(producer, topic, each.subList(0, 1));
      }
      if (probed) {
        probe.await(led.get(others.getFirst())); // loads its classes before the time counts
      }
      // The others begin while the process is still ending.
      long killedNs = System.nanoTime();
      cluster.process(victim).kill();
      if (probed) {
        probe.await(led.get(victim));
        figures.put("led again after a death ms", (System.nanoTime() - killedNs) / 1e6);
      }
      writeToEach(producer, topic, led.get(victim));
      figures.put("written to after a death ms", (System.nanoTime() - killedNs) / 1e6);
    } finally {
      long startedNs = System.nanoTime();
      cluster.start(victim);
      clients.awaitReplicas(topic);
      figures.put("in sync after its start ms", (System.nanoTime() - startedNs) / 1e6);
    }
  }

  private static void writeToEach(
      KafkaProducer<byte[], byte[]> producer, String topic, List<Integer> partitions)
      throws ExecutionException, InterruptedException {
    byte[] value = Workloads.value(100);
    var answers = new ArrayList<Future<?>>();
    for (int partition : partitions) {
      answers.add(producer.send(new ProducerRecord<>(topic, partition, null, value)));
    }
    for (Future<?> answer : answers) {
      answer.get();
    }
  }
}
