package io.dure.sim.mirror;

import io.dure.broker.request.Ids;
import io.dure.metadata.MirroredTopic;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The simulated source: its topics, groups and brokers. Each broker learns of a change of the
 * metadata after its own delay, and serves a partition or group only once it has.
 */
final class SourceCluster {
  static final String CLUSTER_ID = "simulated-source";
  static final long WALL_ORIGIN_MS = 1_700_000_000_000L;

  /** The metadata as one broker knows it. */
  record View(
      long version,
      List<Integer> brokers,
      SortedMap<String, TopicView> topics,
      SortedMap<String, Leader> coordinators) {}

  record TopicView(SourceTopic topic, List<Leader> leaders) {}

  record Leader(int broker, int epoch) {}

  final SimScheduler scheduler;
  final MirrorProfile profile;
  final Coverage coverage;
  final SourcePermissions permissions;
  final SourceQueues queues;
  final SortedMap<String, SourceTopic> topics = new TreeMap<>();
  final SortedMap<String, SourceGroup> groups = new TreeMap<>();
  final List<SourceBroker> brokers = new ArrayList<>();

  /** Whether messages are lost and delayed, and metadata is stale. */
  boolean faulty;

  /** Runs before a broker serves a request of the mirror. */
  Consumer<ApiKeys> beforeRequest = _ -> {};

  private final SimRng rng;
  private final Trace trace;
  private final List<SourceTopic> incarnations = new ArrayList<>();
  private long version;

  SourceCluster(
      SimScheduler scheduler, MirrorProfile profile, Coverage coverage, Trace trace, SimRng rng) {
    this.scheduler = scheduler;
    this.profile = profile;
    this.coverage = coverage;
    this.permissions = new SourcePermissions(scheduler, coverage);
    this.trace = trace;
    this.rng = rng;
    for (int id = 0; id < profile.sourceBrokers(); id++) {
      brokers.add(new SourceBroker(this, id, rng.split()));
    }
    this.queues = new SourceQueues(this, rng.split());
  }

  long wallMs() {
    return WALL_ORIGIN_MS + scheduler.nowMs();
  }

  void log(Supplier<String> event) {
    trace.log("src", event);
  }

  String bootstrap() {
    return brokers.stream().map(it -> it.endpoint().toString()).collect(Collectors.joining(","));
  }

  SourceGroup group(String id) {
    return groups.get(id);
  }

  void addGroup(String id) {
    groups.put(id, new SourceGroup(scheduler, id, anyBroker()));
  }

  /** Returns a broker that is running, if there is one. */
  int anyBroker() {
    List<Integer> running = runningBrokers();
    return running.isEmpty() ? 0 : rng.pick(running);
  }

  private List<Integer> runningBrokers() {
    return brokers.stream()
        .filter(it -> it.state != SourceBroker.Health.DOWN)
        .map(it -> it.id)
        .toList();
  }

  /** Creates a topic without partitions, which replaces any topic with this name. */
  SourceTopic create(String name, Map<String, String> overrides) {
    var topic =
        new SourceTopic(scheduler, name, new Uuid(rng.nextLong(), rng.nextLong()), overrides);
    Optional.ofNullable(topics.put(name, topic)).ifPresent(old -> old.deleted = true);
    incarnations.add(topic);
    return topic;
  }

  /** Returns the incarnation that a copy belongs to. */
  SourceTopic originalOf(MirroredTopic copy) {
    return incarnations.stream()
        .filter(it -> it.name.equals(copy.name()))
        .filter(it -> !profile.release().hasTopicIds() || Ids.topic(it.id).equals(copy.sourceId()))
        .findFirst()
        .orElseThrow(() -> new Violation("the source never had the topic " + copy));
  }

  /** Sends the current metadata to the brokers. */
  void publish() {
    publish(faulty);
  }

  void publish(boolean delayed) {
    var all = new TreeMap<String, TopicView>();
    topics.forEach((name, topic) ->
        all.put(
            name,
            new TopicView(
                topic,
                topic.logs.stream().map(it -> new Leader(it.leader(), it.epoch())).toList())));
    var coordinators = new TreeMap<String, Leader>();
    groups.forEach(
        (id, group) -> coordinators.put(id, new Leader(group.coordinator, group.coordinatorEpoch)));
    var view = new View(++version, runningBrokers(), all, coordinators);
    for (SourceBroker broker : brokers) {
      if (delayed) {
        scheduler.afterMs(rng.between(0, profile.maxStaleMs()), () -> broker.learn(view));
      } else {
        broker.learn(view);
      }
    }
    wakeFetches();
  }

  /** Must be called after a log has changed. */
  void wakeFetches() {
    brokers.forEach(SourceBroker::wakeFetches);
  }

  /** Returns true if every broker knows the partition. Groups commit offsets for it only then. */
  boolean isPublished(SourceLog log) {
    return topics.values().stream()
        .anyMatch(it -> it.logs.subList(0, publishedPartitions(it)).contains(log));
  }

  /** Returns the number of the topic's partitions that every broker knows of. */
  int publishedPartitions(SourceTopic topic) {
    return brokers.stream()
        .map(broker -> broker.view().topics().get(topic.name))
        .mapToInt(it -> it != null && it.topic().equals(topic) ? it.leaders().size() : 0)
        .min()
        .orElseThrow();
  }
}
