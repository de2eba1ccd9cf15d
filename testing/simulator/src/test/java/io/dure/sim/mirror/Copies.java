package io.dure.sim.mirror;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.model.MirrorPhase;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.SimNode;
import io.dure.sim.Trace;
import io.dure.sim.node.FaultyCluster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Follows the committed metadata and logs of the mirror, and passes each change to the rules. */
final class Copies {
  static final String MIRROR = "old";

  /** A topic that the mirror has created. */
  static final class Topic {
    final SourceTopic original;
    final long createdUs;
    final List<CopiedLog> logs = new ArrayList<>();
    MirroredTopic state;

    /** Whether the operator has requested to skip deleted records. */
    boolean maySkip;

    Topic(SourceTopic original, MirroredTopic state, long createdUs) {
      this.original = original;
      this.state = state;
      this.createdUs = createdUs;
    }

    boolean isWritable() {
      return state.phase().isWritable();
    }
  }

  private final FaultyCluster cluster;
  private final SourceCluster source;
  private final SwitchRules switches;
  private final Consumer<SourceTopic> onSealing;
  private final Trace trace;
  private final Map<TopicId, Topic> topics = new LinkedHashMap<>();
  private final Map<PartitionId, CopiedLog> logs = new LinkedHashMap<>();
  private ClusterImage image = ClusterImage.EMPTY;

  Copies(
      FaultyCluster cluster,
      SourceCluster source,
      SwitchRules switches,
      Trace trace,
      Consumer<SourceTopic> onSealing) {
    this.cluster = cluster;
    this.source = source;
    this.switches = switches;
    this.trace = trace;
    this.onSealing = onSealing;
  }

  /** Returns the newest metadata that any node has applied. */
  ClusterImage image() {
    return image;
  }

  Optional<MirrorImage> mirror() {
    return image.mirrors().mirror(MIRROR);
  }

  List<Topic> topics() {
    return List.copyOf(topics.values());
  }

  List<Topic> readOnly() {
    return topics.values().stream().filter(it -> !it.isWritable()).toList();
  }

  List<CopiedLog> logs() {
    return List.copyOf(logs.values());
  }

  Optional<CopiedLog> log(PartitionId partition) {
    return Optional.ofNullable(logs.get(partition));
  }

  void onImage(ClusterImage next) {
    if (next.endOffset() <= image.endOffset()) {
      return;
    }
    Optional<MirrorImage> before = mirror();
    image = next;
    topics().stream().filter(it -> image.topic(it.state.id()).isEmpty()).forEach(this::onErased);
    mirror()
        .ifPresent(mirror -> {
          if (!before.equals(mirror())) {
            trace.log(
                "mirror",
                () ->
                    "step %d, paused: %s, %s"
                        .formatted(mirror.step(), mirror.paused(), mirror.activeSwitch()));
          }
          image.mirrors().topicsOf(mirror).forEach(topic -> onTopic(mirror, topic));
          switches.onImage(image, mirror, topics());
        });
  }

  private void onErased(Topic topic) {
    trace.log("mirror", () -> "erases " + topic.state.name());
    Rules.require(
        !topic.isWritable(), "a mirror never erases a writable topic", topic.state::toString);
    source.coverage.count(Coverage.Case.ERASED_TOPICS);
    cluster.forget(topic.state.id());
    topics.remove(topic.state.id());
    topic.logs.forEach(log -> logs.remove(log.id));
  }

  private void onTopic(MirrorImage mirror, MirroredTopic state) {
    TopicImage local = image.topic(state.id()).orElseThrow();
    Topic topic =
        topics.computeIfAbsent(
            state.id(), _ -> new Topic(source.originalOf(state), state, source.scheduler.nowUs()));
    MirrorPhase before = topic.state.phase();
    topic.state = state;
    if (before != state.phase()) {
      trace.log("mirror", () -> "%s is %s".formatted(state.name(), state.phase()));
      Rules.require(!before.isWritable(), "a switch is final", state::toString);
      if (state.phase() == MirrorPhase.SEALING) {
        onSealing.accept(topic.original);
      } else if (state.phase().isCopying()
          && topic.logs.stream().anyMatch(it -> it.seal().isPresent())) {
        source.coverage.count(Coverage.Case.ABANDONED_SEALS);
      }
    }
    Rules.require(
        local.partitions().size() <= topic.original.logs.size(),
        "a copy has only the partitions of its original",
        local::toString);
    Rules.require(
        topic.original.overrides.since(0).stream()
            .map(SourceTopic::effective)
            .anyMatch(local.configs()::equals),
        "a copy has only the settings of its original",
        () -> "%s has %s".formatted(local.name(), local.configs()));
    boolean isNew = topic.logs.isEmpty();
    for (PartitionImage partition :
        local.partitions().subList(topic.logs.size(), local.partitions().size())) {
      cluster.adoptCopy(local, partition, topic.original.mayBeCompacted());
      topic.logs.add(new CopiedLog(partition.id(), topic, source.coverage));
      logs.put(partition.id(), topic.logs.getLast());
      if (!isNew) {
        source.coverage.count(Coverage.Case.ADDED_PARTITIONS);
      }
    }
    for (CopiedLog log : topic.logs) {
      MirroredPartition next = image.mirrors().partition(log.id);
      if (!next.equals(log.state())) {
        trace.log("mirror", () -> "%s: %s".formatted(log, next));
      }
      log.onState(next, mirror.step());
    }
  }

  void inspect(SimNode sim) {
    NodeProbe.each(
        sim.node(), replica -> log(replica.partition()).ifPresent(log -> log.inspect(replica)));
  }
}
