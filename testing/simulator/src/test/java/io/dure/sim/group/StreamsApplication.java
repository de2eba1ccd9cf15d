package io.dure.sim.group;

import io.dure.group.OffsetKey;
import io.dure.group.streams.Topology;
import io.dure.group.streams.Topology.InternalTopic;
import io.dure.group.streams.Topology.Subtopology;
import io.dure.metadata.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The simulated topology, and what it requires of the topics, derived without the coordinator's
 * code. Subtopology 0 counts orders and repartitions them for subtopology 1, which also has state.
 * Subtopology 2 has no state, and merges two sources whose numbers of partitions may differ.
 *
 * @param repartitions the requested partitions of the repartition topic, or 0
 */
record StreamsApplication(int repartitions) {
  static final List<String> SOURCES = List.of("orders", "clicks", "views");

  private static final String REPARTITION = "by-key-repartition";
  private static final String COUNTS = "counts-changelog";
  private static final String TOTALS = "totals-changelog";
  private static final Map<String, List<String>> INPUTS =
      Map.of("0", List.of("orders"), "1", List.of(REPARTITION), "2", List.of("clicks", "views"));

  Topology topology() {
    return new Topology(
        0,
        List.of(
            new Subtopology(
                "0",
                inputsOf("0"),
                internal(COUNTS, 0),
                List.of(REPARTITION),
                List.of(),
                List.of()),
            new Subtopology(
                "1",
                List.of(),
                internal(TOTALS, 0),
                List.of(),
                internal(REPARTITION, repartitions),
                List.of()),
            new Subtopology("2", inputsOf("2"), List.of(), List.of(), List.of(), List.of())));
  }

  private static List<InternalTopic> internal(String name, int partitions) {
    return List.of(new InternalTopic(name, partitions, (short) 0, Map.of()));
  }

  static boolean hasState(String subtopology) {
    return !subtopology.equals("2");
  }

  private static List<String> inputsOf(String subtopology) {
    return INPUTS.getOrDefault(subtopology, List.of());
  }

  /** Returns the existing partitions that a task reads. */
  static List<OffsetKey> inputsOf(String subtopology, int partition, ClusterImage image) {
    return inputsOf(subtopology).stream()
        .flatMap(name -> image.topic(name).stream())
        .filter(topic -> partition < topic.partitions().size())
        .map(topic -> OffsetKey.of(topic, partition))
        .toList();
  }

  /** Returns the number of tasks by subtopology, if all sources exist. */
  Map<String, Integer> tasks(ClusterImage image) {
    int orders = partitionsOf("orders", image);
    int merged = Math.max(partitionsOf("clicks", image), partitionsOf("views", image));
    return new TreeMap<>(
        Map.of("0", orders, "1", repartitions > 0 ? repartitions : orders, "2", merged));
  }

  /** Returns the partitions that each internal topic needs, if all sources exist. */
  Map<String, Integer> internalTopics(ClusterImage image) {
    int first = partitionsOf("orders", image);
    int second = repartitions > 0 ? repartitions : first;
    return new TreeMap<>(Map.of(COUNTS, first, REPARTITION, second, TOTALS, second));
  }

  /** Returns 0 if the topic does not exist. */
  static int partitionsOf(String topic, ClusterImage image) {
    return image.topic(topic).map(it -> it.partitions().size()).orElse(0);
  }
}
