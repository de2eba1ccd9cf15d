package io.dure.bench;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * A huge topic on one broker. A few partitions are written, and the others have hard links to their
 * closed segments. All other files, including the indexes, are copies. Each batch has one record,
 * and the timestamps rise evenly over the last two days.
 */
final class LinkedTopic {
  static final String NAME = "linked";

  /** Makes a batch just larger than {@code index.interval.bytes}, so that each one is indexed. */
  private static final byte[] VALUE = Workloads.value(4_030);

  private static final long SPAN_MS = Duration.ofDays(2).toMillis();

  private final Cluster cluster;
  private final int partitions;
  private final int segments;
  private final long segmentRecords;
  private final long firstMs = System.currentTimeMillis() - SPAN_MS;

  LinkedTopic(Cluster cluster, int partitions, int segments, long bytes) {
    this.cluster = cluster;
    this.partitions = partitions;
    this.segments = segments;
    this.segmentRecords =
        Math.ceilDiv(bytes, (long) partitions * segments * batch(0).sizeInBytes());
  }

  static MemoryRecords batch(long timestampMs) {
    return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(timestampMs, VALUE));
  }

  int partitions() {
    return partitions;
  }

  /** Returns the number of records in the closed segments of each partition. */
  long records() {
    return segments * segmentRecords;
  }

  /** Returns the base offset of the middle segment. */
  long middle() {
    return Math.ceilDiv(segments, 2) * segmentRecords;
  }

  long segmentRecords() {
    return segmentRecords;
  }

  long timestampMs(long offset) {
    return firstMs + offset * SPAN_MS / records();
  }

  Path directory(int partition) {
    return cluster.partitionDirectory(1, NAME, partition);
  }

  /** Creates the topic, and leaves the broker running. */
  void create(int originals) throws Exception {
    DureCommand.run(
        cluster,
        "topic",
        "create",
        NAME,
        "-p=" + partitions,
        "-c=segment.bytes=" + segmentRecords * batch(0).sizeInBytes());
    offsets(_ -> OffsetSpec.latest());
    try (Wire wire = cluster.connect(1)) {
      ProduceFrames.write(wire, NAME, originals, records() + 1, i -> batch(timestampMs(i)));
    }
    stop();
    for (int partition = originals; partition < partitions; partition++) {
      Path to = Files.createDirectories(directory(partition));
      for (File file : Caches.filesBelow(directory(partition % originals).toFile())) {
        if (file.getName().endsWith(".log") && isBelow(file, records())) {
          Files.createLink(to.resolve(file.getName()), file.toPath());
        } else {
          Files.copy(file.toPath(), to.resolve(file.getName()));
        }
      }
    }
    startCold();
    try (Admin admin = cluster.clients().admin()) {
      System.out.printf("The broker reports %,.0f MiB.%n", Clients.mibOn(admin, 1, NAME));
    }
  }

  /** Returns whether a file belongs to a segment that starts below {@code offset}. */
  static boolean isBelow(File file, long offset) {
    return file.getName().matches("\\d{20}\\.(log|index|timeindex).*")
        && Long.parseLong(file.getName().substring(0, 20)) < offset;
  }

  void stop() throws IOException {
    if (cluster.process(1).stop(Duration.ofMinutes(2)).isEmpty()) {
      throw new IOException("the broker did not stop:\n" + cluster.process(1).logTail());
    }
  }

  /**
   * Starts the broker with none of its files in the page cache, and waits for all end offsets.
   *
   * @return the {@link System#nanoTime} of the launch
   */
  long startCold() throws Exception {
    Caches.evictPages(cluster.directory(), 0);
    long launchNs = System.nanoTime();
    cluster.start(1);
    cluster.process(1).awaitReady(Duration.ofMinutes(2));
    if (LongStream.of(offsets(_ -> OffsetSpec.latest())).anyMatch(end -> end <= records())) {
      throw new IOException("a partition has lost records:\n" + cluster.process(1).logTail());
    }
    return launchNs;
  }

  /** Looks up one offset in each partition, with one request. */
  long[] offsets(IntFunction<OffsetSpec> spec) throws ExecutionException, InterruptedException {
    Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
    for (int i = 0; i < partitions; i++) {
      wanted.put(new TopicPartition(NAME, i), spec.apply(i));
    }
    long[] found = new long[partitions];
    // A slow start is a result to report, so the timeout is generous.
    Map<String, Object> settings =
        Map.of("retry.backoff.max.ms", 100, "default.api.timeout.ms", 300_000);
    try (Admin admin = cluster.clients().admin(settings)) {
      admin
          .listOffsets(wanted)
          .all()
          .get()
          .forEach((id, it) -> found[id.partition()] = it.offset());
    }
    return found;
  }
}
