package io.dure.group.streams;

import io.dure.group.streams.Topology.Copartitioning;
import io.dure.group.streams.Topology.InternalTopic;
import io.dure.group.streams.Topology.Subtopology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/**
 * Derives the numbers of partitions of a topology's repartition topics from those of its sources.
 * They must equal what Kafka Streams computes with the classic protocol, because an application
 * that changes its protocol keeps its topics. The time is nearly linear in the size of the
 * topology.
 */
final class PartitionCounts {
  /** A conflict among more topics names only two, because the size of a status is limited. */
  private static final int MAX_NAMED_TOPICS = 20;

  private final Map<String, Integer> counts = new HashMap<>();
  private final Map<String, List<Subtopology>> readers = new HashMap<>();
  private final Map<String, List<Subtopology>> writers = new HashMap<>();

  /** For each subtopology, the largest number of partitions among its inputs so far. */
  private final Map<String, Integer> widths = new HashMap<>();

  /** The subtopologies that have an input with a known number, and whose sinks are undecided. */
  private final TreeSet<Subtopology> pending = new TreeSet<>(Topology.ORDER);

  PartitionCounts(Topology topology, ToIntFunction<String> ofSource) {
    for (Subtopology each : topology.subtopologies()) {
      each.inputs().forEach(it -> readers.computeIfAbsent(it, _ -> new ArrayList<>()).add(each));
      each.sinks().forEach(it -> writers.computeIfAbsent(it, _ -> new ArrayList<>()).add(each));
    }
    for (Subtopology each : topology.subtopologies()) {
      each.sources().forEach(it -> decide(it, ofSource.applyAsInt(it)));
      each.repartitions().stream()
          .filter(it -> it.partitions() > 0)
          .forEach(it -> decide(it.name(), it.partitions()));
    }
    // The subtopologies of a foreign-key join form a cycle, so no order has all inputs first.
    // Kafka passes over them repeatedly, and a sink gets the largest input that is known by then.
    while (!pending.isEmpty()) {
      for (Subtopology next = pending.first(); next != null; next = pending.higher(next)) {
        pending.remove(next);
        decideSinks(next);
      }
    }
  }

  private void decideSinks(Subtopology subtopology) {
    for (String sink : subtopology.sinks()) {
      if (!counts.containsKey(sink)) {
        List<Subtopology> all = writers.getOrDefault(sink, List.of());
        decide(sink, all.stream().mapToInt(it -> widths.getOrDefault(it.id(), 0)).max().orElse(0));
      }
    }
  }

  private void decide(String topic, int count) {
    if (counts.putIfAbsent(topic, count) == null) {
      for (Subtopology reader : readers.getOrDefault(topic, List.of())) {
        if (!widths.containsKey(reader.id())) {
          pending.add(reader);
        }
        widths.merge(reader.id(), count, Math::max);
      }
    }
  }

  /** Returns the number of partitions of an input, or 0 if no source determines it. */
  int of(String topic) {
    return counts.getOrDefault(topic, 0);
  }

  /**
   * Gives the repartition topics of the group the number of its other topics. Returns the conflict
   * if those differ.
   */
  Optional<String> align(Subtopology subtopology, Copartitioning group) {
    var fixed = new TreeMap<String, Integer>();
    var flexible = new ArrayList<String>();
    group.sources().stream().map(subtopology.sources()::get).forEach(it -> fixed.put(it, of(it)));
    Set<Integer> ofSources = Set.copyOf(fixed.values());
    for (short index : group.repartitions()) {
      InternalTopic topic = subtopology.repartitions().get(index);
      if (topic.partitions() > 0
          && ofSources.size() == 1
          && !ofSources.contains(topic.partitions())) {
        return Optional.of(
            "Number of partitions [%d] of repartition topic [%s] doesn't match number of partitions [%d] of the source topic."
                .formatted(topic.partitions(), topic.name(), ofSources.iterator().next()));
      } else if (topic.partitions() > 0) {
        fixed.put(topic.name(), topic.partitions());
      } else {
        flexible.add(topic.name());
      }
    }
    if (Set.copyOf(fixed.values()).size() > 1) {
      if (fixed.size() > MAX_NAMED_TOPICS) {
        var seen = new HashSet<Integer>();
        fixed.values().removeIf(it -> seen.size() > 1 || !seen.add(it));
      }
      return Optional.of(
          "Following topics do not have the same number of partitions: [" + fixed + "]");
    }
    int count =
        fixed.isEmpty()
            ? flexible.stream().mapToInt(this::of).max().orElse(0)
            : fixed.firstEntry().getValue();
    flexible.forEach(it -> counts.put(it, count));
    return Optional.empty();
  }
}
