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
 * Destroys the disks of a majority of the metadata voters while topics are created, deleted and
 * reassigned. A simulated operator then follows the procedure for a lost metadata quorum in
 * docs/operate/lost-majority.md, and repeats any step that a power loss interrupts. This happens in
 * a fifth of the runs, after all other faults have ended.
 */
final class LostVotersScenario {
  private static final int MAX_STEPS_BEFORE_POWER_LOSS = 12;

  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final Map<NodeId, SimDisk> disks;
  private final PermittedLosses losses;

  LostVotersScenario(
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

  /** Runs the scenario. Returns true if any voter was lost. */
  boolean run() {
    boolean wanted = rng.below(5) == 0 || Switches.ALWAYS_RECOVER;
    if (!wanted || world.nodes().size() < 3) {
      return false;
    }
    ConvergenceCheck.activeProducers(world).forEach(Producer::resume);
    for (int i = rng.below(4); i > 0; i--) {
      changeMetadata();
      scheduler.runForMs(rng.between(1, 300));
    }
    new LaggingNode(world, scheduler, rng).run();
    ClusterImage before = world.cluster().newestImage();
    List<NodeId> lost = loseMajorityOf(before.voters());
    List<NodeId> left = world.nodes().stream().filter(each -> !lost.contains(each)).toList();
    left.stream()
        .filter(world.cluster()::isUp)
        .forEach(node -> world.processes().bringDown(node, rng.below(2) == 0));
    ClusterImage recovered = recover(left, before.voters());
    permitLosses(before, recovered);
    left.forEach(world.processes()::bringUp);
    recoverPartitions(lost);
    lost.forEach(world.durability()::onRecovered);
    world.clients().producers().forEach(Producer::drain);
    return true;
  }

  private void changeMetadata() {
    switch (rng.below(4)) {
      case 0 -> world.topics().grow(rng);
      case 1 -> world.topics().reassign();
      default -> world.topics().churn();
    }
  }

  private List<NodeId> loseMajorityOf(List<NodeId> voters) {
    var left = new ArrayList<>(voters);
    var lost = new ArrayList<NodeId>();
    int most = Math.min(voters.size(), world.nodes().size() - 1);
    long count = rng.between(voters.size() / 2 + 1, most);
    while (lost.size() < count) {
      NodeId node = left.remove(rng.below(left.size()));
      world.durability().damaged(node);
      if (world.cluster().isUp(node)) {
        world.processes().bringDown(node, true);
      }
      disks.get(node).replace();
      world.log(node, "its disk is permanently lost");
      lost.add(node);
      scheduler.runForMs(rng.below(3) == 0 ? rng.between(0, 1_000) : 0);
    }
    return lost;
  }

  /** Recovers the quorum from the surviving nodes. Returns the recovered metadata. */
  private ClusterImage recover(List<NodeId> left, List<NodeId> voters) {
    Map<NodeId, Found> found = new TreeMap<>();
    left.forEach(node -> found.put(node, MetadataRecovery.inspect(disks.get(node), voters)));
    found.forEach((node, each) ->
        world.log(node, "its metadata: epoch %d, up to %d".formatted(each.epoch(), each.end())));
    NodeId best =
        found.entrySet().stream()
            .max(Map.Entry.<NodeId, Found>comparingByValue(Comparator.naturalOrder()))
            .orElseThrow()
            .getKey();
    world.log(best, "becomes the only voter");
    var cluster = new UUID(rng.nextLong(), rng.nextLong());
    runStep(best, () -> MetadataRecovery.becomeSoleVoter(disks.get(best), best, voters, cluster));
    left.stream()
        .filter(node -> !node.equals(best))
        .forEach(node -> runStep(node, () -> MetadataRecovery.deleteMetadata(disks.get(node))));
    world.processes().onMetadataRecovered(best);
    world.counts().metadataRecoveries++;
    return found.get(best).image();
  }

  /** Runs a recovery step. Sometimes a power loss interrupts the step, which is then repeated. */
  private void runStep(NodeId node, Runnable step) {
    SimDisk disk = disks.get(node);
    if (rng.below(3) == 0) {
      disk.failFlushAfter(rng.below(MAX_STEPS_BEFORE_POWER_LOSS));
      try {
        step.run();
      } catch (DiskException e) {
        world.log(node, "loses power while its data directory is modified: " + e.getMessage());
      }
      disk.failFlushAfter(-1);
      disk.crash();
    }
    step.run();
    disk.crashProcess();
  }

  /**
   * Permits data loss for partitions whose reassignments were lost: records on replicas that the
   * recovered metadata does not list are lost.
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

  /**
   * Restarts the lost brokers with empty disks, some immediately and some after the recovery
   * command.
   */
  private void recoverPartitions(List<NodeId> lost) {
    var recovery = new PartitionRecovery(world, scheduler, rng, losses);
    for (NodeId node : lost) {
      recovery.emptied(node);
      if (rng.below(2) == 0) {
        recovery.offline(node);
      } else {
        scheduler.afterMs(rng.between(1, 2_000), () -> world.processes().bringUp(node));
      }
    }
    world.await("a controller", 15_000, () -> world.cluster().controllerNode().isPresent());
    world.topics().deleteAgain();
    recovery.run();
  }
}
