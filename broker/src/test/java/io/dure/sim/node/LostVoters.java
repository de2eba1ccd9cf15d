package io.dure.sim.node;

import io.dure.base.DiskException;
import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.metadata.MetadataRecovery;
import io.dure.runtime.metadata.MetadataRecovery.Found;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * In a fifth of the runs, once all is healed: most voters of the metadata lose their disks for
 * good, while topics are made, deleted and moved, and a person does what docs/recovery.md says
 * under "Most voters of the metadata are lost". The power may go while a folder is changed; then
 * the person repeats the step.
 */
final class LostVoters {
  private static final int MOST_STEPS_BEFORE_POWER_CUT = 12;

  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final Map<NodeId, SimDisk> disks;
  private final PermittedLosses losses;

  LostVoters(
      NodeWorld world,
      SimScheduler scheduler,
      SimRng rng,
      Map<NodeId, SimDisk> disks,
      PermittedLosses losses) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
    this.disks = disks;
    this.losses = losses;
  }

  /** Returns whether anything was lost. */
  boolean run() {
    boolean wanted = rng.below(5) == 0 || Switches.ALWAYS_RECOVER;
    if (!wanted || world.nodes().size() < 3) {
      return false;
    }
    Healed.lasting(world).forEach(Producer::goOn);
    for (int i = rng.below(4); i > 0; i--) {
      decideSomething();
      scheduler.runForMs(rng.between(1, 300));
    }
    new LaggingNode(world, scheduler, rng).run();
    ClusterImage before = world.newestImage();
    List<NodeId> lost = loseMostOf(before.voters());
    List<NodeId> left = world.nodes().stream().filter(each -> !lost.contains(each)).toList();
    left.stream().filter(world::isUp).forEach(node -> world.bringDown(node, rng.below(2) == 0));
    ClusterImage recovered = recover(left, before.voters());
    permitLosses(before, recovered);
    left.forEach(world::bringUp);
    recoverPartitions(lost);
    lost.forEach(world::diskWhole);
    world.clients().producers().forEach(Producer::drain);
    return true;
  }

  private void decideSomething() {
    switch (rng.below(4)) {
      case 0 -> world.topics().grow(rng);
      case 1 -> world.topics().reassign();
      default -> world.topics().churn();
    }
  }

  private List<NodeId> loseMostOf(List<NodeId> voters) {
    var left = new ArrayList<>(voters);
    var lost = new ArrayList<NodeId>();
    int most = Math.min(voters.size(), world.nodes().size() - 1);
    long count = rng.between(voters.size() / 2 + 1, most);
    while (lost.size() < count) {
      NodeId node = left.remove(rng.below(left.size()));
      world.diskDamaged(node);
      if (world.isUp(node)) {
        world.bringDown(node, true);
      }
      disks.get(node).replace();
      world.say(node, "its disk is lost for good");
      lost.add(node);
      scheduler.runForMs(rng.below(3) == 0 ? rng.between(0, 1_000) : 0);
    }
    return lost;
  }

  /** Returns the metadata that the cluster goes on with. */
  private ClusterImage recover(List<NodeId> left, List<NodeId> voters) {
    Map<NodeId, Found> found = new TreeMap<>();
    left.forEach(node -> found.put(node, MetadataRecovery.look(disks.get(node), voters)));
    found.forEach((node, each) ->
        world.say(node, "its metadata: epoch %d, up to %d".formatted(each.epoch(), each.end())));
    NodeId best =
        found.entrySet().stream()
            .max(Map.Entry.<NodeId, Found>comparingByValue(Comparator.naturalOrder()))
            .orElseThrow()
            .getKey();
    world.say(best, "goes on alone");
    var cluster = new UUID(rng.nextLong(), rng.nextLong());
    change(best, () -> MetadataRecovery.goOnAlone(disks.get(best), best, voters, cluster));
    left.stream()
        .filter(node -> !node.equals(best))
        .forEach(node -> change(node, () -> MetadataRecovery.startAnew(disks.get(node))));
    world.foundedAnewBy(best);
    world.counts().metadataRecoveries++;
    return found.get(best).image();
  }

  /** The power goes in the middle now and then; then it is done again. */
  private void change(NodeId node, Runnable step) {
    SimDisk disk = disks.get(node);
    if (rng.below(3) == 0) {
      disk.failFlushAfter(rng.below(MOST_STEPS_BEFORE_POWER_CUT));
      try {
        step.run();
      } catch (DiskException e) {
        world.say(node, "loses power while its folder is changed: " + e.getMessage());
      }
      disk.failFlushAfter(-1);
      disk.crash();
    }
    step.run();
    disk.crashProcess();
  }

  /**
   * Where the lost decisions were about the replicas of a partition, what stands on those that the
   * recovered metadata do not name is lost.
   */
  private void permitLosses(ClusterImage before, ClusterImage recovered) {
    for (TopicImage topic : recovered.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        Optional<PartitionImage> was = before.partition(partition.id());
        if (was.isEmpty() || !was.get().votingSets().equals(partition.votingSets())) {
          losses.permit(partition.id());
        }
      }
    }
  }

  /** The lost brokers come back with empty disks, some at once and some after the command. */
  private void recoverPartitions(List<NodeId> lost) {
    var recovery = new PartitionRecovery(world, scheduler, rng, losses);
    for (NodeId node : lost) {
      recovery.emptied(node);
      if (rng.below(2) == 0) {
        recovery.away(node);
      } else {
        scheduler.afterMs(rng.between(1, 2_000), () -> world.bringUp(node));
      }
    }
    world.until("a controller", 15_000, () -> world.controllerNode().isPresent());
    world.topics().deleteAgain();
    recovery.run();
  }
}
