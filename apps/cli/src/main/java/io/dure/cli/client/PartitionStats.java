package io.dure.cli.client;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.DescribeLogDirsResult;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * The offsets and size of a partition. A value is empty if the partition has no leader, the leader
 * did not respond, or the user is not authorized.
 *
 * @param start the log start offset
 * @param end the offset after the last record
 * @param bytes the size of the leader's replica
 * @param recent the number of offsets from the first record at or after a given time
 */
public record PartitionStats(
    Optional<Long> start, Optional<Long> end, Optional<Long> bytes, Optional<Long> recent) {
  public static final PartitionStats UNKNOWN =
      new PartitionStats(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

  /** Returns the number of offsets, which includes compacted records and transaction markers. */
  public Optional<Long> records() {
    return start.flatMap(first -> end.map(last -> Math.max(0, last - first)));
  }

  /**
   * Reads the statistics of partitions. Those without a leader are {@link #UNKNOWN}.
   *
   * @param sinceMs the time from which the records of a topic are recent
   */
  public static Map<TopicPartition, PartitionStats> read(
      Admin admin,
      List<ClusterView.Partition> partitions,
      ToLongFunction<String> sinceMs,
      int timeoutMs)
      throws InterruptedException {
    Map<TopicPartition, Integer> leaders = new HashMap<>();
    for (ClusterView.Partition each : partitions) {
      each.leader().ifPresent(id -> leaders.put(each.topicPartition(), id));
    }
    Set<TopicPartition> led = leaders.keySet();
    ListOffsetsResult starts = offsets(admin, led, _ -> OffsetSpec.earliest(), timeoutMs);
    ListOffsetsResult since =
        offsets(
            admin, led, it -> OffsetSpec.forTimestamp(sinceMs.applyAsLong(it.topic())), timeoutMs);
    ListOffsetsResult ends = offsets(admin, led, _ -> OffsetSpec.latest(), timeoutMs);
    Map<Integer, Map<TopicPartition, Long>> sizes =
        sizes(admin, Set.copyOf(leaders.values()), timeoutMs);
    Map<TopicPartition, PartitionStats> stats = new HashMap<>();
    partitions.forEach(it -> stats.put(it.topicPartition(), UNKNOWN));
    for (Map.Entry<TopicPartition, Integer> each : leaders.entrySet()) {
      TopicPartition partition = each.getKey();
      Optional<Long> end = offset(ends, partition);
      stats.put(
          partition,
          new PartitionStats(
              offset(starts, partition),
              end,
              Optional.ofNullable(sizes.getOrDefault(each.getValue(), Map.of()).get(partition)),
              offset(since, partition)
                  .flatMap(first -> end.map(last -> first < 0 ? 0 : Math.max(0, last - first)))));
    }
    return stats;
  }

  /** Reads only the start and end offsets, within the client's own timeout. */
  public static Map<TopicPartition, PartitionStats> ranges(
      Admin admin, Set<TopicPartition> partitions) throws InterruptedException {
    ListOffsetsResult starts =
        admin.listOffsets(
            partitions.stream().collect(Collectors.toMap(p -> p, _ -> OffsetSpec.earliest())));
    ListOffsetsResult ends =
        admin.listOffsets(
            partitions.stream().collect(Collectors.toMap(p -> p, _ -> OffsetSpec.latest())));
    Map<TopicPartition, PartitionStats> stats = new HashMap<>();
    for (TopicPartition it : partitions) {
      stats.put(
          it,
          new PartitionStats(
              offset(starts, it), offset(ends, it), Optional.empty(), Optional.empty()));
    }
    return stats;
  }

  /** Returns the size of each replica by broker. Omits the brokers that do not report sizes. */
  public static Map<Integer, Map<TopicPartition, Long>> sizes(
      Admin admin, Collection<Integer> brokers, int timeoutMs) throws InterruptedException {
    if (!OptionalDetails.mayDescribeCluster(admin)) {
      return Map.of();
    }
    DescribeLogDirsResult result =
        admin.describeLogDirs(brokers, new DescribeLogDirsOptions().timeoutMs(timeoutMs));
    Map<Integer, Map<TopicPartition, Long>> sizes = new HashMap<>();
    for (var broker : result.descriptions().entrySet()) {
      for (LogDirDescription directory :
          OptionalDetails.await(broker.getValue()).orElse(Map.of()).values()) {
        Map<TopicPartition, Long> ofBroker =
            sizes.computeIfAbsent(broker.getKey(), _ -> new HashMap<>());
        directory
            .replicaInfos()
            .forEach((partition, replica) -> ofBroker.merge(partition, replica.size(), Math::max));
      }
    }
    return sizes;
  }

  private static ListOffsetsResult offsets(
      Admin admin,
      Set<TopicPartition> partitions,
      Function<TopicPartition, OffsetSpec> spec,
      int timeoutMs) {
    return admin.listOffsets(
        partitions.stream().collect(Collectors.toMap(p -> p, spec)),
        new ListOffsetsOptions().timeoutMs(timeoutMs));
  }

  private static Optional<Long> offset(ListOffsetsResult result, TopicPartition partition)
      throws InterruptedException {
    return OptionalDetails.await(result.partitionResult(partition)).map(info -> info.offset());
  }
}
