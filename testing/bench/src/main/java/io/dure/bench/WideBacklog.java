package io.dure.bench;

import io.dure.bench.ProduceFrames.Shape;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * A default consumer reads 2 MiB from each of many partitions, in batches of 1 KB.
 *
 * <p>It reads 80 or 800 partitions, from the disk and then from memory. The figures are the bytes
 * that the brokers read from the device and through system calls, including {@code sendfile}, per
 * byte returned.
 */
record WideBacklog(Cluster cluster, int partitions) {
  private static final Shape BATCH = new Shape(1, 950);
  private static final int BATCHES = 2_048;
  private static final int BATCH_BYTES = 1_020;

  String topic() {
    return "wide-" + partitions;
  }

  void fill() throws Exception {
    cluster.clients().createTopic(topic(), partitions);
    for (Map.Entry<Integer, List<Integer>> led :
        cluster.clients().ledPartitions(topic()).entrySet()) {
      ByteBuffer frame = ProduceFrames.repeatable(topic(), led.getValue(), BATCH);
      try (Wire wire = cluster.connect(led.getKey())) {
        for (int i = 0; i < BATCHES; i++) {
          wire.send(frame);
          ProduceFrames.check(wire.receive(), led.getValue().size());
        }
      }
    }
    Caches.awaitExpiry(cluster);
  }

  Figures measure() throws Exception {
    var figures = new Figures();
    Caches.evictPages(cluster);
    read("cold ", figures);
    read("warm ", figures);
    return figures;
  }

  private void read(String prefix, Figures figures) {
    List<Long> pids = cluster.pids();
    long startedNs = System.nanoTime();
    double cpu = ProcStat.cpuSeconds(pids);
    long device = ProcStat.diskReadBytes(pids);
    long calls = ProcStat.readCallBytes(pids);
    long records = (long) partitions * BATCHES;
    try (var consumer = cluster.clients().consumer()) {
      consumer.assign(
          IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(topic(), i)).toList());
      for (long left = records; left > 0; ) {
        left -= consumer.poll(Duration.ofSeconds(1)).count();
        if (System.nanoTime() - startedNs > Duration.ofMinutes(10).toNanos()) {
          throw new IllegalStateException(left + " records of " + topic() + " have not arrived");
        }
      }
    }
    double bytes = (double) records * BATCH_BYTES;
    figures
        .put(prefix + "MB/s", bytes * 1e3 / (System.nanoTime() - startedNs))
        .put(prefix + "CPU ms/MiB", (ProcStat.cpuSeconds(pids) - cpu) * 1e3 * (1 << 20) / bytes)
        .put(prefix + "device bytes/byte", (ProcStat.diskReadBytes(pids) - device) / bytes)
        .put(prefix + "read bytes/byte", (ProcStat.readCallBytes(pids) - calls) / bytes);
  }
}
