package io.dure.operations.preview;

import io.dure.admin.QueueTotals;
import io.dure.doctor.ConsequenceCode;
import io.dure.metadata.TopicImage;
import io.dure.operations.GroupReader.Committed;
import io.dure.operations.GroupReader.Group;
import io.dure.operations.TopicStatistics;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.rpc.QueueReport;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the groups and queues that have not read the records that a change removes. */
final class Readers {
  private static final int MAX_NAMED = 5;

  /**
   * The position of a group in one topic.
   *
   * @param offsets the first unread offset by partition; a partition without one is unread
   * @param most the number of unfinished records of a queue, which completes them in any order
   */
  private record Position(Group group, Map<Integer, Long> offsets, long most) {}

  private final Scenario scenario;
  private final Usage usage;
  private @Nullable Map<String, List<Position>> byTopic;
  private boolean isComplete;

  Readers(Scenario scenario, Usage usage) {
    this.scenario = scenario;
    this.usage = usage;
  }

  boolean mayHaveUnfinished(String topic) {
    return positionsIn(topic).stream().anyMatch(it -> it.group().isShare() && it.most() > 0)
        || !isComplete;
  }

  /**
   * Adds a consequence for each group that is behind the end of the lost records.
   *
   * @param end the offset after the lost records of a partition
   */
  void addUnread(
      int change,
      TopicImage topic,
      Offsets offsets,
      ToLongFunction<TopicPartition> end,
      boolean withQueues) {
    List<TopicPartition> partitions =
        TopicStatistics.partitions(topic).stream()
            .filter(it -> offsets.between(it, 0, end.applyAsLong(it)) > 0)
            .toList();
    if (partitions.isEmpty()) {
      return;
    }
    int named = 0;
    int others = 0;
    for (Position position : positionsIn(topic.name())) {
      Group group = position.group();
      long behind =
          partitions.stream()
              .mapToLong(it ->
                  offsets.between(
                      it, position.offsets().getOrDefault(it.partition(), 0L), end.applyAsLong(it)))
              .sum();
      long records = Math.min(behind, position.most());
      if (records == 0 || (group.isShare() && !withQueues)) {
        continue;
      }
      if (named < MAX_NAMED && scenario.sender.sees(ResourceType.GROUP, group.id())) {
        named++;
        var code = group.isShare() ? ConsequenceCode.UNFINISHED : ConsequenceCode.UNREAD;
        scenario.add(change, code, "group", group.id(), "records", records, "topic", topic.name());
      } else {
        others++;
      }
    }
    if (others > 0) {
      scenario.add(change, ConsequenceCode.OTHER_READERS, "count", others, "topic", topic.name());
    }
    if (!isComplete) {
      scenario.add(change, ConsequenceCode.READERS_UNKNOWN, "topic", topic.name());
    }
  }

  private List<Position> positionsIn(String topic) {
    if (byTopic == null) {
      byTopic = read();
    }
    return byTopic.getOrDefault(topic, List.of());
  }

  private Map<String, List<Position>> read() {
    Map<String, List<Position>> all = new HashMap<>();
    isComplete = usage.listing().isComplete();
    for (Group group :
        usage.listing().groups().stream().sorted(Comparator.comparing(Group::id)).toList()) {
      Optional<Map<String, Position>> positions =
          group.isShare()
              ? usage.queue(group.id()).map(it -> ofQueue(group, it))
              : usage.committed(group).map(it -> ofConsumers(group, it));
      isComplete &= positions.isPresent();
      positions
          .orElse(Map.of())
          .forEach((topic, it) -> all.computeIfAbsent(topic, _ -> new ArrayList<>()).add(it));
    }
    return all;
  }

  private static Map<String, Position> ofConsumers(Group group, List<Committed> committed) {
    return committed.stream()
        .collect(
            Collectors.groupingBy(
                Committed::topic,
                Collectors.collectingAndThen(
                    Collectors.toMap(Committed::partition, Committed::offset),
                    it -> new Position(group, it, Long.MAX_VALUE))));
  }

  private static Map<String, Position> ofQueue(Group group, QueueReport report) {
    Map<String, Position> positions = new HashMap<>();
    report.partitions().stream()
        .collect(Collectors.groupingBy(QueueReport.Partition::topic))
        .forEach((topic, partitions) -> {
          Map<Integer, Long> starts = new HashMap<>();
          partitions.forEach(it ->
              it.status().ifPresent(status -> starts.put(it.index(), status.summary().start())));
          QueueTotals totals = QueueTotals.of(partitions);
          positions.put(
              topic,
              new Position(group, starts, totals.unmeasured() > 0 ? Long.MAX_VALUE : totals.lag()));
        });
    return positions;
  }
}
