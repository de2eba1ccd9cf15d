package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.NodeCluster;
import io.dure.broker.request.InternalTopics;
import io.dure.controller.api.Command;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.partition.api.Partitions;
import io.dure.sim.EventCounts;
import io.dure.sim.SimDisk;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.Simulation.Stats;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import io.dure.sim.broker.CompleteBrokers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * One run of complete brokers with production timeouts. A healthy cluster has one fault at a time.
 * {@link Liveness} must hold during it, and afterward all replicas must catch up.
 */
final class LivenessWorld implements FaultyCluster.Listener {
  private static final int FAULTS = 3;
  private static final int PARTITIONS = 3;
  private static final long SETTLE_MS = 60_000;

  /** Longer than the limit, so that the end of a fault cannot satisfy the invariant. */
  private static final long LASTING_MS = Liveness.LIMIT_MS + 2_000;

  /** The time within which a former leader must have learned of an appointment. */
  private static final long RESIGNATION_MS = 1_000;

  private enum Fault {
    DEAD_CONNECTION,
    ALL_CONNECTIONS_DEAD,
    SWAPPED_MACHINES,
    // The remaining faults last, and leave a majority only with three replicas.
    VANISHED_MACHINE,
    BROKEN_LINK,
    STALLED_DISK,
    SLOW_DISK,
    FULL_DISK
  }

  private final NodeWorld world;
  private final SimRng rng;
  private final CompleteBrokers brokers;
  private final Liveness liveness;
  private final int replicas;
  private final EventCounts<Fault> counts = new EventCounts<>(Fault.class);

  LivenessWorld(long seed, Trace.Sink sink) {
    world =
        new NodeWorld(
            new SimScheduler(), seed, sink, Map.of(), OptionalInt.empty(), _ -> NodeFaults.NONE);
    rng = new SimRng(seed ^ 0x11FE5L);
    brokers = new CompleteBrokers(world.scheduler(), rng.split());
    brokers.avoidStaleMetadata();
    liveness = new Liveness(world, brokers);
    replicas = rng.below(5) == 0 ? 2 : 3;
  }

  Stats run() {
    world.skipReplicaChecks();
    world.addresses().settle();
    world.processes().start(this);
    awaitInSync();
    createTopic(InternalTopics.TRANSACTIONS);
    liveness.start(createTopic("orders"), List.of("a", "b", "c"));
    liveness.require(0);
    List<Fault> all = List.of(Fault.values());
    for (int i = 0; i < FAULTS; i++) {
      awaitInSync();
      Fault fault = rng.pick(replicas > 2 ? all : all.subList(0, Fault.VANISHED_MACHINE.ordinal()));
      counts.count(fault);
      inject(fault);
    }
    awaitInSync();
    return new Stats(
        world.scheduler().steps(),
        liveness.writes(),
        0,
        world.links().streams().messages(),
        world.nowMs(),
        counts.byName());
  }

  private void inject(Fault fault) {
    NodeId node = rng.pick(world.nodes());
    NodeId other = rng.pick(world.nodes().stream().filter(it -> !it.equals(node)).toList());
    world.log("%s at %s, with %s".formatted(fault, node, other));
    switch (fault) {
      case DEAD_CONNECTION -> world.links().killStream(node, other);
      case ALL_CONNECTIONS_DEAD -> world.links().streams().killAll();
      case SWAPPED_MACHINES -> swapMachines();
      case VANISHED_MACHINE -> replaceMachine(node);
      case BROKEN_LINK -> {
        world.links().block(node, other);
        if (rng.below(2) == 0) {
          world.links().block(other, node);
        }
        liveness.require(LASTING_MS);
        requireNoFormerLeader();
        world.links().streams().unblockAll();
      }
      case STALLED_DISK -> {
        world.cluster().sim(node).stallDisk(rng.pick(List.of(SimNode.DiskStall.values())));
        liveness.require(LASTING_MS);
        world.cluster().sim(node).resumeDisk();
      }
      case SLOW_DISK -> {
        world.cluster().sim(node).limitDisk(rng.between(50_000, 500_000));
        liveness.require(LASTING_MS);
        world.cluster().sim(node).unlimitDisk();
      }
      case FULL_DISK -> {
        SimDisk disk = world.disk(node);
        disk.capacity(disk.usedBytes() + FullDiskInjector.RESERVE_BYTES * 85 / 100);
        liveness.require(LASTING_MS);
        disk.capacity(Long.MAX_VALUE);
      }
    }
    world.log("a majority is healthy and connected");
    liveness.require(0);
  }

  /**
   * The writers know the newest leaders, whereas a real client stays with a former one until it is
   * redirected. A node that reaches another replica must therefore learn of its successor.
   */
  private void requireNoFormerLeader() {
    Set<String> former = new TreeSet<>();
    for (TopicImage topic : world.cluster().newestImage().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        for (NodeId node : partition.replicas()) {
          if (partition.leader().filter(it -> !it.equals(node)).isPresent()) {
            checkLater(node, partition, () -> former.add(node + " leads " + topic.name()));
          }
        }
      }
    }
    world.scheduler().runForMs(2 * RESIGNATION_MS);
    if (!former.isEmpty()) {
      throw new Violation("a former leader resigns: " + former);
    }
  }

  /**
   * Runs the action if the node still leads the partition, although no later election has ended.
   */
  private void checkLater(NodeId node, PartitionImage partition, Runnable action) {
    Partitions partitions = world.cluster().sim(node).node().partitions();
    PartitionId id = partition.id();
    Runnable check =
        () -> {
          int epoch = world.cluster().newestImage().partition(id).orElseThrow().epoch();
          if (epoch == partition.epoch() && partitions.leaderLog(id).isPresent()) {
            action.run();
          }
        };
    world.scheduler().afterMs(RESIGNATION_MS, () -> partitions.loopOf(id).execute(check));
  }

  /** All nodes restart on each other's machines, and the names are corrected only later. */
  private void swapMachines() {
    List<Integer> machines =
        new ArrayList<>(world.nodes().stream().map(world.addresses()::machineOf).toList());
    Collections.rotate(machines, 1);
    for (NodeId node : world.nodes()) {
      world.processes().bringDown(node, false);
      world.addresses().move(node, machines.removeFirst());
    }
    world.nodes().forEach(world.processes()::bringUp);
    world.scheduler().runForMs(rng.between(1_000, 5_000));
    world.addresses().updateNames();
  }

  /** A machine disappears without closing its connections, and its node starts on another. */
  private void replaceMachine(NodeId node) {
    int spare = world.addresses().freeMachines().getFirst();
    world.processes().vanish(node);
    if (rng.below(2) == 0) {
      liveness.require(0);
    }
    world.addresses().move(node, spare);
    world.addresses().updateNames();
    world.processes().bringUp(node);
  }

  private void awaitInSync() {
    world.await("all nodes are serving", SETTLE_MS, world.cluster()::allServe);
    world.await(
        () -> "all replicas are in sync: " + world.cluster().newestImage().topics(),
        SETTLE_MS,
        () ->
            world.cluster().areAllComplete()
                && world.cluster().committedImage().filter(this::isInSync).isPresent());
  }

  private boolean isInSync(ClusterImage image) {
    return image.voters().size() >= 3
        && world.nodes().stream().allMatch(image::isLive)
        && image.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .allMatch(it ->
                it.leader().isPresent()
                    && !it.isChanging()
                    && it.inSync().containsAll(it.replicas()));
  }

  private TopicImage createTopic(String name) {
    var id = new TopicId(new UUID(rng.nextLong(), rng.nextLong()));
    Map<String, Optional<String>> settings =
        replicas == 2 ? Map.of("min.insync.replicas", Optional.of("1")) : Map.of();
    var topic = new Command.NewTopic(id, name, PARTITIONS, replicas, List.of(), settings);
    var command = new Command.CreateTopics(List.of(topic), false);
    world.await(
        name + " is created",
        SETTLE_MS,
        () -> {
          world
              .cluster()
              .controller()
              .ifPresent(it -> it.node().command(command, Runnable::run, _ -> {}));
          return world.cluster().newestImage().topic(name).isPresent();
        });
    return world.cluster().newestImage().topic(name).orElseThrow();
  }

  @Override
  public void onStart(SimNode sim, NodeCluster cluster) {
    brokers.onStart(sim, cluster);
  }

  @Override
  public void afterTurn(SimNode sim) {}
}
