package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.metadata.VotingSet;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.util.List;
import java.util.Optional;

/**
 * Stalls disks. In half of the runs, one disk stalls among the other faults. In a third of the
 * runs, one disk of the healthy cluster stalls, and every partition with a quorum on the other
 * nodes must accept each write within five seconds.
 */
final class DiskStalls {
  private static final long WRITABLE_MS = 5_000;
  private static final long RETURN_TIMEOUT_MS = 20_000;

  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private Optional<SimNode> stalled = Optional.empty();
  private boolean ended;

  DiskStalls(NodeWorld world, SimScheduler scheduler, SimRng rng) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
  }

  void begin() {
    if (rng.below(2) == 0) {
      scheduler.afterMs(rng.between(1, 3_000), this::stallBriefly);
    }
  }

  private void stallBriefly() {
    NodeId node = rng.pick(world.nodes());
    if (!ended && world.isUp(node)) {
      stall(node);
      scheduler.afterMs(rng.between(100, 4_000), this::resume);
    }
  }

  void end() {
    ended = true;
    resume();
  }

  void awaitReturn() {
    world.await(
        "the node with the stalled disk has returned",
        RETURN_TIMEOUT_MS,
        () ->
            world.nodes().stream()
                .filter(world::isUp)
                .map(world::sim)
                .noneMatch(SimNode::isWithdrawn));
  }

  /** Stalls a disk of the healthy cluster in some runs, and returns whether it did. */
  boolean check() {
    if (!Switches.ALWAYS_STALL && rng.below(3) > 0) {
      return false;
    }
    world.await("all replicas are complete", RETURN_TIMEOUT_MS, world::areAllComplete);
    NodeId node =
        world.controllerNode().filter(_ -> rng.chance(400)).orElse(rng.pick(world.nodes()));
    stall(node);
    for (long untilMs = world.nowMs() + rng.between(3_000, 8_000); world.nowMs() < untilMs; ) {
      requireProgress(node);
      scheduler.runForMs(rng.between(1, 700));
    }
    resume();
    awaitReturn();
    world.await(
        "the node is live again",
        RETURN_TIMEOUT_MS,
        () -> world.committedImage().filter(image -> image.isLive(node)).isPresent());
    return true;
  }

  private void requireProgress(NodeId node) {
    List<Producer> producers = ConvergenceCheck.activeProducers(world);
    producers.stream().filter(each -> hasQuorumWithout(node, each)).forEach(Producer::createBatch);
    world.await(
        () ->
            "writes commit while the disk of %s is stalled: %s"
                .formatted(
                    node,
                    waiting(producers, node).stream()
                        .map(each -> each + ", " + world.newestImage().partition(each.partition()))
                        .toList()),
        WRITABLE_MS,
        () -> waiting(producers, node).isEmpty());
  }

  private List<Producer> waiting(List<Producer> producers, NodeId node) {
    return producers.stream()
        .filter(each -> !each.isDone() && hasQuorumWithout(node, each))
        .toList();
  }

  private boolean hasQuorumWithout(NodeId node, Producer producer) {
    return world
        .newestImage()
        .partition(producer.partition())
        .filter(partition -> partition.votingSets().stream().allMatch(set -> hasQuorum(set, node)))
        .isPresent();
  }

  private static boolean hasQuorum(VotingSet set, NodeId without) {
    long others = set.replicas().stream().filter(each -> !each.equals(without)).count();
    return others >= Math.max(set.commitQuorum(), set.replicas().size() / 2 + 1);
  }

  private void stall(NodeId node) {
    SimNode.DiskStall kind = rng.pick(List.of(SimNode.DiskStall.values()));
    world.log(node, "its disk stalls: " + kind);
    stalled = Optional.of(world.sim(node));
    world.sim(node).stallDisk(kind);
  }

  private void resume() {
    stalled.ifPresent(sim -> {
      world.log(sim.id(), "its disk resumes");
      sim.resumeDisk();
    });
    stalled = Optional.empty();
  }
}
