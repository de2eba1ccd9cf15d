package io.dure.group.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.group.streams.Topology.Copartitioning;
import io.dure.group.streams.Topology.InternalTopic;
import io.dure.group.streams.Topology.Subtopology;
import io.dure.sim.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.StreamsInvalidTopologyException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataDelta;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;
import org.apache.kafka.coordinator.group.streams.StreamsTopology;
import org.apache.kafka.coordinator.group.streams.topics.ConfiguredTopology;
import org.apache.kafka.coordinator.group.streams.topics.InternalTopicManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

/** Compares the topology rules with Kafka's {@link InternalTopicManager}. */
class TopologyLayoutTest {
  private static final String INVALID = "invalid";

  /** What a topology amounts to. Only the status is set if the tasks are not determined. */
  private record Outcome(String status, Map<String, Integer> tasks, Map<String, Integer> missing) {
    Outcome(String status) {
      this(status, Map.of(), Map.of());
    }
  }

  private static Outcome ours(Topology topology, Map<String, Integer> topics) {
    if (TopologyLayout.validationError(topology).isPresent()) {
      return new Outcome(INVALID);
    }
    TopologyLayout layout = TopologyLayout.of(topology, it -> topics.getOrDefault(it, 0));
    String status = layout.problem().map(it -> it.code().name()).orElse("");
    var missing = new TreeMap<String, Integer>();
    layout.missing().forEach(it -> missing.put(it.name(), it.partitions()));
    return status.isEmpty() || !missing.isEmpty()
        ? new Outcome(status, layout.tasks(), missing)
        : new Outcome(status);
  }

  private static Outcome kafkas(Topology topology, Map<String, Integer> topics) {
    ConfiguredTopology configured;
    try {
      configured =
          InternalTopicManager.configureTopics(
              NOPLogger.NOP_LOGGER,
              "g",
              "m",
              0,
              StreamsTopology.fromRecord(KafkaRecords.of(topology)),
              new Image(topics),
              Time.SYSTEM);
    } catch (StreamsInvalidTopologyException e) {
      return new Outcome(INVALID);
    }
    var tasks = new TreeMap<String, Integer>();
    configured
        .subtopologies()
        .ifPresent(all -> all.forEach((id, it) -> tasks.put(id, it.numberOfTasks())));
    var missing = new TreeMap<String, Integer>();
    configured
        .internalTopicsToBeCreated()
        .forEach((name, it) -> missing.put(name, it.numPartitions()));
    return new Outcome(
        configured.topicConfigurationException().map(it -> it.status().name()).orElse(""),
        tasks,
        missing);
  }

  private static InternalTopic topic(String name, int partitions) {
    return new InternalTopic(name, partitions, (short) 0, Map.of());
  }

  private static List<InternalTopic> topics(String... names) {
    return List.of(names).stream().map(it -> topic(it, 0)).toList();
  }

  private static Subtopology reading(String id, String... sources) {
    return new Subtopology(id, List.of(sources), List.of(), List.of(), List.of(), List.of());
  }

  private static Topology topology(Subtopology... subtopologies) {
    return new Topology(0, List.of(subtopologies));
  }

  /**
   * Returns a topology whose repartition topics connect any subtopologies, also in cycles. It has
   * at most ten, because Kafka visits more in the order of their hash codes.
   */
  private static Topology random(Random random, Map<String, Integer> topics) {
    int size = random.nextInt(1, 11);
    boolean hasFixed = random.nextBoolean();
    var sinks = new HashMap<Integer, List<String>>();
    var repartitions = new ArrayList<List<InternalTopic>>();
    var sources = new ArrayList<List<String>>();
    for (int i = 0; i < size; i++) {
      sources.add(new ArrayList<>());
      repartitions.add(new ArrayList<>());
      for (int left = random.nextInt(1, 4); left > 0; left--) {
        String name = i + "-" + left;
        if (random.nextInt(5) < 2) {
          sources.get(i).add(name);
          topics.put(name, random.nextInt(1, 9));
        } else {
          boolean isFixed = hasFixed && random.nextInt(4) == 0;
          repartitions.get(i).add(topic(name, isFixed ? random.nextInt(1, 9) : 0));
          sinks.computeIfAbsent(random.nextInt(size), _ -> new ArrayList<>()).add(name);
        }
      }
    }
    var all = new ArrayList<Subtopology>();
    for (int i = 0; i < size; i++) {
      var group =
          new Copartitioning(
              someIndexes(sources.get(i), random), someIndexes(repartitions.get(i), random));
      // Kafka compares a group without sources with the fixed topics of the whole topology.
      boolean hasGroup = random.nextInt(3) == 0 && !(hasFixed && group.sources().isEmpty());
      all.add(
          new Subtopology(
              String.valueOf(i),
              sources.get(i),
              random.nextBoolean() ? topics(i + "-changelog") : List.of(),
              sinks.getOrDefault(i, List.of()),
              repartitions.get(i),
              hasGroup ? List.of(group) : List.of()));
    }
    return new Topology(0, all);
  }

  private static List<Short> someIndexes(List<?> of, Random random) {
    return IntStream.range(0, of.size())
        .filter(_ -> random.nextInt(4) > 0)
        .mapToObj(it -> (short) it)
        .toList();
  }

  @Test
  @Tag("slow")
  void randomTopologiesHaveKafkasPartitionCountsAndStatuses() {
    var statuses = new TreeSet<String>();
    for (int seed = 0; seed < Seeds.atLeast(1_000); seed++) {
      var random = new Random(seed * 7919L);
      var topics = new TreeMap<String, Integer>();
      Topology topology = random(random, topics);
      // The steps: no internal topics, all of them, a topic has grown, and a topic is deleted.
      for (int step = 0; step < 4; step++) {
        Outcome expected = kafkas(topology, topics);
        assertThat(ours(topology, topics))
            .as("seed %d with the topics %s", seed, topics)
            .isEqualTo(expected);
        statuses.add(expected.status());
        topics.putAll(expected.missing());
        if (expected.status().equals(INVALID) || (step > 0 && adoptsExistingCounts(topology))) {
          break;
        }
        if (step > 0 && !topics.isEmpty()) {
          String name = List.copyOf(topics.keySet()).get(random.nextInt(topics.size()));
          topics.merge(name, 1, step == 1 ? Integer::sum : (_, _) -> null);
        }
      }
    }
    assertThat(statuses).hasSize(5);
  }

  /** In a group without sources, Kafka prefers the existing topics' counts to the derived ones. */
  private static boolean adoptsExistingCounts(Topology topology) {
    return topology.subtopologies().stream()
        .flatMap(it -> it.copartitionings().stream())
        .anyMatch(it -> it.sources().isEmpty());
  }

  @Test
  void foreignKeyJoinCopartitionsEachSideOfItsCycle() {
    List<Copartitioning> both = List.of(new Copartitioning(List.of((short) 0), List.of((short) 0)));
    Topology join =
        topology(
            new Subtopology(
                "0", List.of("left"), topics("l"), List.of("request"), topics("response"), both),
            new Subtopology(
                "1", List.of("right"), topics("r"), List.of("response"), topics("request"), both));
    Map<String, Integer> topics = Map.of("left", 3, "right", 5);

    assertThat(ours(join, topics))
        .isEqualTo(kafkas(join, topics))
        .extracting(Outcome::missing)
        .isEqualTo(Map.of("l", 3, "response", 3, "r", 5, "request", 5));
  }

  /** Kafka 4.4.0 reports a conflict unless the fixed topic is in the group. */
  @Test
  void fixedRepartitionTopicDeterminesOnlyItsOwnCopartitionGroup() {
    List<InternalTopic> read = List.of(topic("fixed", 5), topic("x", 0), topic("y", 0));
    Map<List<Short>, Map<String, Integer>> cases =
        Map.of(
            List.of((short) 0, (short) 1), Map.of("fixed", 5, "x", 5, "y", 3),
            List.of((short) 1, (short) 2), Map.of("fixed", 5, "x", 3, "y", 3));

    cases.forEach((indexes, expected) -> {
      List<Copartitioning> group = List.of(new Copartitioning(List.of(), indexes));
      Topology join =
          topology(
              new Subtopology("0", List.of("a"), List.of(), List.of("x"), List.of(), List.of()),
              new Subtopology("1", List.of("b"), List.of(), List.of("y"), List.of(), List.of()),
              new Subtopology("2", List.of(), List.of(), List.of(), read, group));
      assertThat(ours(join, Map.of("a", 2, "b", 3)).missing()).isEqualTo(expected);
    });
  }

  @Test
  void sourceThatIsItsTablesChangelogIsNotCreated() {
    Topology table =
        topology(
            new Subtopology(
                "0", List.of("small", "large"), topics("small"), List.of(), List.of(), List.of()));

    assertThat(ours(table, Map.of("small", 2, "large", 6)))
        .isEqualTo(new Outcome("", Map.of("0", 6), Map.of()));
  }

  @Test
  void invalidTopologiesAreExplained() {
    List<String> in = List.of("in");
    Map<String, Topology> cases =
        Map.of(
            "No source topics",
            topology(reading("0")),
            "more than once",
            topology(reading("0", "a"), reading("0", "b")),
            "undefined partition count",
            topology(
                new Subtopology("0", in, List.of(topic("c", 2)), List.of(), List.of(), List.of())),
            "no subtopology writes",
            topology(new Subtopology("0", in, List.of(), List.of(), topics("r"), List.of())),
            "cycle without a source",
            topology(
                new Subtopology("0", List.of(), List.of(), List.of("r"), topics("r"), List.of())),
            "out of range",
            topology(
                new Subtopology(
                    "0",
                    in,
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(new Copartitioning(List.of((short) 1), List.of())))));

    cases.forEach((text, topology) ->
        assertThat(TopologyLayout.validationError(topology).orElse("")).contains(text));
  }

  @Test
  void explanationsFitIntoStringOfResponse() {
    List<String> names = IntStream.range(0, 1_000).mapToObj(it -> "%0249d".formatted(it)).toList();
    var all =
        new Copartitioning(
            IntStream.range(0, 1_000).mapToObj(it -> (short) it).toList(), List.of());
    Topology wide =
        topology(new Subtopology("0", names, List.of(), List.of(), List.of(), List.of(all)));

    assertThat(
            TopologyLayout.of(wide, it -> it.endsWith("500") ? 2 : 1)
                .problem()
                .orElseThrow()
                .detail())
        .contains("500=2", "0=1")
        .hasSizeLessThan(Short.MAX_VALUE);
    assertThat(TopologyLayout.validationError(topology(reading("x".repeat(Short.MAX_VALUE)))))
        .hasValueSatisfying(it -> assertThat(it).hasSizeLessThan(Short.MAX_VALUE));
  }

  /** Each input is combined with each task when the endpoints are listed. */
  @Test
  void repeatedSourceIsOneInput() {
    assertThat(reading("0", "a", "b", "a").inputs()).containsExactly("a", "b");
  }

  /** Kafka's rules need a pass over all subtopologies for each link of this chain. */
  @Test
  void longChainAgainstTheOrderOfItsSubtopologiesIsResolved() {
    int size = 6_000;
    var chain = new ArrayList<Subtopology>();
    for (int i = 0; i < size; i++) {
      boolean isLast = i == size - 1;
      chain.add(
          new Subtopology(
              String.valueOf(i),
              isLast ? List.of("in") : List.of(),
              List.of(),
              i == 0 ? List.of() : List.of("r" + (i - 1)),
              isLast ? List.of() : topics("r" + i),
              List.of()));
    }
    Collections.shuffle(chain, new Random(1));

    Outcome outcome = ours(new Topology(0, chain), Map.of("in", 3));

    assertThat(outcome.missing()).hasSize(size - 1);
    assertThat(Set.copyOf(outcome.missing().values())).containsExactly(3);
  }

  private record Image(Map<String, Integer> topics) implements CoordinatorMetadataImage {
    @Override
    public Set<String> topicNames() {
      return topics.keySet();
    }

    @Override
    public Optional<TopicMetadata> topicMetadata(String name) {
      return Optional.ofNullable(topics.get(name)).map(it -> new Topic(name, Uuid.ONE_UUID, it));
    }

    @Override
    public Optional<TopicMetadata> topicMetadata(Uuid id) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Set<Uuid> topicIds() {
      throw new UnsupportedOperationException();
    }

    @Override
    public CoordinatorMetadataDelta emptyDelta() {
      throw new UnsupportedOperationException();
    }

    @Override
    public long version() {
      return 0;
    }

    @Override
    public boolean isEmpty() {
      return topics.isEmpty();
    }
  }

  private record Topic(String name, Uuid id, int partitionCount)
      implements CoordinatorMetadataImage.TopicMetadata {
    @Override
    public List<String> partitionRacks(int partition) {
      return List.of();
    }
  }
}
