package io.dure.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Measures how evenly Dure's event loops share a full load. The busiest loop limits the gain from
 * more cores, and its share can be measured on a machine that has few.
 *
 * <p>The figure is the CPU time of the busiest loop, relative to the mean of its broker, while 32
 * producers write to 96 partitions. It is also given without the CPU time that each loop uses when
 * idle.
 */
record LoopBalance(Cluster cluster, String topic) {
  private static final int PARTITIONS = 96;

  /** A connection is read by one loop, so each loop needs one. */
  private static final int PRODUCERS = 32;

  private static final int RECORDS_PER_BATCH = 15;

  Figures measure(int seconds) throws Exception {
    cluster.clients().createTopic(topic, PARTITIONS);
    List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
    try {
      for (int i = 0; i < PRODUCERS; i++) {
        producers.add(cluster.clients().producer(Map.of("acks", "all", "buffer.memory", 1 << 20)));
      }
      write(producers, seconds / 2 + 1);
      List<ThreadStat> before = usage();
      long startedNs = System.nanoTime();
      long records = write(producers, seconds);
      double rate = records * 1e9 / (System.nanoTime() - startedNs);
      List<ThreadStat> after = usage();
      // The first loop also has the metadata, whose cost does not depend on the load.
      Thread.sleep(Duration.ofNanos(System.nanoTime() - startedNs));
      List<ThreadStat> rested = usage();
      double busiest = 0;
      double busiestNet = 0;
      double mostIdle = 0;
      for (int i = 0; i < after.size(); i++) {
        ThreadStat loaded = after.get(i).since(before.get(i));
        ThreadStat idle = rested.get(i).since(after.get(i));
        busiest = Math.max(busiest, imbalance(loaded));
        busiestNet = Math.max(busiestNet, imbalance(loaded.since(idle)));
        mostIdle = Math.max(mostIdle, idle.threadsNamed("loop").getMax());
      }
      return new Figures()
          .put("records/s", rate)
          .put("busiest loop / mean", busiest)
          .put("the same without the idle cost", busiestNet)
          .put("busiest idle loop, % of a core", 100 * mostIdle / seconds);
    } finally {
      producers.forEach(KafkaProducer::close);
    }
  }

  private static double imbalance(ThreadStat threads) {
    DoubleSummaryStatistics loops = threads.threadsNamed("loop");
    return loops.getMax() / loops.getAverage();
  }

  private List<ThreadStat> usage() throws Exception {
    List<ThreadStat> byBroker = new ArrayList<>();
    for (long pid : cluster.pids()) {
      byBroker.add(ThreadStat.of(List.of(pid)));
    }
    return byBroker;
  }

  /** Writes a batch to each partition in turn. Returns the number of acknowledged records. */
  private long write(List<KafkaProducer<byte[], byte[]>> producers, int seconds) {
    var acknowledged = new AtomicLong();
    byte[] value = Workloads.value(1_024);
    long untilNs = System.nanoTime() + seconds * 1_000_000_000L;
    for (int batch = 0; System.nanoTime() < untilNs; batch++) {
      var record = new ProducerRecord<byte[], byte[]>(topic, batch % PARTITIONS, null, value);
      for (int i = 0; i < RECORDS_PER_BATCH; i++) {
        var _ =
            producers
                .get(batch % PRODUCERS)
                .send(record, (_, failure) -> acknowledged.addAndGet(failure == null ? 1 : 0));
      }
    }
    producers.forEach(KafkaProducer::flush);
    return acknowledged.get();
  }
}
