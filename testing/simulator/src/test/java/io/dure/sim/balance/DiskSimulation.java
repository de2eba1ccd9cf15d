package io.dure.sim.balance;

import io.dure.base.DiskFile;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.BalanceKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.PartitionImage;
import io.dure.model.BalanceOutlook;
import io.dure.sim.EventCounts;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Brokers with finite, unequal disks are lost, added and decommissioned while all partitions are
 * written.
 *
 * <p>Invariant: no automatic action makes a writable partition unwritable. Producers and other
 * programs never fill a disk here, so only a copy could take it to its reserve.
 */
public final class DiskSimulation {
  private static final int MIB = 1 << 20;
  private static final int STEP_MS = 100;

  /** Indexes and preallocated space, which the size of a partition omits, and late reports. */
  private static final double SLACK = 0.025;

  private enum Event {
    LOSSES,
    DECOMMISSIONS,
    JOINS,
    CONTROLLER_CHANGES,
    NEW_TOPICS,
    FILLED_DISKS,
    FILLED_TARGETS,
    COPIES,
    CANCELED_COPIES,
    WAITS_FOR_SPACE
  }

  private record Copy(PartitionId partition, NodeId to) {}

  private final FastCluster cluster;
  private final SimRng rng;
  private final Trace trace;
  private final EventCounts<Event> counts = new EventCounts<>(Event.class);
  private final List<NodeId> brokers = new ArrayList<>();
  private final Map<PartitionId, Long> sizes = new HashMap<>();
  private final Set<NodeId> filled = new HashSet<>();
  private final boolean hasRacks;
  private List<Copy> copies = List.of();
  private Optional<NodeId> gone = Optional.empty();
  private boolean fillsNextTarget;
  private int topics;

  private DiskSimulation(long seed, Trace.Sink sink) {
    cluster = new FastCluster(seed);
    rng = cluster.nodes.rng().split();
    trace = new Trace(cluster.nodes.scheduler(), sink);
    hasRacks = rng.below(2) == 0;
  }

  public static Simulation.Stats run(long seed, Trace.Sink sink) {
    return new DiskSimulation(seed, sink).run();
  }

  private Simulation.Stats run() {
    for (int i = 4 + rng.below(2); i > 0; i--) {
      join(20 + 4 * rng.below(3));
    }
    cluster.client.awaitServing();
    cluster.set(BalanceKeys.BALANCE_GRACE_MS, 3_000);
    cluster.set(BalanceKeys.COPY_RATE, MIB << rng.below(3));
    cluster.set(BalanceKeys.BALANCE, false);
    for (int i = 0; i < 3; i++) {
      createTopic(3 + rng.below(4));
    }
    fill(0.55 + rng.below(25) / 100.0);
    cluster.set(BalanceKeys.BALANCE, true);
    for (int i = 0; i < 4; i++) {
      disturb();
      runForMs(rng.between(500, 6_000));
    }
    settle();
    checkExplained();

    fillsNextTarget = false;
    brokers.forEach(it -> disk(it).capacity(200L * MIB));
    settle();
    Violation.require(
        !hasUnrepaired(), "a repair continues when it fits", () -> cluster.balance().toString());
    return cluster.stats(counts);
  }

  private SimDisk disk(NodeId node) {
    return cluster.nodes.disk(node);
  }

  private double fullness(NodeId node, long moreBytes) {
    return (double) (disk(node).usedBytes() + moreBytes) / disk(node).totalBytes();
  }

  private void join(int mib) {
    NodeId node = NodeId.of(brokers.size() + 1);
    brokers.add(node);
    cluster.add(
        node, (long) mib * MIB, Optional.of("rack" + node.value() % 3).filter(_ -> hasRacks));
  }

  private void createTopic(int partitions) {
    var id = new TopicId(new UUID(1, ++topics));
    cluster.execute(
        new Command.CreateTopics(
            List.of(new Command.NewTopic(id, "t" + topics, partitions, 3, List.of(), Map.of())),
            false));
  }

  /** Grows the partitions unevenly, each until one of its disks has this fullness. */
  private void fill(double limit) {
    cluster.nodes.runForMs(1_000);
    Map<PartitionId, Integer> steps = new HashMap<>();
    boolean grew = true;
    while (grew) {
      grew = false;
      for (PartitionImage partition : cluster.partitions()) {
        int bytes = steps.computeIfAbsent(partition.id(), _ -> 30_000 << rng.below(4));
        if (partition.replicas().stream().allMatch(it -> fullness(it, bytes) < limit)) {
          cluster.client.awaitResponse(cluster.write(partition, bytes).orElseThrow());
          sizes.merge(partition.id(), (long) bytes, Long::sum);
          grew = true;
        }
      }
    }
    cluster.nodes.runForMs(1_000);
  }

  private void disturb() {
    NodeId node = rng.pick(brokers.stream().filter(it -> !gone.equals(Optional.of(it))).toList());
    Event event =
        rng.pick(
            gone.isEmpty() && rng.below(2) == 0
                ? List.of(Event.LOSSES, Event.DECOMMISSIONS)
                : List.of(
                    Event.JOINS, Event.CONTROLLER_CHANGES, Event.NEW_TOPICS, Event.FILLED_DISKS));
    counts.count(event);
    trace.log("world", () -> event + " " + node);
    fillsNextTarget |= rng.below(5) == 0;
    switch (event) {
      case LOSSES -> {
        gone = Optional.of(node);
        cluster.nodes.kill(node);
      }
      case DECOMMISSIONS -> {
        gone = Optional.of(node);
        cluster.set(BalanceKeys.DECOMMISSIONED, node.value());
      }
      case JOINS -> {
        join(12 + rng.below(8));
        cluster.client.awaitServing();
      }
      case CONTROLLER_CHANGES -> cluster.restartController();
      case NEW_TOPICS -> createTopic(1 + rng.below(3));
      default -> fillByOtherProgram(node);
    }
  }

  private void fillByOtherProgram(NodeId node) {
    try (DiskFile file = disk(node).open("ballast")) {
      file.resize(
          file.size() + Math.max(0, disk(node).usableBytes() - disk(node).totalBytes() / 10));
    }
    filled.add(node);
    trace.log("world", () -> "another program fills the disk of " + node);
  }

  private void runForMs(long ms) {
    for (long untilMs = cluster.nowMs() + ms; cluster.nowMs() < untilMs; ) {
      cluster.write(rng.pick(cluster.partitions()), 10);
      cluster.nodes.runForMs(STEP_MS);
      for (var sim : cluster.nodes.alive()) {
        Violation.require(
            !sim.node().diskIsLow(),
            "no automatic action makes a writable partition unwritable",
            () -> sim.id() + " rejects records at " + fullness(sim.id(), 0));
      }
      checkCopies();
    }
  }

  private void checkCopies() {
    List<PartitionImage> partitions = cluster.partitions();
    List<Copy> now =
        partitions.stream()
            .flatMap(it -> it.learners().stream().map(node -> new Copy(it.id(), node)))
            .toList();
    now.stream().filter(it -> !copies.contains(it)).forEach(this::onStarted);
    for (Copy copy : copies) {
      if (partitions.stream()
          .noneMatch(it -> it.id().equals(copy.partition) && it.hasMember(copy.to))) {
        counts.count(Event.CANCELED_COPIES);
        trace.log("world", () -> "canceled " + copy);
      }
      Violation.require(
          filled.contains(copy.to) || fullness(copy.to, 0) < 0.85 + SLACK,
          "copies start only if they fit together",
          () -> copy + " at " + fullness(copy.to, 0));
    }
    copies = now;
  }

  private void onStarted(Copy copy) {
    counts.count(Event.COPIES);
    trace.log(
        "world",
        () ->
            copy + " of " + sizes.get(copy.partition) + " bytes starts at " + fullness(copy.to, 0));
    if (fillsNextTarget && !cluster.nodes.sim(copy.to).isDead()) {
      fillsNextTarget = false;
      counts.count(Event.FILLED_TARGETS);
      fillByOtherProgram(copy.to);
    }
  }

  /** Waits until nothing has moved for longer than the checks that start a move take. */
  private void settle() {
    long untilMs = cluster.nowMs() + 180_000;
    int quietSeconds = 0;
    while (quietSeconds < 6) {
      runForMs(1_000);
      CommandResult.Balance balance = cluster.balance();
      quietSeconds =
          balance.moves().isEmpty() && balance.ongoing().isEmpty() && !balance.loads().isEmpty()
              ? quietSeconds + 1
              : 0;
      Violation.require(cluster.nowMs() < untilMs, "the balancer comes to rest", balance::toString);
    }
  }

  private boolean hasUnrepaired() {
    return cluster.partitions().stream()
        .anyMatch(it -> it.replicas().size() < 3 || gone.filter(it::hasMember).isPresent());
  }

  private void checkExplained() {
    BalanceOutlook outlook = cluster.balance().outlook();
    boolean waits = outlook.problem(BalanceOutlook.Kind.REPLICAS_WAIT_FOR_SPACE).isPresent();
    if (waits) {
      counts.count(Event.WAITS_FOR_SPACE);
    }
    Violation.require(
        waits == hasUnrepaired(), "exactly the repairs that wait are reported", outlook::toString);
    Violation.require(
        cluster.partitions().stream().allMatch(it -> it.replicas().size() == 3),
        "a lack of space drops no replica",
        outlook::toString);
    List<Integer> stuck =
        outlook
            .problem(BalanceOutlook.Kind.DISK_CANNOT_SHED)
            .map(BalanceOutlook.Problem::brokers)
            .orElse(List.of());
    for (var sim : cluster.nodes.alive()) {
      Violation.require(
          fullness(sim.id(), 0) < 0.89 || stuck.contains(sim.id().value()),
          "an overfull broker sheds replicas, or is reported",
          () -> sim.id() + " in " + outlook);
    }
  }
}
