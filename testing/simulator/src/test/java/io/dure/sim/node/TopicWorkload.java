package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.BalanceKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicOwner;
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
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Admin requests to the controller for topics, partitions and replica placement. */
final class TopicWorkload {
  /** The maximum number of partitions of a topic. */
  private static final int MAX_PARTITIONS = 4;

  private static final long CREATION_TIMEOUT_MS = 5_000;

  private final NodeWorld world;
  private final SimRng rng;
  private final SimRng placementRng;
  private final DurabilityChecker durability;
  private final DiskDamageInjector damagedDisks;
  private final PageCacheLossScenario pageCacheLosses;
  private final Map<TopicId, String> topics = new LinkedHashMap<>();
  private final Set<TopicId> compacted = new HashSet<>();
  private final Map<TopicId, String> names = new HashMap<>();
  private int nextName;

  TopicWorkload(
      NodeWorld world,
      SimRng rng,
      SimRng placementRng,
      DurabilityChecker durability,
      DiskDamageInjector damagedDisks,
      PageCacheLossScenario pageCacheLosses) {
    this.world = world;
    this.rng = rng;
    this.placementRng = placementRng;
    this.durability = durability;
    this.damagedDisks = damagedDisks;
    this.pageCacheLosses = pageCacheLosses;
  }

  /** Returns true if the topic was created and its deletion has not been requested. */
  boolean exists(TopicId topic) {
    return topics.containsKey(topic);
  }

  boolean isCompacted(TopicId topic) {
    return compacted.contains(topic);
  }

  /**
   * Returns the topics that may be deleted. The first topic is kept, so that there is always one.
   */
  List<TopicId> deletable() {
    return topics.keySet().stream().skip(1).toList();
  }

  /** Records the current name of a topic, which changes if it is restored under another name. */
  void onNamed(TopicId topic, String name) {
    topics.replace(topic, name);
  }

  /** Records a topic that the cluster has created on its own. */
  void adopt(TopicImage topic) {
    topics.put(topic.id(), topic.name());
    names.put(topic.id(), topic.name());
  }

  /** Creates or deletes a topic. The names of deleted topics are reused. */
  void churn() {
    List<TopicId> extra = topics.keySet().stream().skip(2).toList();
    if (extra.size() < 3 && rng.below(2) == 0) {
      create(1 + rng.below(2));
    } else if (!extra.isEmpty()) {
      delete(rng.pick(extra));
    }
  }

  void create(int partitions) {
    create(partitions, "t" + nextName++ % 4);
  }

  void create(int partitions, String name) {
    TopicId id = new TopicId(new UUID(rng.nextLong(), rng.nextLong()));
    int some = rng.below(4) == 0 ? 2 + rng.below(4) : 3;
    int wanted = Math.min(world.nodes().size(), Math.max(damagedDisks.minReplicas(), some));
    int copies = placementRng.below(3) == 0 ? -1 : wanted;
    world
        .cluster()
        .controller()
        .ifPresent(sim -> {
          world.log(
              sim.id(),
              "receives a request to create topic %s %s with %d replicas"
                  .formatted(name, id, copies));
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
                  pageCacheLosses.configured(id, configs(id, copies)));
          sim.node()
              .command(new Command.CreateTopics(List.of(topic), false), Runnable::run, _ -> {});
        });
  }

  /** Creates a topic with three replicas while there are no faults, and waits for it. */
  TopicImage createAndAwait(String name, int partitions, Map<String, String> settings) {
    TopicId id = new TopicId(new UUID(rng.nextLong(), rng.nextLong()));
    topics.put(id, name);
    names.put(id, name);
    var configs = new TreeMap<String, Optional<String>>();
    settings.forEach((key, value) -> configs.put(key, Optional.of(value)));
    Map<String, Optional<String>> all =
        TopicOwner.isInternal(name) ? configs : pageCacheLosses.configured(id, configs);
    var topic = new Command.NewTopic(id, name, partitions, 3, List.of(), all);
    var command = new Command.CreateTopics(List.of(topic), false);
    var result = new AtomicReference<Optional<CommandResult>>(Optional.empty());
    world.await(
        () -> "topic " + name + " is created: " + result,
        CREATION_TIMEOUT_MS,
        () -> {
          world
              .cluster()
              .controller()
              .ifPresent(sim -> sim.node().command(command, Runnable::run, result::set));
          return world.cluster().newestImage().topic(id).isPresent();
        });
    return world.cluster().newestImage().topic(id).orElseThrow();
  }

  /** Many topics let one of two replicas continue alone, also after a reassignment to two. */
  private Map<String, Optional<String>> configs(TopicId id, int replicas) {
    var configs = new TreeMap<>(cleanupConfigs(id));
    if (placementRng.below(replicas == 2 ? 6 : 2) > 0) {
      configs.put("min.insync.replicas", Optional.of("1"));
    }
    return configs;
  }

  /** Some topics have a small retention, so that their log start offsets advance. */
  private Map<String, Optional<String>> cleanupConfigs(TopicId id) {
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

  /** Requests one more partition for a topic. */
  void grow(SimRng of) {
    world
        .cluster()
        .controller()
        .ifPresent(sim -> {
          TopicId topic = of.pick(List.copyOf(topics.keySet()));
          int partitions =
              sim.node().image().topic(topic).map(each -> each.partitions().size()).orElse(0);
          if (partitions == 0 || partitions >= MAX_PARTITIONS) {
            return;
          }
          world.log(sim.id(), "receives a request to add a partition to " + topics.get(topic));
          var growth = new Command.Growth(topics.get(topic), partitions + 1, Optional.empty());
          sim.node()
              .command(
                  new Command.CreatePartitions(List.of(growth), false), Runnable::run, _ -> {});
        });
  }

  private void delete(TopicId id) {
    if (world.restores().isEnabled()) {
      world.restores().delete(id);
      return;
    }
    world
        .cluster()
        .controller()
        .ifPresent(sim -> {
          world.log(
              sim.id(), "receives a request to delete topic %s %s".formatted(topics.get(id), id));
          forget(id);
          var command = new Command.DeleteTopics(List.of(new Command.TopicRef.ById(id)));
          sim.node().command(command, Runnable::run, _ -> {});
        });
  }

  /**
   * Deletes the topics whose deletion was lost again, and forgets those whose creation was lost.
   */
  void deleteAgain() {
    ClusterImage image = world.cluster().newestImage();
    image.topics().stream()
        .map(TopicImage::id)
        .filter(topic -> !topics.containsKey(topic))
        .forEach(this::delete);
    List.copyOf(topics.keySet()).stream()
        .filter(topic -> image.topic(topic).isEmpty())
        .forEach(this::forget);
  }

  /** Records that the topic may be erased at any time. */
  void forget(TopicId topic) {
    topics.remove(topic);
    for (int i = 0; i < MAX_PARTITIONS; i++) {
      PartitionId partition = new PartitionId(topic, i);
      durability.markedForDeletion(partition);
      world.clients().producer(partition).ifPresent(Producer::stop);
    }
  }

  /** Requests or cancels the reassignment of a partition. */
  void reassign() {
    reassign(
        world.clients().partitions().stream()
            .filter(each -> topics.containsKey(each.topic()))
            .toList());
  }

  /** Requests or cancels the reassignment of one of these partitions. */
  void reassign(List<PartitionId> known) {
    Optional<SimNode> controller = world.cluster().controller();
    if (known.isEmpty() || controller.isEmpty()) {
      return;
    }
    PartitionId partition = rng.pick(known);
    Optional<List<NodeId>> wanted = rng.below(5) == 0 ? Optional.empty() : Optional.of(someNodes());
    world.log(
        controller.get().id(),
        "receives a request to reassign %s to %s"
            .formatted(
                nameOf(partition), wanted.map(List::toString).orElse("its original replicas")));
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
    int count = Math.max(damagedDisks.minReplicas(), 1 + rng.below(world.nodes().size()));
    while (some.size() < count && !left.isEmpty()) {
      some.add(left.remove(rng.below(left.size())));
    }
    return some;
  }

  /**
   * Drains or decommissions a node, or returns all nodes to normal service and prefers its rack.
   */
  void changeBrokerStates() {
    NodeId picked = placementRng.pick(world.nodes());
    String node = Integer.toString(picked.value());
    world.counts().brokerStateChanges++;
    // At most one node at a time, because the others must have room for its replicas.
    switch (placementRng.below(3)) {
      case 0 -> {
        setBrokerStates("", "");
        preferRackOf(picked);
      }
      case 1 -> setBrokerStates(node, "");
      // Decommissioning one of three or four nodes would leave two voters, and then neither may
      // lose its disk.
      default ->
          setBrokerStates(
              "", damagedDisks.minReplicas() > 1 && world.nodes().size() < 5 ? "" : node);
    }
  }

  /**
   * Lists the node's rack, if it has one, in {@code leader.racks}, before that of the first node.
   */
  private void preferRackOf(NodeId node) {
    String racks =
        Stream.of(node, world.nodes().getFirst())
            .flatMap(each ->
                world.cluster().controller().flatMap(sim -> sim.node().image().rack(each)).stream())
            .distinct()
            .collect(Collectors.joining(","));
    if (!racks.isEmpty()) {
      configureBrokers(
          "keep leaders in racks " + racks,
          List.of(
              new Command.ConfigChange(BalanceKeys.LEADER_RACKS.key(), Command.Change.SET, racks)),
          () -> {});
    }
  }

  /** Sets the drained and decommissioned brokers at the current controller, if there is one. */
  void setBrokerStates(String drained, String decommissioned) {
    setBrokerStates(drained, decommissioned, () -> {});
  }

  /**
   * Like {@link #setBrokerStates(String, String)}. {@code done} runs when the change and all
   * earlier requests are committed.
   */
  void setBrokerStates(String drained, String decommissioned, Runnable done) {
    var set = Command.Change.SET;
    configureBrokers(
        "drain (%s) and decommission (%s)".formatted(drained, decommissioned),
        List.of(
            new Command.ConfigChange(BalanceKeys.DRAINED.key(), set, drained),
            new Command.ConfigChange(BalanceKeys.DECOMMISSIONED.key(), set, decommissioned)),
        done);
  }

  private void configureBrokers(String purpose, List<Command.ConfigChange> changes, Runnable done) {
    world
        .cluster()
        .controller()
        .ifPresent(sim -> {
          world.log(sim.id(), "receives a request to " + purpose);
          var target = new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS);
          var alteration = new Command.Alteration(target, false, changes);
          sim.node()
              .command(
                  new Command.AlterConfigs(List.of(alteration), false),
                  Runnable::run,
                  response -> response.ifPresent(_ -> done.run()));
        });
  }

  String nameOf(PartitionId partition) {
    if (partition.equals(PartitionId.METADATA)) {
      return "the metadata";
    }
    // Names are reused, so a prefix of the topic ID is included.
    return "%s-%d(%s)"
        .formatted(
            names.getOrDefault(partition.topic(), "?"),
            partition.index(),
            partition.topic().value().toString().substring(0, 4));
  }
}
