package io.dure.group.streams;

import io.dure.group.streams.Topology.Copartitioning;
import io.dure.group.streams.Topology.InternalTopic;
import io.dure.group.streams.Topology.Subtopology;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/**
 * What a topology amounts to with the cluster's current topics.
 *
 * @param problem why the group is not ready; empty if it is
 * @param tasks the number of tasks by subtopology; empty if the sources do not determine it
 * @param internalTopics the repartition and changelog topics with the partitions that they need
 * @param missing the internal topics to create
 */
public record TopologyLayout(
    Optional<Status> problem,
    Map<String, Integer> tasks,
    Map<String, InternalTopic> internalTopics,
    List<InternalTopic> missing) {
  /** Bounds the time of the assignor, which runs on the event loop. */
  static final int MAX_TASKS = 20_000;

  /** Every member's records repeat the IDs, and error messages contain them. */
  private static final int MAX_ID_CHARS = 64;

  /** Returns why the topology is invalid with any topics, or empty if it is valid. */
  static Optional<String> validationError(Topology topology) {
    var ids = new HashSet<String>();
    var counts = new PartitionCounts(topology, _ -> 1);
    for (Subtopology each : topology.subtopologies()) {
      if (each.id().length() > MAX_ID_CHARS) {
        return Optional.of("A subtopology ID can't exceed " + MAX_ID_CHARS + " characters.");
      }
      Optional<String> error =
          ids.add(each.id())
              ? validationError(each, counts)
              : Optional.of("Subtopology " + each.id() + " is declared more than once.");
      if (error.isPresent()) {
        return error;
      }
    }
    return Optional.empty();
  }

  private static Optional<String> validationError(Subtopology subtopology, PartitionCounts counts) {
    if (subtopology.inputs().isEmpty()) {
      return Optional.of("No source topics found for subtopology " + subtopology.id());
    }
    for (InternalTopic topic : subtopology.changelogs()) {
      if (topic.partitions() != 0) {
        return Optional.of(
            "Changelog topic %s must have an undefined partition count, but it is set to %d."
                .formatted(topic.name(), topic.partitions()));
      }
    }
    for (Copartitioning group : subtopology.copartitionings()) {
      if (!areIndexes(group.sources(), subtopology.sources())
          || !areIndexes(group.repartitions(), subtopology.repartitions())) {
        return Optional.of(
            "A copartition group of subtopology "
                + subtopology.id()
                + " has a topic index that is out of range.");
      }
    }
    return subtopology.repartitions().stream()
        .filter(topic -> counts.of(topic.name()) == 0)
        .findFirst()
        .map(topic ->
            "Failed to compute the number of partitions of repartition topic %s, because no subtopology writes to it, or it is in a cycle without a source topic."
                .formatted(topic.name()));
  }

  private static boolean areIndexes(List<Short> indexes, List<?> into) {
    return indexes.stream().allMatch(index -> index >= 0 && index < into.size());
  }

  /**
   * Returns the layout of a valid topology.
   *
   * @param existing returns the number of partitions of a topic, or 0 if it does not exist
   */
  public static TopologyLayout of(Topology topology, ToIntFunction<String> existing) {
    var absent = new TreeSet<String>();
    topology.subtopologies().forEach(it -> absent.addAll(it.sources()));
    absent.removeIf(name -> existing.applyAsInt(name) > 0);
    if (!absent.isEmpty()) {
      return undetermined(
          Status.Code.MISSING_SOURCE_TOPICS,
          "Source topics " + Status.summary(absent) + " are missing.");
    }
    var counts = new PartitionCounts(topology, existing);
    for (Subtopology each : topology.subtopologies()) {
      for (Copartitioning group : each.copartitionings()) {
        Optional<String> conflict = counts.align(each, group);
        if (conflict.isPresent()) {
          return undetermined(Status.Code.INCORRECTLY_PARTITIONED_TOPICS, conflict.get());
        }
      }
    }
    var tasks = new TreeMap<String, Integer>();
    var internal = new TreeMap<String, InternalTopic>();
    for (Subtopology each : topology.subtopologies()) {
      int width = each.inputs().stream().mapToInt(counts::of).max().orElse(0);
      tasks.put(each.id(), width);
      each.repartitions()
          .forEach(it -> internal.put(it.name(), it.withPartitions(counts.of(it.name()))));
      // A table can use its source topic as its changelog.
      each.changelogs().stream()
          .filter(it -> counts.of(it.name()) == 0)
          .forEach(it ->
              internal.merge(
                  it.name(),
                  it.withPartitions(width),
                  (a, b) -> a.partitions() >= b.partitions() ? a : b));
    }
    return checked(new TopologyLayout(Optional.empty(), tasks, internal, List.of()), existing);
  }

  private static TopologyLayout undetermined(Status.Code code, String detail) {
    return new TopologyLayout(Optional.of(new Status(code, detail)), Map.of(), Map.of(), List.of());
  }

  private static TopologyLayout checked(TopologyLayout layout, ToIntFunction<String> existing) {
    if (layout.taskCount() > MAX_TASKS) {
      return layout.with(
          Status.Code.INCORRECTLY_PARTITIONED_TOPICS,
          "The topology has %d tasks, but at most %d are supported. Use topics with fewer partitions."
              .formatted(layout.taskCount(), MAX_TASKS),
          List.of());
    }
    var missing = new ArrayList<InternalTopic>();
    for (InternalTopic topic : layout.internalTopics.values()) {
      int found = existing.applyAsInt(topic.name());
      if (found == 0) {
        missing.add(topic);
      } else if (found != topic.partitions()) {
        return layout.with(
            Status.Code.INCORRECTLY_PARTITIONED_TOPICS,
            "Existing topic %s has different number of partitions: expected %d, found %d"
                .formatted(topic.name(), topic.partitions(), found),
            List.of());
      }
    }
    return missing.isEmpty()
        ? layout
        : layout.with(
            Status.Code.MISSING_INTERNAL_TOPICS,
            "Internal topics are missing: "
                + Status.summary(missing.stream().map(InternalTopic::name).toList()),
            missing);
  }

  private TopologyLayout with(Status.Code code, String detail, List<InternalTopic> toCreate) {
    return new TopologyLayout(
        Optional.of(new Status(code, detail)), tasks, internalTopics, toCreate);
  }

  long taskCount() {
    return tasks.values().stream().mapToLong(Integer::longValue).sum();
  }

  /** Returns the numbers of tasks that may be assigned now. */
  Map<String, Integer> assignableTasks() {
    return problem.isEmpty() ? tasks : Map.of();
  }

  boolean has(String subtopology, int partition) {
    return partition >= 0 && partition < assignableTasks().getOrDefault(subtopology, 0);
  }
}
