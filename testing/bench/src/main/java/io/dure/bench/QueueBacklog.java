package io.dure.bench;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Measures how fast share consumers drain a backlog of small records.
 *
 * <p>Six consumers read 100-byte records from 12 partitions, with {@code fetch.max.bytes} of 128
 * KiB and with default settings. Each turn uses a new group, starts when all consumers have joined,
 * and ends early when a quarter of the 3,000,000 records is left.
 */
final class QueueBacklog {
  static final int PARTITIONS = 12;
  static final int CONSUMERS = 6;
  static final int RECORD_BYTES = 100;

  private static final String TOPIC = "backlog";

  private final Cluster cluster;
  private final int backlog;
  private final LongAdder received = new LongAdder();
  private final LongAdder redelivered = new LongAdder();

  QueueBacklog(Cluster cluster, boolean brief) {
    this.cluster = cluster;
    this.backlog = brief ? 300_000 : 3_000_000;
  }

  /**
   * Writes the backlog in batches of the default size, unless an earlier measurement has written
   * it. Each turn reads it with a new group.
   */
  void fill() throws Exception {
    try (var admin = cluster.clients().admin()) {
      if (admin.listTopics().names().get().contains(TOPIC)) {
        return;
      }
    }
    byte[] value = new byte[RECORD_BYTES];
    cluster
        .clients()
        .fill(
            TOPIC,
            PARTITIONS,
            IntStream.range(0, backlog)
                .mapToObj(i -> new ProducerRecord<>(TOPIC, i % PARTITIONS, null, value)));
  }

  /**
   * Measures from the moment when all consumers have joined. Ends early when a quarter of the
   * backlog is left, before partitions run empty and fetches wait.
   */
  Figures drain(String group, Map<String, Object> settings, int seconds) throws Exception {
    var go = new CountDownLatch(1);
    try (var workers = new ShareWorkers(cluster.clients(), group, TOPIC)) {
      try {
        workers.start(
            CONSUMERS,
            settings,
            records -> {
              if (!records.isEmpty()) {
                go.await();
              }
              for (ConsumerRecord<byte[], byte[]> record : records) {
                if (record.deliveryCount().orElseThrow() > 1) {
                  redelivered.increment();
                }
              }
              received.add(records.count());
            });
      } finally {
        go.countDown();
      }
      return measure(seconds);
    }
  }

  private Figures measure(int seconds) throws InterruptedException {
    List<Long> self = List.of(ProcessHandle.current().pid());
    double cpu = ProcStat.cpuSeconds(cluster.pids());
    double ownCpu = ProcStat.cpuSeconds(self);
    long before = received.sum();
    long startedNs = System.nanoTime();
    while (System.nanoTime() - startedNs < TimeUnit.SECONDS.toNanos(seconds)
        && received.sum() < backlog * 3L / 4) {
      Thread.sleep(10);
    }
    double records = received.sum() - before;
    double tookSeconds = (System.nanoTime() - startedNs) / 1e9;
    return new Figures()
        .put("records/s", records / tookSeconds)
        .put("brokers CPU us/record", (ProcStat.cpuSeconds(cluster.pids()) - cpu) * 1e6 / records)
        .put("client CPU us/record", (ProcStat.cpuSeconds(self) - ownCpu) * 1e6 / records)
        .put("redelivered", redelivered.sum());
  }
}
