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
 * In some runs, those of five nodes more often than others, once all else is healed: links between
 * two nodes are cut for 5 to 60 seconds, both ways. What producers send must be committed all the
 * same wherever enough replicas reach each other, the controller and a majority of the metadata's
 * voters.
 */
final class LongCuts {
  private static final long WITHIN_MS = 15_000;

  private record Link(NodeId one, NodeId other) {}

  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final Set<Link> cut = new HashSet<>();

  LongCuts(NodeWorld world, SimScheduler scheduler, SimRng rng) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
  }

  void run() {
    if (!Switches.LONG_CUTS || rng.below(world.nodes().size() > 3 ? 2 : 6) > 0) {
      return;
    }
    world.until("all nodes serve", WITHIN_MS, world::allServe);
    // Whoever has lost promises with its disk counts in no election: all others may be needed.
    world.until(
        () -> "no disk lacks anything: " + world.diskLacks(), WITHIN_MS, world::allDisksWhole);
    // A killed process that acknowledged from memory leaves incomplete replicas, too.
    world.until("all replicas are complete", WITHIN_MS, this::areAllComplete);
    cutSome();
    long untilMs = world.nowMs() + (rng.below(3) == 0 ? rng.between(5, 60) : 5) * 1_000;
    while (world.nowMs() < untilMs) {
      demandProgress();
      scheduler.runForMs(rng.between(1, 1_000));
    }
    for (Link link : List.copyOf(cut)) {
      world.mend(link.one, link.other);
      world.mend(link.other, link.one);
    }
  }

  private boolean areAllComplete() {
    return world.nodes().stream()
        .allMatch(node ->
            world.isUp(node)
                && NodeProbe.hasOpenedAll(world.sim(node).node(), node)
                && NodeProbe.isComplete(world.sim(node).node()));
  }

  boolean happened() {
    return !cut.isEmpty();
  }

  /** As many as chance wants and the partitions stand. */
  private void cutSome() {
    List<NodeId> nodes = world.nodes();
    int tries = 1 + rng.below(2 * nodes.size());
    NodeId lonely = rng.pick(nodes);
    for (int i = 0; i < tries; i++) {
      NodeId one = rng.below(4) == 0 ? rng.pick(nodes) : lonely;
      NodeId other = rng.pick(nodes);
      var link = new Link(one, other);
      if (!one.equals(other) && isUncut(one, other)) {
        cut.add(link);
        if (Healed.lasting(world).stream().allMatch(this::canCommit)) {
          world.cut(one, other);
          world.cut(other, one);
        } else {
          cut.remove(link);
        }
      }
    }
  }

  private boolean isUncut(NodeId one, NodeId other) {
    return !cut.contains(new Link(one, other)) && !cut.contains(new Link(other, one));
  }

  /** Replicas may move meanwhile, so who has to go on is decided anew each time. */
  private void demandProgress() {
    List<Producer> able = Healed.lasting(world).stream().filter(this::canCommit).toList();
    able.forEach(Producer::makeOne);
    world.until(
        () ->
            "committed while links are cut for long: "
                + able.stream()
                    .filter(each -> !each.isDone() && canCommit(each))
                    .map(each -> each + ", " + world.newestImage().partition(each.partition()))
                    .toList(),
        WITHIN_MS,
        () -> able.stream().allMatch(each -> each.isDone() || !canCommit(each)));
  }

  private boolean canCommit(Producer producer) {
    ClusterImage image = world.newestImage();
    Set<List<NodeId>> voters = new HashSet<>(votersInLogs());
    voters.add(image.voters());
    return image
        .partition(producer.partition())
        .filter(partition -> isReached(partition, voters))
        .isPresent();
  }

  /**
   * A change of the voters holds as soon as it is in a log. If a link is cut before it is
   * committed, the new voters have to reach each other: two of two, for a moment, on the way from
   * three to one.
   */
  private Set<List<NodeId>> votersInLogs() {
    return world.nodes().stream()
        .map(node -> NodeProbe.voters(world.sim(node).node()).nodes())
        .collect(Collectors.toSet());
  }

  /**
   * Whether the controller is one of some nodes that all reach each other, enough for every set.
   */
  private boolean isReached(PartitionImage partition, Set<List<NodeId>> voters) {
    List<VotingSet> sets = new ArrayList<>(partition.votingSets());
    voters.forEach(each -> sets.add(new VotingSet(each, each.size() / 2 + 1)));
    List<NodeId> nodes = world.nodes();
    List<NodeId> controller = world.controllerNode().stream().toList();
    for (int members = 1; members < 1 << nodes.size(); members++) {
      List<NodeId> some = new ArrayList<>();
      for (int i = 0; i < nodes.size(); i++) {
        if ((members >> i & 1) == 1) {
          some.add(nodes.get(i));
        }
      }
      if (some.containsAll(controller)
          && reachEachOther(some)
          && sets.stream().allMatch(set -> isEnough(set, some))) {
        return true;
      }
    }
    return false;
  }

  private boolean reachEachOther(Collection<NodeId> some) {
    return cut.stream().noneMatch(link -> some.contains(link.one) && some.contains(link.other));
  }

  private static boolean isEnough(VotingSet set, List<NodeId> some) {
    return set.replicas().stream().filter(some::contains).count()
        >= Math.max(1, set.commitQuorum());
  }
}
