package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.metadata.VotingSet;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.Violation;
import java.util.List;
import java.util.Optional;

/**
 * Stalls disks and limits their bandwidth. Among the other faults, one disk stalls in half of the
 * runs, and one is slow in a third.
 *
 * <p>In a third of the runs, one disk of the healthy cluster then stalls or is very slow. Every
 * partition with a quorum on the other nodes must accept each write in time, and the node must not
 * withdraw while its disk completes flushes.
 */
final class DiskStalls {
  private static final long WRITABLE_MS = 5_000;
  private static final long WRITABLE_WHILE_SLOW_MS = 10_000;

  /** A disk that ends a flush at least this often is not stalled. */
  private static final long PROGRESS_MS = 1_800;

  private static final long RETURN_TIMEOUT_MS = 20_000;

  /**
   * The longest flush of the other disks. The short timeouts do not adapt, so with slower flushes
   * the votes of a bare majority would rarely arrive in time.
   */
  private static final long HEALTHY_FLUSH_MS = 30;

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
    ended = false;
    if (rng.below(2) == 0) {
      scheduler.afterMs(rng.between(1, 3_000), this::stallBriefly);
    }
    if (rng.below(3) == 0) {
      scheduler.afterMs(rng.between(1, 3_000), this::slowDown);
    }
  }

  private void slowDown() {
    NodeId node = rng.pick(world.nodes());
    if (!ended && world.cluster().isUp(node)) {
      limit(node, rng.between(50_000, 500_000));
    }
  }

  private void limit(NodeId node, long bytesPerSecond) {
    world.log(node, "its disk writes " + bytesPerSecond + " bytes per second");
    world.counts().slowDisks++;
    world.cluster().sim(node).limitDisk(bytesPerSecond);
  }

  private void stallBriefly() {
    NodeId node = rng.pick(world.nodes());
    if (!ended && world.cluster().isUp(node)) {
      stall(node);
      scheduler.afterMs(rng.between(100, 4_000), this::resume);
    }
  }

  void end() {
    ended = true;
    world.nodes().stream()
        .filter(world.cluster()::isUp)
        .map(world.cluster()::sim)
        .forEach(SimNode::unlimitDisk);
    resume();
  }

  void awaitReturn() {
    world.await(
        "the node with the stalled disk has returned",
        RETURN_TIMEOUT_MS,
        () ->
            world.nodes().stream()
                .filter(world.cluster()::isUp)
                .map(world.cluster()::sim)
                .noneMatch(SimNode::isWithdrawn));
  }

  /** Stalls or slows a disk of the healthy cluster in some runs, and returns whether it did. */
  boolean check() {
    if (!Switches.ALWAYS_STALL && rng.below(3) > 0) {
      return false;
    }
    world.await("all replicas are complete", RETURN_TIMEOUT_MS, world.cluster()::areAllComplete);
    long maxFlushUs = 1_000L * Math.min(world.faults().maxFlushMs(), HEALTHY_FLUSH_MS);
    world.nodes().forEach(each -> world.cluster().sim(each).maxFlushUs(maxFlushUs));
    NodeId node =
        world
            .cluster()
            .controllerNode()
            .filter(_ -> rng.chance(400))
            .orElse(rng.pick(world.nodes()));
    if (rng.below(3) == 0) {
      checkSlowDisk(node);
    } else {
      stall(node);
      keepWriting(node, WRITABLE_MS);
      resume();
    }
    awaitReturn();
    world.await(
        "the node is live again",
        RETURN_TIMEOUT_MS,
        () -> world.cluster().committedImage().filter(image -> image.isLive(node)).isPresent());
    return true;
  }

  private void checkSlowDisk(NodeId node) {
    SimNode sim = world.cluster().sim(node);
    long withdrawals = sim.node().withdrawal().count();
    limit(node, rng.between(3_000, 20_000));
    keepWriting(node, WRITABLE_WHILE_SLOW_MS);
    if (sim.node().withdrawal().count() > withdrawals && sim.longestFlushGapMs() < PROGRESS_MS) {
      throw new Violation(
          "%s has withdrawn although its disk ended a flush at least every %d ms"
              .formatted(node, sim.longestFlushGapMs()));
    }
    world.log(node, "its disk is fast again");
    sim.unlimitDisk();
  }

  private void keepWriting(NodeId node, long withinMs) {
    for (long untilMs = world.nowMs() + rng.between(3_000, 8_000); world.nowMs() < untilMs; ) {
      requireProgress(node, withinMs);
      scheduler.runForMs(rng.between(1, 700));
    }
  }

  private void requireProgress(NodeId node, long withinMs) {
    List<Producer> producers = ConvergenceCheck.activeProducers(world);
    producers.stream().filter(each -> hasQuorumWithout(node, each)).forEach(Producer::createBatch);
    world.await(
        () ->
            "writes commit while the disk of %s is stalled or slow: %s"
                .formatted(
                    node,
                    waiting(producers, node).stream()
                        .map(each ->
                            each + ", " + world.cluster().newestImage().partition(each.partition()))
                        .toList()),
        withinMs,
        () -> waiting(producers, node).isEmpty());
  }

  private List<Producer> waiting(List<Producer> producers, NodeId node) {
    return producers.stream()
        .filter(each -> !each.isDone() && hasQuorumWithout(node, each))
        .toList();
  }

  private boolean hasQuorumWithout(NodeId node, Producer producer) {
    return world
        .cluster()
        .newestImage()
        .partition(producer.partition())
        .filter(partition -> partition.votingSets().stream().allMatch(set -> hasQuorum(set, node)))
        .isPresent();
  }

  private static boolean hasQuorum(VotingSet set, NodeId without) {
    long others = set.voters().stream().filter(each -> !each.equals(without)).count();
    return others >= Math.max(set.commitQuorum(), set.replicas().size() / 2 + 1);
  }

  private void stall(NodeId node) {
    resume();
    SimNode.DiskStall kind = rng.pick(List.of(SimNode.DiskStall.values()));
    world.log(node, "its disk stalls: " + kind);
    world.counts().stalls.count(kind);
    stalled = Optional.of(world.cluster().sim(node));
    world.cluster().sim(node).stallDisk(kind);
  }

  private void resume() {
    stalled.ifPresent(sim -> {
      world.log(sim.id(), "its disk resumes");
      sim.resumeDisk();
    });
    stalled = Optional.empty();
  }
}
