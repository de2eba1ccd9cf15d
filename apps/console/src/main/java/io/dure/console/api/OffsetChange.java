package io.dure.console.api;

import io.dure.admin.Position;
import io.dure.admin.Position.Resolved;
import io.dure.http.Query;
import io.dure.metadata.TopicImage;
import io.dure.operations.ClusterClient;
import io.dure.operations.ClusterReader;
import io.dure.operations.TopicStatistics;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the partitions and the position of a reset or a truncation from a request. */
final class OffsetChange {
  private static final Pattern POSITION =
      Pattern.compile("earliest|latest|offset:(\\d{1,18})|time:(\\d{1,18})");

  private OffsetChange() {}

  /** Returns the partition in the parameter {@code partition}, or all partitions of the topic. */
  static List<TopicPartition> selected(TopicImage topic, Query query) {
    if (query.value("partition").isEmpty()) {
      return TopicStatistics.partitions(topic);
    }
    int index = (int) query.number("partition", 0, 0, topic.partitions().size() - 1L);
    return List.of(new TopicPartition(topic.name(), index));
  }

  /**
   * Resolves the parameter {@code to} in each partition. An explicit offset may be below the start
   * offset, but is rejected if it is beyond the end.
   */
  static List<Resolved<TopicPartition>> resolve(
      ClusterReader reader, List<TopicPartition> partitions, Query query) {
    Position position = position(query.required("to"));
    List<Map<TopicPartition, Long>> found = new ArrayList<>();
    for (long timestampMs : position.lookups()) {
      found.add(reader.offsets(partitions, timestampMs));
      for (TopicPartition partition : partitions) {
        if (!found.getLast().containsKey(partition)) {
          throw new ClusterClient.Rejected(
              "the leader of %s is not available; try again, or select another partition"
                  .formatted(name(partition)));
        }
      }
    }
    List<Resolved<TopicPartition>> resolved = position.resolve(partitions, found);
    resolved.stream().filter(it -> it.offset() > it.end()).forEach(OffsetChange::requireInRange);
    return resolved;
  }

  private static Position position(String to) {
    Matcher position = POSITION.matcher(to);
    if (!position.matches()) {
      throw new Query.InvalidQueryException(
          "the parameter to must be earliest, latest, offset:N or time:MILLISECONDS, but is " + to);
    }
    return switch (to) {
      case "earliest" -> new Position.Earliest();
      case "latest" -> new Position.Latest();
      default ->
          position.group(1) != null
              ? new Position.Exactly(Long.parseLong(position.group(1)))
              : new Position.Since(Long.parseLong(position.group(2)));
    };
  }

  static void requireInRange(Resolved<TopicPartition> to) {
    if (!to.isInRange()) {
      throw new Query.InvalidQueryException(
          to.outOfRange(name(to.partition())) + "; choose another offset or partition");
    }
  }

  private static String name(TopicPartition partition) {
    return partition.topic() + "-" + partition.partition();
  }
}
