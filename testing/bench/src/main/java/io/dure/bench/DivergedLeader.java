package io.dure.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;

/**
 * Kills the leader of four partitions, and lets it return with one unreplicated batch in each. The
 * batches are added to its files while it is down, because a kill rarely falls between an append
 * and its replication. No producer is idempotent, so the logs have no producer state.
 */
final class DivergedLeader {
  private static final String TOPIC = "diverged";
  private static final int PARTITIONS = 4;
  private static final Duration STEADY = Duration.ofSeconds(3);
  private static final int STEADY_GAP_MS = 40;
  private static final int MAX_WARM_UPS = 20;
  private static final int HEADER_BYTES = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
  private static final int EPOCH_AT = Records.LOG_OVERHEAD;

  private record Added(Path segment, long position, ByteBuffer batch) {}

  private final Cluster cluster;
  private final Clients clients;
  private final int leader;

  /** Creates the topic on a leader that is not the controller, and writes {@code bytes} to it. */
  DivergedLeader(Cluster cluster, long bytes) throws Exception {
    this.cluster = cluster;
    this.clients = cluster.clients();
    this.leader = clients.controller() % 3 + 1;
    List<Integer> replicas = List.of(leader, leader % 3 + 1, (leader + 1) % 3 + 1);
    try (Admin admin = clients.admin()) {
      admin
          .createTopics(
              List.of(
                  new NewTopic(
                      TOPIC,
                      IntStream.range(0, PARTITIONS)
                          .boxed()
                          .collect(Collectors.toMap(i -> i, _ -> replicas)))))
          .all()
          .get();
    }
    awaitLeadership();
    try (var _ = new SteadyWrites(cluster, TOPIC, PARTITIONS);
        Wire wire = cluster.connect(leader)) {
      MemoryRecords batch =
          ProduceFrames.randomBatch(ProduceFrames.Shape.FULL_BATCH, new SplittableRandom(1));
      ProduceFrames.write(
          wire, TOPIC, PARTITIONS, bytes / PARTITIONS / batch.sizeInBytes(), _ -> batch);
    }
  }

  Figures killAndReturn() throws Exception {
    awaitLeadership();
    Caches.evictPages(cluster.directory(), 0);
    try (var writes = new SteadyWrites(cluster, TOPIC, PARTITIONS)) {
      warmUp(writes);
      cluster.process(leader).kill();
      var figures = new Figures().put("pause at the kill ms", writes.takeLongestGapMs());
      List<Added> added = new ArrayList<>();
      for (int i = 0; i < PARTITIONS; i++) {
        added.add(addBatch(cluster.partitionDirectory(leader, TOPIC, i)));
      }
      Caches.evictPages(cluster.directory().resolve("node-" + leader), 0);

      writes.takeLongestGapMs();
      long launchNs = System.nanoTime();
      cluster.start(leader);
      clients.awaitReplicas(TOPIC);
      figures.put("launch until in sync ms", (System.nanoTime() - launchNs) / 1e6);
      awaitLeadership();
      figures.put("pause at the return ms", writes.takeLongestGapMs());
      for (Added each : added) {
        requireRemoved(each);
      }
      return figures.put(
          "MiB read on its loops",
          ProcStat.loopReadBytes(cluster.process(leader).pid()) / Large.MIB);
    }
  }

  /**
   * After gigabytes have left the page cache, the device of a virtual machine stalls repeatedly.
   */
  private static void warmUp(SteadyWrites writes) throws Exception {
    for (int i = 0; i < MAX_WARM_UPS; i++) {
      Thread.sleep(STEADY);
      if (writes.takeLongestGapMs() < STEADY_GAP_MS) {
        return;
      }
    }
    System.out.println("  writes pause without a fault, so the next figures are too high");
  }

  private void awaitLeadership() throws Exception {
    clients.awaitReplicas(TOPIC);
    var polling = new Polling("the preferred leader", 100);
    try (Admin admin = clients.admin()) {
      while (!admin.describeTopics(List.of(TOPIC)).allTopicNames().get().values().stream()
          .flatMap(it -> it.partitions().stream())
          .allMatch(it -> it.leader() != null && it.leader().id() == leader)) {
        admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
        polling.pause();
      }
    }
  }

  /** Appends a batch in the epoch of the last one, over the zeros that pad the active segment. */
  private static Added addBatch(Path directory) throws IOException {
    Path segment =
        Caches.filesBelow(directory.toFile()).stream()
            .filter(it -> it.getName().endsWith(".log"))
            .max(Comparator.naturalOrder())
            .orElseThrow()
            .toPath();
    try (FileChannel file =
        FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      long position = lastIndexedPosition(segment);
      long offset = 0;
      int epoch = 0;
      for (ByteBuffer header = read(file, position, HEADER_BYTES);
          header.getInt(Records.SIZE_OFFSET) > 0;
          header = read(file, position, HEADER_BYTES)) {
        offset = header.getLong(0) + header.getInt(DefaultRecordBatch.LAST_OFFSET_DELTA_OFFSET) + 1;
        epoch = header.getInt(EPOCH_AT);
        position += Records.LOG_OVERHEAD + header.getInt(Records.SIZE_OFFSET);
      }
      ByteBuffer batch =
          LinkedTopic.batch(System.currentTimeMillis())
              .buffer()
              .putLong(0, offset)
              .putInt(EPOCH_AT, epoch);
      file.write(batch.duplicate(), position);
      return new Added(segment, position, batch);
    }
  }

  /** Reading the whole segment would burden the device that the running brokers share. */
  private static int lastIndexedPosition(Path segment) throws IOException {
    Path index = segment.resolveSibling(segment.getFileName().toString().replace(".log", ".index"));
    byte[] entries = Files.exists(index) ? Files.readAllBytes(index) : new byte[0];
    return entries.length == 0
        ? 0
        : ByteBuffer.wrap(entries).getInt(entries.length - Integer.BYTES);
  }

  private static void requireRemoved(Added added) throws IOException {
    try (FileChannel file = FileChannel.open(added.segment())) {
      if (read(file, added.position(), added.batch().remaining()).equals(added.batch())) {
        throw new IllegalStateException("the unreplicated batch is still in " + added.segment());
      }
    }
  }

  /** Reads a range. Its part beyond the end of the file is zeros. */
  private static ByteBuffer read(FileChannel file, long position, int count) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(count);
    file.read(bytes, position);
    return bytes.clear();
  }
}
