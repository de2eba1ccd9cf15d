package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.VotingSet;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Blocks links between pairs of nodes in both directions for 5 to 60 seconds, after all other
 * faults have ended. This happens in some runs, more often in those with five nodes. Writes must
 * still commit wherever enough replicas, the controller and a majority of the metadata voters can
 * reach each other.
 */
final class LongPartitions {
  private static final long TIMEOUT_MS = 15_000;

  private record Link(NodeId one, NodeId other) {}

  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final Set<Link> blockedLinks = new HashSet<>();

  LongPartitions(NodeWorld world, SimScheduler scheduler, SimRng rng) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
  }

  void run() {
    if (!Switches.LONG_PARTITIONS || rng.below(world.nodes().size() > 3 ? 2 : 6) > 0) {
      return;
    }
    world.await("all nodes are serving", TIMEOUT_MS, world.cluster()::allServe);
    // A node that lost its promises with its disk is excluded from elections, so all other nodes
    // may be needed.
    world.await(
        () -> "all disks have recovered: " + world.damagedDisks().describeMissingData(),
        TIMEOUT_MS,
        world::areAllDisksRecovered);
    // A killed process that acknowledged from memory leaves incomplete replicas, too.
    world.await("all replicas are complete", TIMEOUT_MS, world.cluster()::areAllComplete);
    blockRandomLinks();
    long untilMs = world.nowMs() + (rng.below(3) == 0 ? rng.between(5, 60) : 5) * 1_000;
    while (world.nowMs() < untilMs) {
      requireProgress();
      scheduler.runForMs(rng.between(1, 1_000));
    }
    for (Link link : List.copyOf(blockedLinks)) {
      world.links().unblock(link.one, link.other);
      world.links().unblock(link.other, link.one);
    }
  }

  boolean happened() {
    return !blockedLinks.isEmpty();
  }

  /** Blocks a random number of links, as long as every partition can still commit. */
  private void blockRandomLinks() {
    world.counts().scenarios.count(RunCounts.Scenario.LONG_PARTITIONS);
    List<NodeId> nodes = world.nodes();
    int tries = 1 + rng.below(2 * nodes.size());
    NodeId lonely = rng.pick(nodes);
    for (int i = 0; i < tries; i++) {
      NodeId one = rng.below(4) == 0 ? rng.pick(nodes) : lonely;
      NodeId other = rng.pick(nodes);
      var link = new Link(one, other);
      if (!one.equals(other) && isConnected(one, other)) {
        blockedLinks.add(link);
        if (ConvergenceCheck.activeProducers(world).stream().allMatch(this::canCommit)) {
          world.links().block(one, other);
          world.links().block(other, one);
        } else {
          blockedLinks.remove(link);
        }
      }
    }
  }

  private boolean isConnected(NodeId one, NodeId other) {
    return !blockedLinks.contains(new Link(one, other))
        && !blockedLinks.contains(new Link(other, one));
  }

  /**
   * Replicas may move in the meantime, so the partitions that must make progress are determined
   * again each time.
   */
  private void requireProgress() {
    List<Producer> able =
        ConvergenceCheck.activeProducers(world).stream().filter(this::canCommit).toList();
    able.forEach(Producer::createBatch);
    world.await(
        () ->
            "writes commit during a long network partition: "
                + able.stream()
                    .filter(each -> !each.isDone() && canCommit(each))
                    .map(each ->
                        each + ", " + world.cluster().newestImage().partition(each.partition()))
                    .toList(),
        TIMEOUT_MS,
        () -> able.stream().allMatch(each -> each.isDone() || !canCommit(each)));
  }

  private boolean canCommit(Producer producer) {
    ClusterImage image = world.cluster().newestImage();
    Set<List<NodeId>> voters = new HashSet<>(votersInLogs());
    voters.add(image.voters());
    return image
        .partition(producer.partition())
        .filter(partition -> hasConnectedQuorum(partition, voters))
        .isPresent();
  }

  /**
   * Returns the voter sets in the logs of all nodes. A voter change takes effect as soon as it is
   * appended. If a link is blocked before the change commits, the new voters must reach each other;
   * while shrinking from three voters to one, that briefly means both of two.
   */
  private Set<List<NodeId>> votersInLogs() {
    return world.nodes().stream()
        .map(node -> NodeProbe.voters(world.cluster().sim(node).node()).nodes())
        .collect(Collectors.toSet());
  }

  /**
   * Returns true if the controller belongs to a fully connected group of nodes that contains a
   * quorum of every voting set.
   */
  private boolean hasConnectedQuorum(PartitionImage partition, Set<List<NodeId>> voters) {
    List<VotingSet> sets = new ArrayList<>(partition.votingSets());
    voters.forEach(each -> sets.add(new VotingSet(each, each.size() / 2 + 1)));
    List<NodeId> nodes = world.nodes();
    List<NodeId> controller = world.cluster().controllerNode().stream().toList();
    for (int members = 1; members < 1 << nodes.size(); members++) {
      List<NodeId> some = new ArrayList<>();
      for (int i = 0; i < nodes.size(); i++) {
        if ((members >> i & 1) == 1) {
          some.add(nodes.get(i));
        }
      }
      if (some.containsAll(controller)
          && reachEachOther(some)
          && sets.stream().allMatch(set -> containsQuorum(set, some))) {
        return true;
      }
    }
    return false;
  }

  private boolean reachEachOther(Collection<NodeId> some) {
    return blockedLinks.stream()
        .noneMatch(link -> some.contains(link.one) && some.contains(link.other));
  }

  private static boolean containsQuorum(VotingSet set, List<NodeId> some) {
    return set.voters().stream().filter(some::contains).count() >= Math.max(1, set.commitQuorum());
  }
}
