package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.BalanceKeys;
import io.dure.controller.api.Command;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.TopicImage;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** What people ask the controller for: topics, their partitions, and where replicas lie. */
final class Topics {
  /** Of one topic. */
  private static final int MOST_PARTITIONS = 4;

  private final NodeWorld world;
  private final SimRng rng;
  private final SimRng chance;
  private final Durability durability;
  private final DamagedDisks damagedDisks;
  private final MemoryLosses memoryLosses;
  private final Map<TopicId, String> topics = new LinkedHashMap<>();
  private final Set<TopicId> compacted = new HashSet<>();
  private final Map<TopicId, String> names = new HashMap<>();
  private int nextName;

  Topics(
      NodeWorld world,
      SimRng rng,
      SimRng chance,
      Durability durability,
      DamagedDisks damagedDisks,
      MemoryLosses memoryLosses) {
    this.world = world;
    this.rng = rng;
    this.chance = chance;
    this.durability = durability;
    this.damagedDisks = damagedDisks;
    this.memoryLosses = memoryLosses;
  }

  /** Whether the topic was made and nobody has asked for its deletion. */
  boolean exists(TopicId topic) {
    return topics.containsKey(topic);
  }

  boolean isCompacted(TopicId topic) {
    return compacted.contains(topic);
  }

  String folderOf(PartitionId partition) {
    return topics.get(partition.topic()) + "-" + partition.index();
  }

  /** Makes a topic or has one deleted; a deleted one's name is used again. */
  void churn() {
    List<TopicId> extra = topics.keySet().stream().skip(2).toList();
    if (extra.size() < 3 && rng.below(2) == 0) {
      create(1 + rng.below(2));
    } else if (!extra.isEmpty()) {
      delete(rng.pick(extra));
    }
  }

  void create(int partitions) {
    TopicId id = new TopicId(new UUID(rng.nextLong(), rng.nextLong()));
    String name = "t" + nextName++ % 4;
    int some = rng.below(4) == 0 ? 2 + rng.below(4) : 3;
    int wanted = Math.min(world.nodes().size(), Math.max(damagedDisks.leastReplicas(), some));
    int copies = chance.below(3) == 0 ? -1 : wanted;
    world
        .controller()
        .ifPresent(sim -> {
          world.say(sim.id(), "is asked for topic %s %s, %d copies".formatted(name, id, copies));
          world.counts().topics++;
          topics.put(id, name);
          names.put(id, name);
          var topic =
              new Command.NewTopic(
                  id,
                  name,
                  partitions,
                  copies,
                  List.of(),
                  memoryLosses.configured(id, configs(id)),
                  false);
          sim.node()
              .command(new Command.CreateTopics(List.of(topic), false), Runnable::run, _ -> {});
        });
  }

  /** Some topics keep little, so that their logs start later and later. */
  private Map<String, Optional<String>> configs(TopicId id) {
    if (rng.below(3) == 0) {
      compacted.add(id);
      return Map.of(
          "cleanup.policy", Optional.of(rng.below(2) == 0 ? "compact" : "compact,delete"),
          "min.cleanable.dirty.ratio", Optional.of("0.2"));
    }
    return rng.below(3) == 0
        ? Map.of("retention.bytes", Optional.of(Integer.toString(8_000 + rng.below(8_000))))
        : Map.of();
  }

  /** Somebody wants one more partition of a topic. */
  void grow(SimRng of) {
    world
        .controller()
        .ifPresent(sim -> {
          TopicId topic = of.pick(List.copyOf(topics.keySet()));
          int partitions =
              sim.node().image().topic(topic).map(each -> each.partitions().size()).orElse(0);
          if (partitions == 0 || partitions >= MOST_PARTITIONS) {
            return;
          }
          world.say(sim.id(), "is asked for one more partition of " + topics.get(topic));
          var growth = new Command.Growth(topics.get(topic), partitions + 1, Optional.empty());
          sim.node()
              .command(
                  new Command.CreatePartitions(List.of(growth), false), Runnable::run, _ -> {});
        });
  }

  private void delete(TopicId id) {
    world
        .controller()
        .ifPresent(sim -> {
          world.say(sim.id(), "is asked to delete topic %s %s".formatted(topics.get(id), id));
          forget(id);
          var command = new Command.DeleteTopics(List.of(new Command.TopicRef.ById(id)));
          sim.node().command(command, Runnable::run, _ -> {});
        });
  }

  /** Topics of which the deletion was lost, and those of which the making was. */
  void deleteAgain() {
    ClusterImage image = world.newestImage();
    image.topics().stream()
        .map(TopicImage::id)
        .filter(topic -> !topics.containsKey(topic))
        .forEach(this::delete);
    List.copyOf(topics.keySet()).stream()
        .filter(topic -> image.topic(topic).isEmpty())
        .forEach(this::forget);
  }

  private void forget(TopicId topic) {
    topics.remove(topic);
    for (int i = 0; i < MOST_PARTITIONS; i++) {
      PartitionId partition = new PartitionId(topic, i);
      durability.doomed(partition);
      world.clients().producer(partition).ifPresent(Producer::stop);
    }
  }

  /** Somebody wants other replicas of a partition, or does not want them any more. */
  void reassign() {
    List<PartitionId> known =
        world.clients().partitions().stream()
            .filter(each -> topics.containsKey(each.topic()))
            .toList();
    Optional<SimNode> controller = world.controller();
    if (known.isEmpty() || controller.isEmpty()) {
      return;
    }
    PartitionId partition = rng.pick(known);
    Optional<List<NodeId>> wanted = rng.below(5) == 0 ? Optional.empty() : Optional.of(someNodes());
    world.say(
        controller.get().id(),
        "is asked for %s on %s"
            .formatted(nameOf(partition), wanted.map(List::toString).orElse("none other")));
    world.counts().reassignments++;
    var wish = new Command.Reassignment(topics.get(partition.topic()), partition.index(), wanted);
    controller
        .get()
        .node()
        .command(new Command.AlterReassignments(List.of(wish), true), Runnable::run, _ -> {});
  }

  private List<NodeId> someNodes() {
    List<NodeId> left = new ArrayList<>(world.nodes());
    List<NodeId> some = new ArrayList<>();
    int count = Math.max(damagedDisks.leastReplicas(), 1 + rng.below(world.nodes().size()));
    while (some.size() < count) {
      some.add(left.remove(rng.below(left.size())));
    }
    return some;
  }

  /** Somebody wants a node to lead nothing, or to become empty; or all to be alike again. */
  void restate() {
    String node = Integer.toString(chance.pick(world.nodes()).value());
    world.counts().restated++;
    // No more than one at a time: the others have to have room.
    switch (chance.below(3)) {
      case 0 -> state("", "");
      case 1 -> state(node, "");
      // Of two voters none may lose its disk, and that would be left of three or four.
      default ->
          state("", damagedDisks.leastReplicas() > 1 && world.nodes().size() < 5 ? "" : node);
    }
  }

  /** Asks whoever is the controller now, if anybody is. */
  void state(String drained, String decommissioned) {
    state(drained, decommissioned, () -> {});
  }

  /** As above; {@code done} runs when it is committed, and with it all that was asked before. */
  void state(String drained, String decommissioned, Runnable done) {
    world
        .controller()
        .ifPresent(sim -> {
          world.say(
              sim.id(),
              "is asked to have (%s) drained and (%s) emptied".formatted(drained, decommissioned));
          var set = Command.Change.SET;
          var changes =
              List.of(
                  new Command.ConfigChange(BalanceKeys.DRAINED.key(), set, drained),
                  new Command.ConfigChange(BalanceKeys.DECOMMISSIONED.key(), set, decommissioned));
          var target = new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS);
          var alteration = new Command.Alteration(target, false, changes);
          sim.node()
              .command(
                  new Command.AlterConfigs(List.of(alteration), false),
                  Runnable::run,
                  answer -> answer.ifPresent(_ -> done.run()));
        });
  }

  String nameOf(PartitionId partition) {
    if (partition.equals(PartitionId.METADATA)) {
      return "the metadata";
    }
    // Names are used again, so a part of the id goes with them.
    return "%s-%d(%s)"
        .formatted(
            names.getOrDefault(partition.topic(), "?"),
            partition.index(),
            partition.topic().value().toString().substring(0, 4));
  }
}
