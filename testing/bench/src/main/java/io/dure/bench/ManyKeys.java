package io.dure.bench;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** A log with many keys and values of 100 bytes, which is compacted after it has been written. */
final class ManyKeys {
  private static final String TOPIC = "keys";
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
  private static final int BATCH_RECORDS = 140;
  private static final byte[] VALUE = Workloads.value(100);

  private final Cluster cluster;

  /** The offset of each key's last record in the closed segments. */
  private final int[] lastOffsets;

  /** The end of the closed segments. Their last record supersedes the one before it. */
  private int end;

  ManyKeys(Cluster cluster, int keys) {
    this.cluster = cluster;
    this.lastOffsets = new int[keys];
  }

  /** Fills the segments with all keys in random order, and one more batch closes the last one. */
  void write(int segments, int segmentBytes) throws Exception {
    int batches = segments * (segmentBytes / batch(new int[BATCH_RECORDS], 0).sizeInBytes());
    end = Math.multiplyExact(batches, BATCH_RECORDS);
    if (end <= lastOffsets.length) {
      throw new IllegalArgumentException("--keys must be less than the " + end + " records");
    }
    int[] keys = shuffledKeys();
    try (Admin admin = cluster.clients().admin()) {
      var settings =
          Map.of("segment.bytes", Integer.toString(segmentBytes), "min.cleanable.dirty.ratio", "0");
      admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1).configs(settings))).all().get();
      cluster.clients().awaitReplicas(TOPIC);
      admin.listOffsets(Map.of(PARTITION, OffsetSpec.latest())).all().get();
    }
    try (Wire wire = cluster.connect(1)) {
      ProduceFrames.write(wire, TOPIC, 1, batches + 1L, i -> batch(keys, (int) i * BATCH_RECORDS));
    }
    Caches.evictPages(cluster);
  }

  private int[] shuffledKeys() {
    var random = new SplittableRandom(1);
    int[] keys = new int[end + BATCH_RECORDS];
    for (int i = 0; i < end - 1; i++) {
      int other = random.nextInt(i + 1);
      keys[i] = keys[other];
      keys[other] = i % lastOffsets.length;
    }
    keys[end - 1] = keys[end - 2];
    for (int i = 0; i < end; i++) {
      lastOffsets[keys[i]] = i;
    }
    return keys;
  }

  private static MemoryRecords batch(int[] keys, int from) {
    long nowMs = System.currentTimeMillis();
    var records = new SimpleRecord[BATCH_RECORDS];
    Arrays.setAll(
        records,
        i ->
            new SimpleRecord(
                nowMs, ByteBuffer.allocate(Long.BYTES).putLong(keys[from + i]).array(), VALUE));
    return MemoryRecords.withRecords(Compression.NONE, records);
  }

  /** Enables compaction, and waits until the last superseded record is gone. */
  Figures compact() throws Exception {
    long pid = cluster.process(1).pid();
    long sizeBefore = usedBytes(pid);
    long peakBytes = sizeBefore;
    long writtenBefore = ProcStat.diskWrittenBytes(pid);
    double cpuBefore = ProcStat.cpuSeconds(cluster.pids());
    try (var consumer =
        cluster
            .clients()
            .consumer(Map.of("max.partition.fetch.bytes", 1, "fetch.max.wait.ms", 10))) {
      consumer.assign(List.of(PARTITION));
      long startNs = System.nanoTime();
      cluster.clients().configureTopic(TOPIC, Map.of("cleanup.policy", "compact"));
      var polling = new Polling("the compaction", 100);
      while (!isCompacted(consumer)) {
        polling.pause();
        peakBytes = Math.max(peakBytes, usedBytes(pid));
      }
      return new Figures()
          .put("s", (System.nanoTime() - startNs) / 1e9)
          .put("CPU s", ProcStat.cpuSeconds(cluster.pids()) - cpuBefore)
          .put("written MiB", (ProcStat.diskWrittenBytes(pid) - writtenBefore) / Large.MIB)
          .put("extra space MiB", (peakBytes - sizeBefore) / Large.MIB);
    }
  }

  private boolean isCompacted(KafkaConsumer<byte[], byte[]> consumer) {
    consumer.seek(PARTITION, end - 2L);
    var records = consumer.poll(Duration.ofSeconds(1)).records(PARTITION);
    return !records.isEmpty() && records.getFirst().offset() > end - 2L;
  }

  private long usedBytes(long pid) throws IOException {
    return ProcStat.deletedOpenBytes(pid)
        + Caches.filesBelow(cluster.partitionDirectory(1, TOPIC, 0).toFile()).stream()
            .mapToLong(File::length)
            .sum();
  }

  /** Fails unless exactly the last record of each key remains. */
  void verify() {
    int count = 0;
    try (var consumer = cluster.clients().consumer(Map.of("max.poll.records", 10_000))) {
      consumer.assign(List.of(PARTITION));
      while (consumer.position(PARTITION) < end) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          if (record.offset() >= end) {
            break;
          }
          if (lastOffsets[(int) ByteBuffer.wrap(record.key()).getLong()] != record.offset()) {
            throw new IllegalStateException("offset " + record.offset() + " was not removed");
          }
          count++;
        }
      }
    }
    if (count != lastOffsets.length) {
      throw new IllegalStateException("only " + count + " keys remain");
    }
  }
}
