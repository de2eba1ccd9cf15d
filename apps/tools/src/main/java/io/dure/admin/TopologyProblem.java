package io.dure.admin;

import io.dure.admin.StreamsDescription.Subtopology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Topics that prevent a streams group from running. Only members receive the coordinator's status,
 * so the problems are derived from the group's description.
 */
public record TopologyProblem(Kind kind, List<Topic> topics) {
  public enum Kind {
    MISSING_SOURCE_TOPICS,
    /** Inputs of one subtopology differ. A description does not show which of them are joined. */
    UNEQUAL_PARTITION_COUNTS,
    WRONG_PARTITION_COUNTS,
    MISSING_INTERNAL_TOPICS
  }

  /**
   * @param partitions 0 if the topic does not exist
   * @param required the number that an internal topic needs, if it is known
   */
  public record Topic(String name, int partitions, Optional<Integer> required) {}

  /** Also examines an empty group, because most of these problems stop the application. */
  public static List<TopologyProblem> of(StreamsDescription group) {
    boolean isNotReady = group.state().equals(StreamsDescription.NOT_READY);
    var problems = new ArrayList<TopologyProblem>();
    if (!isNotReady && !group.members().isEmpty()) {
      return problems;
    }
    Map<String, Topic> sources = new TreeMap<>();
    Map<String, Integer> reported = new HashMap<>();
    for (Subtopology each : group.subtopologies().values()) {
      each.sources()
          .forEach(
              it -> sources.put(it, new Topic(it, group.partitionCount(it), Optional.empty())));
      reported.putAll(each.repartitions());
      reported.putAll(each.changelogs());
    }
    // A table can use its source topic as its changelog.
    reported.keySet().removeAll(sources.keySet());
    add(problems, Kind.MISSING_SOURCE_TOPICS, missing(List.copyOf(sources.values())));
    if (!problems.isEmpty()) {
      return problems;
    }
    List<Topic> internal = internal(group, reported);
    List<Topic> wrong =
        internal.stream()
            .filter(it -> it.partitions > 0 && it.required.orElse(it.partitions) != it.partitions)
            .toList();
    // The coordinator reports no numbers while joined topics differ.
    if (reported.containsValue(0)
        || (isNotReady && wrong.isEmpty() && missing(internal).isEmpty())) {
      group.subtopologies().values().stream()
          .map(it -> unequalInputs(group, it))
          .forEach(it -> add(problems, Kind.UNEQUAL_PARTITION_COUNTS, it));
    }
    add(problems, Kind.WRONG_PARTITION_COUNTS, wrong);
    add(problems, Kind.MISSING_INTERNAL_TOPICS, isNotReady ? missing(internal) : List.of());
    return problems;
  }

  /** Apache Kafka reports no derived numbers unless the group is ready. */
  private static List<Topic> internal(StreamsDescription group, Map<String, Integer> reported) {
    Map<String, Integer> required = new TreeMap<>(reported);
    for (Subtopology each : group.subtopologies().values()) {
      var inputs = each.inputs().mapToInt(group::partitionCount).summaryStatistics();
      each.changelogs().keySet().stream()
          .filter(it -> inputs.getMin() > 0 && reported.getOrDefault(it, -1) == 0)
          .forEach(it -> required.merge(it, inputs.getMax(), Math::max));
    }
    var topics = new ArrayList<Topic>();
    required.forEach((name, count) ->
        topics.add(
            new Topic(name, group.partitionCount(name), Optional.of(count).filter(it -> it > 0))));
    return topics;
  }

  /** Returns the inputs whose size the application determines, unless all have the same. */
  private static List<Topic> unequalInputs(StreamsDescription group, Subtopology subtopology) {
    Map<String, Integer> counts = new TreeMap<>(subtopology.repartitions());
    counts.values().removeIf(it -> it == 0);
    subtopology.sources().forEach(it -> counts.put(it, group.partitionCount(it)));
    boolean differ = Set.copyOf(counts.values()).size() > 1;
    return counts.entrySet().stream()
        .filter(_ -> differ)
        .map(it -> new Topic(it.getKey(), it.getValue(), Optional.empty()))
        .toList();
  }

  private static List<Topic> missing(List<Topic> topics) {
    return topics.stream().filter(it -> it.partitions == 0).toList();
  }

  private static void add(List<TopologyProblem> problems, Kind kind, List<Topic> topics) {
    if (!topics.isEmpty()) {
      problems.add(new TopologyProblem(kind, topics));
    }
  }
}
