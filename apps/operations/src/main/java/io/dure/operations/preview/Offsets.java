package io.dure.operations.preview;

import io.dure.metadata.TopicImage;
import io.dure.operations.ClusterReader;
import io.dure.operations.TopicStatistics;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The start and end offsets of the partitions whose leaders have responded. */
record Offsets(Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
  static Offsets read(Usage usage, Stream<TopicImage> topics) {
    Set<TopicPartition> partitions = new HashSet<>();
    topics
        .collect(Collectors.toMap(TopicImage::id, it -> it, (first, _) -> first))
        .values()
        .forEach(it -> partitions.addAll(TopicStatistics.partitions(it)));
    Map<TopicPartition, Long> ends = usage.offsets(partitions, ClusterReader.LATEST);
    List<TopicPartition> written =
        ends.keySet().stream().filter(it -> ends.getOrDefault(it, 0L) > 0).toList();
    Map<TopicPartition, Long> starts =
        new HashMap<>(usage.offsets(written, ClusterReader.EARLIEST));
    ends.forEach((partition, end) -> {
      if (end <= 0) {
        starts.put(partition, 0L);
      }
    });
    return new Offsets(starts, ends);
  }

  boolean isKnown(TopicPartition partition) {
    return starts.containsKey(partition);
  }

  long start(TopicPartition partition) {
    return starts.getOrDefault(partition, 0L);
  }

  /** Returns the number of stored offsets in a range whose end is exclusive; 0 if unknown. */
  long between(TopicPartition partition, long from, long end) {
    return isKnown(partition)
        ? Math.max(
            0, Math.min(end, ends.getOrDefault(partition, 0L)) - Math.max(from, start(partition)))
        : 0;
  }

  long records(TopicPartition partition) {
    return between(partition, 0, Long.MAX_VALUE);
  }

  long records(TopicImage topic) {
    return TopicStatistics.partitions(topic).stream().mapToLong(this::records).sum();
  }

  long unknownPartitions(TopicImage topic) {
    return TopicStatistics.partitions(topic).stream().filter(it -> !isKnown(it)).count();
  }
}
