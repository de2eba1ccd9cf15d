package io.dure.console.api;

import io.dure.console.http.Query;
import io.dure.console.node.ClusterClient;
import io.dure.console.node.TopicAdmin;
import io.dure.console.node.TopicStatistics;
import io.dure.metadata.TopicImage;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The offset in one partition to which a group is reset, or before which records are deleted.
 *
 * @param start the log start offset
 * @param end the offset after the last record
 */
record OffsetChange(TopicPartition partition, long start, long end, long offset) {
  private static final Pattern POSITION =
      Pattern.compile("earliest|latest|offset:(\\d{1,18})|time:(\\d{1,18})");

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
  static List<OffsetChange> resolve(
      TopicAdmin admin, List<TopicPartition> partitions, Query query) {
    String to = query.required("to");
    Matcher position = POSITION.matcher(to);
    if (!position.matches()) {
      throw new Query.InvalidQueryException(
          "the parameter to must be earliest, latest, offset:N or time:MILLISECONDS, but is " + to);
    }
    Map<TopicPartition, Long> starts = admin.offsets(partitions, TopicAdmin.EARLIEST);
    // Read before the time lookup, so that a record written in between is not skipped or deleted.
    Map<TopicPartition, Long> ends = admin.offsets(partitions, TopicAdmin.LATEST);
    Map<TopicPartition, Long> targets =
        position.group(2) != null
            ? admin.offsets(partitions, Long.parseLong(position.group(2)))
            : to.equals("earliest") ? starts : ends;
    List<OffsetChange> changes = new ArrayList<>();
    for (TopicPartition partition : partitions) {
      long found = known(targets, partition);
      long end = Math.max(known(ends, partition), found);
      long offset =
          position.group(1) != null ? Long.parseLong(position.group(1)) : found < 0 ? end : found;
      var change = new OffsetChange(partition, known(starts, partition), end, offset);
      if (offset > end) {
        throw change.outOfRange();
      }
      changes.add(change);
    }
    return changes;
  }

  private static long known(Map<TopicPartition, Long> offsets, TopicPartition partition) {
    Long offset = offsets.get(partition);
    if (offset == null) {
      throw new ClusterClient.Rejected(
          "the leader of %s-%d is not available; try again, or select another partition"
              .formatted(partition.topic(), partition.partition()));
    }
    return offset;
  }

  Query.InvalidQueryException outOfRange() {
    return new Query.InvalidQueryException(
        ("offset %d is out of range for %s-%d (start offset %d, end offset %d); choose another"
                + " offset or partition")
            .formatted(offset, partition.topic(), partition.partition(), start, end));
  }
}
