package io.dure.sim.node;

import io.dure.balance.BrokerDuty;
import io.dure.balance.ImbalanceTolerance;
import io.dure.balance.Layout;
import io.dure.balance.Move;
import io.dure.balance.PartitionWeights;
import io.dure.balance.Planner;
import io.dure.base.DiskException;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.format.ImageSnapshot;
import io.dure.model.BalanceOutlook;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.Violation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The checks that run after all faults have ended: all nodes serve, all pending batches of the
 * producers are acknowledged, and all replicas become byte-for-byte equal and contain exactly the
 * committed records.
 */
final class ConvergenceCheck {
  private static final PartitionWeights NO_WEIGHTS =
      new PartitionWeights() {
        @Override
        public long bytes(PartitionId partition) {
          return 0;
        }

        @Override
        public BalanceOutlook.Rates rates(PartitionId partition, int replicas) {
          return BalanceOutlook.Rates.NONE;
        }

        @Override
        public boolean keepsLeader(PartitionId partition) {
          return false;
        }
      };

  private static final String MISSING = "wrong number of replicas for ";
  private static final String CHANGING = "reassignment is still in progress: ";
  private static final long TIMEOUT_MS = 20_000;
  private static final long DISCOVERY_TIMEOUT_MS = 2_000;

  /**
   * Shorter than the retention time, after which corrupt records would be deleted instead of
   * repaired.
   */
  private static final long REPAIR_TIMEOUT_MS = 8_000;

  /**
   * The measured rates continue to decay for minutes after the last write, each at a different
   * speed.
   */
  private static final long LOAD_BALANCE_TIMEOUT_MS = 180_000;

  private final NodeWorld world;
  private final CommittedLogs committed;
  private boolean opened;

  ConvergenceCheck(NodeWorld world, CommittedLogs committed) {
    this.world = world;
    this.committed = committed;
  }

  void check() {
    world.await("all nodes are serving", TIMEOUT_MS, world.cluster()::allServe);
    world.await(
        "clients receive the current addresses of all nodes",
        DISCOVERY_TIMEOUT_MS,
        world::areAllAdvertised);
    world.await("no node is drained", TIMEOUT_MS, this::allOpen);
    List<Producer> activeProducers = activeProducers(world);
    activeProducers.forEach(Producer::createBatch);
    world.await(
        () ->
            "all batches are acknowledged: "
                + activeProducers.stream().filter(each -> !each.isDone()).toList(),
        TIMEOUT_MS,
        () -> activeProducers.stream().allMatch(Producer::isDone));
    long takenMs = world.nowMs();
    world.await(
        "consumers receive the end offsets of all partitions",
        TIMEOUT_MS,
        () ->
            activeProducers.stream()
                .allMatch(each -> world.wasEndOffsetReported(each.partition(), takenMs)));
    world.await(
        () -> "all replicas are equal: " + differences(),
        TIMEOUT_MS,
        () -> differences().isEmpty());
    for (int i = 0; i < Switches.BIT_ROT_ROUNDS; i++) {
      world.damagedDisks().corruptHealthyDisk();
      world.await(
          () -> "disk corruption is repaired: " + damaged(),
          REPAIR_TIMEOUT_MS,
          () -> damaged().isEmpty());
    }
    world.await(
        () -> "the cluster is balanced by load: " + world.loadBalancing().lastResponse(),
        LOAD_BALANCE_TIMEOUT_MS,
        world::isLoadBalanced);
    world.await(
        () -> "the cluster is balanced: " + plannedMoves(),
        TIMEOUT_MS,
        () -> plannedMoves().isEmpty());
    world.await(
        () -> "all replicas are equal: " + differences(),
        TIMEOUT_MS,
        () -> differences().isEmpty());
    List<NodeFact.Acknowledged> never =
        world.observer().acknowledgedButNeverCommitted().stream()
            .filter(each -> world.cluster().image().partition(each.partition()).isPresent())
            .toList();
    List<NodeFact.Read> ahead =
        world.observer().unverifiedReads().stream()
            .filter(each -> world.cluster().image().partition(each.partition()).isPresent())
            .toList();
    if (!ahead.isEmpty()) {
      throw new Violation("served to a consumer, but never committed: " + ahead);
    }
    if (!never.isEmpty()) {
      throw new Violation("acknowledged, but never committed: " + never);
    }
    byte[] image = ImageSnapshot.write(world.cluster().image());
    for (NodeId node : world.nodes()) {
      if (!Arrays.equals(image, ImageSnapshot.write(world.cluster().sim(node).node().image()))) {
        throw new Violation("the metadata image of " + node + " differs");
      }
    }
  }

  /**
   * Returns true if no broker is drained. Goes through the controller, because a node's image may
   * predate a committed drain.
   */
  private boolean allOpen() {
    if (!opened) {
      world.topics().setBrokerStates("", "", () -> opened = true);
    }
    return opened
        && world.nodes().stream()
            .map(node -> world.cluster().sim(node).node().image())
            .noneMatch(image -> world.nodes().stream().anyMatch(image::isDrained));
  }

  /** Returns the moves that the planner still proposes. */
  private List<Move> plannedMoves() {
    Map<NodeId, BrokerDuty> open = new TreeMap<>();
    world.nodes().forEach(node -> open.put(node, BrokerDuty.OPEN));
    return Planner.plan(
        Layout.of(world.cluster().image(), open, NO_WEIGHTS, 3, false),
        ImbalanceTolerance.DEFAULT,
        Integer.MAX_VALUE);
  }

  /** Returns the producers of existing topics whose deletion has not been requested. */
  static List<Producer> activeProducers(NodeWorld world) {
    return world.clients().producers().stream()
        .filter(each -> !each.isStopped())
        .filter(each -> world.cluster().image().partition(each.partition()).isPresent())
        .toList();
  }

  /** Returns the differences between replicas, or between them and the committed records. */
  private List<String> differences() {
    List<String> found = new ArrayList<>();
    Map<PartitionId, List<NodeProbe.Replica>> replicas =
        new TreeMap<>(Comparator.comparing(PartitionId::toString));
    for (NodeId node : world.nodes()) {
      if (!world.cluster().isUp(node)) {
        return List.of(node + " is down");
      }
      if (!NodeProbe.isComplete(world.cluster().sim(node).node())) {
        found.add(node + " still has an incomplete replica");
      }
      NodeProbe.each(
          world.cluster().sim(node).node(),
          each -> replicas.computeIfAbsent(each.partition(), _ -> new ArrayList<>()).add(each));
    }
    replicas.forEach((partition, all) -> {
      try {
        compare(partition, all, found);
      } catch (DiskException e) {
        found.add("a replica of %s cannot be read: %s".formatted(partition, e.getMessage()));
      }
    });
    for (TopicImage topic : world.cluster().image().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (!replicas.containsKey(partition.id())
            || replicas.get(partition.id()).size() != partition.replicas().size()) {
          found.add(MISSING + partition.id() + ": " + described(partition.id()));
        }
        if (partition.isChanging()
            || partition.soleVoter().isPresent()
            || !partition.earlier().isEmpty()) {
          found.add(CHANGING + partition);
        }
      }
    }
    return found;
  }

  /**
   * Returns the differences, ignoring reassignments, because the balancer may move replicas in the
   * meantime.
   */
  private List<String> damaged() {
    return differences().stream()
        .filter(each -> !each.startsWith(MISSING) && !each.startsWith(CHANGING))
        .toList();
  }

  private Map<NodeId, String> described(PartitionId partition) {
    Map<NodeId, String> all = new TreeMap<>();
    world
        .nodes()
        .forEach(
            node -> all.put(node, NodeProbe.describe(world.cluster().sim(node).node(), partition)));
    return all;
  }

  /**
   * Checks that all remaining records were committed, and that the last record of each key remains.
   */
  private static void compareCompacted(
      PartitionId partition, NodeProbe.Replica replica, CommittedLogs.Log committedLog) {
    long start = replica.log().history().start();
    Set<Long> found = new HashSet<>();
    List<Batch> held = Batch.of(replica.log(), start, committedLog.end());
    for (Batch batch : held) {
      committedLog
          .findMismatch(batch)
          .ifPresent(how -> {
            throw new Violation(
                "a replica of " + partition + " differs from the committed log: " + how);
          });
      found.addAll(batch.keys().keySet());
    }
    for (long last : committedLog.lastOfEachKey(held)) {
      if (last >= replica.log().startOffset() && !found.contains(last)) {
        throw new Violation(
            "a replica of "
                + partition
                + " is missing the last record of a key, at offset "
                + last);
      }
    }
  }

  private void compare(PartitionId partition, List<NodeProbe.Replica> all, List<String> found) {
    CommittedLogs.Log committedLog = committed.of(partition);
    if (all.stream().filter(NodeProbe.Replica::open).count() != 1) {
      found.add(partition + " has no leader, or several");
    }
    for (NodeProbe.Replica replica : all) {
      if (replica.log().endOffset() != committedLog.end()
          || replica.highWatermark() != committedLog.end()) {
        found.add(
            "%s ends at %d, %d are committed"
                .formatted(partition, replica.log().endOffset(), committedLog.end()));
      }
    }
    boolean ownStarts = partition.equals(PartitionId.METADATA);
    if (!ownStarts && all.stream().map(each -> each.log().startOffset()).distinct().count() > 1) {
      found.add(
          "%s starts at %s"
              .formatted(partition, all.stream().map(each -> each.log().startOffset()).toList()));
    }
    if (found.isEmpty()) {
      // Batches that a damaged leader committed could not be read at the time. All replicas must
      // agree on them.
      Map<Long, Batch> unseen = new HashMap<>();
      for (NodeProbe.Replica replica : all) {
        long start = replica.log().history().start();
        if (committedLog.isCompacted()) {
          compareCompacted(partition, replica, committedLog);
          continue;
        }
        List<Batch> expected =
            committedLog.all().stream().filter(each -> each.base() >= start).toList();
        List<Batch> held = new ArrayList<>(Batch.of(replica.log(), start, committedLog.end()));
        held.removeIf(batch ->
            committedLog.mayBeUnseen(batch.base())
                && committedLog.at(batch.base()).isEmpty()
                && unseen.computeIfAbsent(batch.base(), _ -> batch).equals(batch));
        if (!held.equals(expected)) {
          throw new Violation("a replica of " + partition + " differs from the committed log");
        }
      }
    }
  }
}
