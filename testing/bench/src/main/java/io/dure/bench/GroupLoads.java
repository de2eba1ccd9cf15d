package io.dure.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Measures a default producer of 1 KB records together with the consumer groups that read them.
 *
 * <p>In the {@code readers} workload, a default producer writes 1 KB records to six partitions at
 * full speed. Each group has one Java consumer with default settings, which has joined before the
 * turn starts. A turn fails unless each group receives exactly the expected number of records.
 *
 * <ul>
 *   <li>burst: The producer writes for {@code --seconds}. One group then reads the records, and
 *       afterward a second one. Each step has its own rate and CPU time.
 *   <li>at the tail: One or three groups read while the producer writes.
 *   <li>10 s behind: The producer writes 10 s longer. The groups read each record 10 s after it was
 *       sent, and catch up when the producer stops.
 *   <li>catching up from the disk: The groups read {@code --mib} of another topic, which has left
 *       all caches. The producer writes until they have finished.
 *   <li>paced producer: The same with 20,000 records per second, and a topic that was written with
 *       distinct keys.
 * </ul>
 *
 * <p>Except for the burst, the CPU time is divided by the sum of the bytes that the producer has
 * written and all groups have read. It never includes the JIT compilers, which each turn's new
 * topic and groups keep busy for many turns. {@code % read from disk} relates the brokers' device
 * reads to the bytes of one group.
 *
 * @param topic the producer's topic, which also makes the names of the groups unique
 * @param seconds how long the producer writes
 */
record GroupLoads(Cluster cluster, String topic, int seconds) {
  private static final String BACKLOG = "old-records";
  private static final byte[] VALUE = Workloads.value(1_024);
  private static final int PACED_PER_SECOND = 20_000;

  /** The numbers of partitions that a group reads beside a paced producer. */
  static final List<Integer> WIDTHS = List.of(12, 500);

  /** Writes a burst, and then lets two groups read it, one after the other. */
  Figures afterBurst() throws Exception {
    cluster.clients().createTopic(topic, LoadTopic.PARTITIONS);
    try (var groups = new Groups(this, topic, 2)) {
      var figures = new Figures();
      var meter = new CpuMeter(cluster.pids());
      long records = produceFor(seconds * 1_000L);
      addRate(figures, "write", records, meter.read());
      for (int i = 0; i < 2; i++) {
        meter = new CpuMeter(cluster.pids());
        groups.all.get(i).endAt(records);
        groups.all.get(i).start(0);
        groups.all.get(i).awaitEnd();
        addRate(figures, i == 0 ? "first read" : "second read", records, meter.read());
      }
      return figures;
    }
  }

  private static void addRate(Figures figures, String name, long records, CpuMeter.Usage usage) {
    figures
        .put(name + " records/s", records / usage.elapsed())
        .put(name + " brokers CPU s/GiB", cpuWithoutJit(usage) / Backlog.gib(records));
  }

  /** Each turn's new topic and groups keep the compilers busy for much longer than other loads. */
  private static double cpuWithoutJit(CpuMeter.Usage usage) {
    return usage.brokers() - usage.compilers();
  }

  /** Lets groups follow the producer at a distance, and catch up when it stops. */
  Figures following(int count, long lagMs) throws Exception {
    cluster.clients().createTopic(topic, LoadTopic.PARTITIONS);
    try (var groups = new Groups(this, topic, count)) {
      long diskBytes = ProcStat.diskReadBytes(cluster.pids());
      var meter = new CpuMeter(cluster.pids());
      groups.all.forEach(group -> group.start(lagMs));
      long records = produceFor(lagMs + (seconds * 1_000L));
      groups.all.forEach(group -> group.endAt(records));
      groups.awaitEnd();
      return figures(records, records, count, meter.read(), diskBytes);
    }
  }

  /** Writes the topic of {@link #catchingUp}, unless it exists. */
  void fillBacklog(long bytes) throws Exception {
    if (!exists(BACKLOG)) {
      new EncodedLoads(cluster.clients(), cluster.pids()).produce(BACKLOG, 3_600, bytes, false);
      Caches.awaitExpiry(cluster);
    }
  }

  /** Writes the topics of {@link #besidePacedProducer}, unless they exist. */
  void fillKeyedBacklogs(long bytes) throws Exception {
    if (exists(BACKLOG + WIDTHS.getLast())) {
      return;
    }
    for (int partitions : WIDTHS) {
      cluster.clients().createTopic(BACKLOG + partitions, partitions);
      try (var producer = cluster.clients().producer(Map.of())) {
        for (long i = 0; i < bytes / VALUE.length; i++) {
          byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(i).array();
          var _ = producer.send(new ProducerRecord<>(BACKLOG + partitions, key, VALUE));
        }
      }
    }
    Caches.awaitExpiry(cluster);
  }

  private boolean exists(String name) throws Exception {
    try (Admin admin = cluster.clients().admin()) {
      return admin.listTopics().names().get().contains(name);
    }
  }

  /** Lets groups read another topic from the disk. The producer writes until they have finished. */
  Figures catchingUp(int count) throws Exception {
    return catchUp(BACKLOG, LoadTopic.PARTITIONS, count, Long.MAX_VALUE);
  }

  /** Like {@link #catchingUp}, for one group and one of the {@link #WIDTHS}. */
  Figures besidePacedProducer(int partitions) throws Exception {
    return catchUp(BACKLOG + partitions, partitions, 1, PACED_PER_SECOND);
  }

  private Figures catchUp(String source, int partitions, int count, long perSecond)
      throws Exception {
    cluster.clients().createTopic(topic, LoadTopic.PARTITIONS);
    long backlog;
    try (Admin admin = cluster.clients().admin()) {
      backlog =
          Backlog.ends(admin, source, partitions).values().stream()
              .mapToLong(Long::longValue)
              .sum();
    }
    Caches.evictPages(cluster);
    try (var groups = new Groups(this, source, count)) {
      long diskBytes = ProcStat.diskReadBytes(cluster.pids());
      var meter = new CpuMeter(cluster.pids());
      groups.all.forEach(group -> group.endAt(backlog));
      groups.all.forEach(group -> group.start(0));
      long records =
          produceUntil(() -> groups.all.stream().allMatch(ReadingGroup::hasEnded), perSecond);
      groups.awaitEnd();
      return figures(records, backlog, count, meter.read(), diskBytes);
    }
  }

  private Figures figures(
      long written, long readByEach, int groups, CpuMeter.Usage usage, long diskBytesBefore)
      throws IOException {
    long diskBytes = ProcStat.diskReadBytes(cluster.pids()) - diskBytesBefore;
    return new Figures()
        .put("written records/s", written / usage.elapsed())
        .put("read records/s per group", readByEach / usage.elapsed())
        .put(
            "brokers CPU s/GiB written and read",
            cpuWithoutJit(usage) / Backlog.gib(written + (groups * readByEach)))
        .put("% read from disk", 100.0 * diskBytes / VALUE.length / readByEach);
  }

  private long produceFor(long ms) throws Exception {
    long untilNs = System.nanoTime() + (ms * 1_000_000);
    return produceUntil(() -> System.nanoTime() >= untilNs, Long.MAX_VALUE);
  }

  /** Writes at most at this rate, and returns the number of records. Throws if one fails. */
  private long produceUntil(BooleanSupplier isOver, long perSecond) throws Exception {
    long startNs = System.nanoTime();
    var failure = new AtomicReference<Exception>();
    long records = 0;
    try (var producer = cluster.clients().producer(Map.of())) {
      for (; records % 100 != 0 || !isOver.getAsBoolean(); records++) {
        if (records % 100 == 0) {
          LockSupport.parkNanos(
              startNs + (records * 1_000_000_000 / perSecond) - System.nanoTime());
        }
        var _ =
            producer.send(
                new ProducerRecord<>(topic, VALUE), (_, e) -> failure.compareAndSet(null, e));
      }
    }
    if (failure.get() != null) {
      throw failure.get();
    }
    return records;
  }

  /** Groups that have their assignments, and have not started reading. */
  private static final class Groups implements AutoCloseable {
    private final List<ReadingGroup> all = new ArrayList<>();

    Groups(GroupLoads owner, String topic, int count) throws Exception {
      for (int i = 0; i < count; i++) {
        all.add(new ReadingGroup(owner.cluster.clients(), owner.topic + "-" + i, topic));
      }
      for (ReadingGroup group : all) {
        group.awaitAssignment();
      }
    }

    void awaitEnd() throws Exception {
      for (ReadingGroup group : all) {
        group.awaitEnd();
      }
    }

    @Override
    public void close() {
      all.forEach(ReadingGroup::close);
    }
  }
}
