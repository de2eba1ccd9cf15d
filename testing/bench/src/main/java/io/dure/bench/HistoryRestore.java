package io.dure.bench;

import io.dure.model.BackupHealth;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;

/**
 * Restores a cluster with a tiered topic.
 *
 * @param samples the source's first, middle and last record of each partition
 * @param localMib the size of the records that were on the source's disks, without replicas
 */
record HistoryRestore(List<Sample> samples, double localMib) {
  private static final String TOPIC = "history";
  private static final String PREFIX = "source";
  private static final int PARTITIONS = LoadTopic.PARTITIONS;
  private static final long SEGMENT_BYTES = 8 << 20;
  private static final int POLL_MS = 100;

  record Sample(TopicPartition partition, long offset, long timestampMs, ByteBuffer value) {}

  /**
   * Writes the history with a source cluster, which is then destroyed. The topic gets its followers
   * after the history has left the disks, which saves two thirds of the writes.
   */
  static HistoryRestore prepare(StoreProcess store, Path parent, int mib, int localMib)
      throws Exception {
    long localBytes = ((long) localMib << 20) / PARTITIONS;
    try (var source = new BackedUpCluster(parent, store, PREFIX)) {
      source.start();
      source.create(
          new NewTopic(TOPIC, PARTITIONS, (short) 1)
              .configs(
                  Map.of(
                      "remote.storage.enable", "true",
                      "segment.bytes", "" + SEGMENT_BYTES,
                      "local.retention.bytes", "" + localBytes)));
      System.out.println("writing " + mib + " MiB");
      source.write(TOPIC, mib);
      List<Sample> samples = takeSamples(source.clients());
      source.takePoint();
      // Only whole segments leave the disks.
      source.awaitOffload(TOPIC, localMib + (PARTITIONS * SEGMENT_BYTES >> 20));
      double remainingMib = source.localMib(TOPIC);
      addFollowers(source.clients());
      source.takePoint();
      return new HistoryRestore(samples, remainingMib);
    }
  }

  private static List<Sample> takeSamples(Clients clients) throws Exception {
    List<Sample> samples = new ArrayList<>();
    try (Admin admin = clients.admin()) {
      Backlog.ends(admin, TOPIC, PARTITIONS)
          .forEach((partition, end) -> {
            for (long offset : List.of(0L, end / 2, end - 1)) {
              samples.add(read(clients, partition, offset));
            }
          });
    }
    return samples;
  }

  private static Sample read(Clients clients, TopicPartition partition, long offset) {
    try (var consumer = clients.consumer(Map.of("fetch.max.wait.ms", POLL_MS))) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, offset);
      var records = consumer.poll(Duration.ofSeconds(60));
      if (records.isEmpty()) {
        throw new IllegalStateException("offset " + offset + " of " + partition + " is unreadable");
      }
      var first = records.iterator().next();
      return new Sample(
          partition, first.offset(), first.timestamp(), ByteBuffer.wrap(first.value()));
    }
  }

  private static void addFollowers(Clients clients) throws Exception {
    int nodes = BackedUpCluster.NODES;
    Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
    clients
        .ledPartitions(TOPIC)
        .forEach((leader, led) -> {
          var replicas = List.of(leader, leader % nodes + 1, (leader + 1) % nodes + 1);
          var move = Optional.of(new NewPartitionReassignment(replicas));
          led.forEach(it -> moves.put(new TopicPartition(TOPIC, it), move));
        });
    try (Admin admin = clients.admin()) {
      admin.alterPartitionReassignments(moves).all().get();
      var polling = new Polling("the new followers", POLL_MS);
      do {
        polling.pause();
      } while (!admin.listPartitionReassignments().reassignments().get().isEmpty());
    }
    clients.awaitReplicas(TOPIC);
  }

  /**
   * Measures from the launch of the command until each partition has acknowledged a record, and
   * then compares the samples. The history that is not copied by then shows that the source's
   * objects have served them.
   */
  Figures restore(BackedUpCluster target) throws Exception {
    long startedNs = System.nanoTime();
    var writes =
        new FutureTask<>(() -> {
          new FirstWrites(target.brokers(), TOPIC, PARTITIONS).writeToAll();
          return (System.nanoTime() - startedNs) / 1e9;
        });
    Thread.ofPlatform().daemon().start(writes);
    target.restore(PREFIX);
    var figures = new Figures().put("seconds until written", writes.get());
    figures.put("MiB not copied then", uncopiedMib(target));
    for (Sample sample : samples) {
      if (!sample.equals(read(target.clients(), sample.partition(), sample.offset()))) {
        throw new IllegalStateException(
            sample.partition() + " differs from the source at offset " + sample.offset());
      }
    }
    return figures
        .put("seconds until compared", (System.nanoTime() - startedNs) / 1e9)
        .put("MiB not copied after that", uncopiedMib(target))
        .put("local MiB in the source", localMib)
        .put("replicas", target.clients().replicationFactor(TOPIC));
  }

  private static double uncopiedMib(BackedUpCluster target) throws Exception {
    return target.status().health().orElseThrow().otherLocations().stream()
            .mapToLong(BackupHealth.Location::bytes)
            .sum()
        / (double) (1 << 20);
  }
}
