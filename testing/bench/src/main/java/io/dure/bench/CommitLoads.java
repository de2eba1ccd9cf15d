package io.dure.bench;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Measures applications that commit after every record.
 *
 * @param name the name of the topic, the group and the transactional ID
 */
record CommitLoads(Cluster cluster, String name, int seconds) {
  static final int COMMITS_PER_SECOND = 1_000;

  private static final byte[] VALUE = Workloads.value(100);

  /** Runs transactions with one record and one offset each, as Spring's listener does. */
  Figures transactions() throws Exception {
    cluster.clients().createTopic(name, LoadTopic.PARTITIONS);
    try (var producer = cluster.clients().producer(Map.of("transactional.id", name));
        var consumer = cluster.clients().consumer(Map.of("group.id", name))) {
      LongConsumer transact =
          number -> {
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>(name, VALUE));
            producer.sendOffsetsToTransaction(offset(number), consumer.groupMetadata());
            producer.commitTransaction();
          };
      producer.initTransactions();
      transact.accept(0);
      var latencies = new Histogram(3);
      var meter = new CpuMeter(cluster.pids());
      long untilNs = System.nanoTime() + seconds * 1_000_000_000L;
      long count = 0;
      for (long startNs = System.nanoTime(); startNs < untilNs; startNs = System.nanoTime()) {
        transact.accept(++count);
        latencies.recordValue((System.nanoTime() - startNs) / 1_000);
      }
      CpuMeter.Usage usage = meter.read();
      return new Figures()
          .put("transactions/s", count / usage.elapsed())
          .put("brokers CPU us/transaction", usage.brokers() * 1e6 / count)
          .latencies(latencies)
          .put("missing", count - stored());
    }
  }

  /** Commits at a fixed rate without waiting, and reads the stored offset at the end. */
  Figures asynchronousCommits() throws Exception {
    cluster.clients().createTopic(name, 1);
    try (var consumer = cluster.clients().consumer(Map.of("group.id", name))) {
      consumer.assign(offset(0).keySet());
      consumer.commitSync(offset(0));
      var latencies = new Histogram(3);
      var meter = new CpuMeter(cluster.pids());
      Workloads.pace(
          COMMITS_PER_SECOND,
          seconds,
          (number, dueNs) -> {
            consumer.commitAsync(
                offset(number + 1),
                (_, failure) -> {
                  if (failure == null) {
                    latencies.recordValue(Math.max(0, System.nanoTime() - dueNs) / 1_000);
                  }
                });
            // Each call reads one response, so commits alone would never catch up after a pause.
            consumer.poll(Duration.ZERO);
          });
      return new Figures()
          .put("commits/s", latencies.getTotalCount() / meter.read().elapsed())
          .latencies(latencies)
          .put("not yet stored", (long) COMMITS_PER_SECOND * seconds - stored());
    }
  }

  private Map<TopicPartition, OffsetAndMetadata> offset(long offset) {
    return Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(offset));
  }

  private long stored() {
    var partition = new TopicPartition(name, 0);
    try (var reader = cluster.clients().consumer(Map.of("group.id", name))) {
      return reader.committed(Set.of(partition)).get(partition).offset();
    }
  }
}
