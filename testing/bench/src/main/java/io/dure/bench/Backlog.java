package io.dure.bench;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Records of 1 KB in a source topic. Each value starts with the record's offset. */
final class Backlog {
  private static final int RECORD_BYTES = 1_024;

  /** The records that fit in a batch of the producer's default size. */
  private static final int BATCH = 15;

  private final String topic;
  private final int partitions;
  private final int perPartition;
  private final Map<TopicPartition, Long> starts;

  /** Appends about {@code mib} MiB to the topic, which is created if necessary. */
  Backlog(Clients source, String topic, int partitions, int mib) throws Exception {
    this.topic = topic;
    this.partitions = partitions;
    perPartition = Math.ceilDiv(mib * ((1 << 20) / RECORD_BYTES), partitions * BATCH) * BATCH;
    source.createTopic(topic, partitions);
    try (Admin admin = source.admin()) {
      starts = ends(admin, topic, partitions);
    }
    var next = new HashMap<>(starts);
    byte[] random = Workloads.value(RECORD_BYTES);
    source.fill(
        topic,
        partitions,
        IntStream.range(0, partitions * perPartition)
            .mapToObj(i -> {
              var partition = new TopicPartition(topic, i / BATCH % partitions);
              long offset = next.merge(partition, 1L, Long::sum) - 1;
              byte[] value = ByteBuffer.wrap(random.clone()).putLong(offset).array();
              return new ProducerRecord<>(topic, partition.partition(), null, value);
            }));
  }

  static double gib(long records) {
    return records * (double) RECORD_BYTES / (1 << 30);
  }

  /** Returns the end offsets of a topic's partitions. */
  static Map<TopicPartition, Long> ends(Admin admin, String topic, int partitions)
      throws ExecutionException, InterruptedException {
    var latest = new HashMap<TopicPartition, OffsetSpec>();
    for (int partition = 0; partition < partitions; partition++) {
      latest.put(new TopicPartition(topic, partition), OffsetSpec.latest());
    }
    var ends = new HashMap<TopicPartition, Long>();
    admin.listOffsets(latest).all().get().forEach((key, end) -> ends.put(key, end.offset()));
    return ends;
  }

  long records() {
    return (long) partitions * perPartition;
  }

  /** Returns the number of records of this backlog that the target has committed. */
  long copied(Admin target) throws ExecutionException, InterruptedException {
    return ends(target, topic, partitions).entrySet().stream()
        .mapToLong(end -> end.getValue() - starts.getOrDefault(end.getKey(), 0L))
        .sum();
  }

  /** Waits for the copy, and throws unless it has every record at the source's offset. */
  void verify(Clients target) throws ExecutionException, InterruptedException {
    try (Admin admin = target.admin()) {
      while (copied(admin) < records()) {
        Thread.sleep(100);
      }
    }
    try (var consumer = target.consumer()) {
      consumer.assign(starts.keySet());
      starts.forEach(consumer::seek);
      long seen = 0;
      while (seen < records()) {
        var polled = consumer.poll(Duration.ofSeconds(30));
        if (polled.isEmpty()) {
          throw new IllegalStateException(topic + " lacks " + (records() - seen) + " records");
        }
        for (var record : polled) {
          if (record.value().length != RECORD_BYTES
              || ByteBuffer.wrap(record.value()).getLong() != record.offset()) {
            throw new IllegalStateException(
                topic + "-" + record.partition() + " differs at offset " + record.offset());
          }
        }
        seen += polled.count();
      }
    }
  }
}
