package io.dure.group.streams;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The topics that an application reads and writes, by subtopology, as its members send them. */
public record Topology(int epoch, List<Subtopology> subtopologies) {
  /** The order of the subtopologies, which is numerical if their IDs are numbers. */
  static final Comparator<Subtopology> ORDER =
      Comparator.comparingInt((Subtopology it) -> it.id().length()).thenComparing(Subtopology::id);

  public Topology {
    subtopologies = subtopologies.stream().sorted(ORDER).toList();
  }

  /**
   * A part of the topology whose tasks are independent of each other.
   *
   * @param sources the topics of the user that it reads
   * @param sinks the repartition topics that it writes
   * @param repartitions the repartition topics that it reads
   */
  public record Subtopology(
      String id,
      List<String> sources,
      List<InternalTopic> changelogs,
      List<String> sinks,
      List<InternalTopic> repartitions,
      List<Copartitioning> copartitionings) {
    /** Returns all topics that it reads. */
    public List<String> inputs() {
      return Stream.concat(sources.stream(), repartitions.stream().map(InternalTopic::name))
          .distinct()
          .toList();
    }
  }

  /**
   * A topic that the broker creates for the application.
   *
   * @param partitions 0 if the number follows from the topology
   * @param replicationFactor 0 for the cluster's default
   */
  public record InternalTopic(
      String name, int partitions, short replicationFactor, Map<String, String> configs) {
    InternalTopic withPartitions(int count) {
      return new InternalTopic(name, count, replicationFactor, configs);
    }
  }

  /** Topics that need the same number of partitions, as indexes into the subtopology's lists. */
  public record Copartitioning(List<Short> sources, List<Short> repartitions) {}

  /** Returns the names of all topics. */
  public Set<String> topics() {
    var all = new TreeSet<String>();
    for (Subtopology each : subtopologies) {
      all.addAll(each.inputs());
      all.addAll(each.sinks());
      each.changelogs().forEach(topic -> all.add(topic.name()));
    }
    return all;
  }
}
