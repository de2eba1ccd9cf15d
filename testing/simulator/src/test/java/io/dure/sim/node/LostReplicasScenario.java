package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Destroys some replicas of a partition, often so many that the others cannot elect a leader. A
 * simulated operator then follows the procedure for lost replicas in docs/operate/lost-majority.md.
 * This happens in a third of the runs, after all other faults have ended.
 */
final class LostReplicasScenario {
  /** Three intervals of the scrubber. */
  private static final long SCRUB_MS = 1_500;

  private static final long CONTROLLER_TIMEOUT_MS = 15_000;

  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final Map<NodeId, SimDisk> disks;
  private final PermittedLosses losses;

  LostReplicasScenario(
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

  /** Runs the scenario. Returns true if any replica was lost. */
  boolean run() {
    boolean wanted = rng.below(3) == 0 || Switches.ALWAYS_RECOVER;
    if (!wanted || ConvergenceCheck.activeProducers(world).isEmpty()) {
      return false;
    }
    // The tail cache can hide a flipped bit from the preceding check, but not from the scrubber.
    // Losing the other replicas before the repair would leave no intact copy.
    scheduler.runForMs(SCRUB_MS);
    for (int i = 0; i <= rng.below(2); i++) {
      world.await(
          "a controller",
          CONTROLLER_TIMEOUT_MS,
          () -> world.cluster().committedImage().isPresent());
      PartitionId partition = rng.pick(ConvergenceCheck.activeProducers(world)).partition();
      ConvergenceCheck.activeProducers(world).forEach(Producer::resume);
      new LaggingNode(world, scheduler, rng).run();
      loseAndRecover(partition);
      world.clients().producers().forEach(Producer::drain);
    }
    return true;
  }

  private void loseAndRecover(PartitionId partition) {
    ClusterImage image = world.cluster().newestImage();
    Optional<PartitionImage> found = image.partition(partition);
    Optional<TopicImage> topic = image.topic(partition.topic());
    if (found.isEmpty() || topic.isEmpty()) {
      return;
    }
    var recovery = new PartitionRecovery(world, scheduler, rng, losses);
    int mayBeAway = image.voters().size() - (image.voters().size() / 2 + 1);
    String directory = PartitionDirectories.name(topic.get().storageName(), partition.index());
    List<NodeId> left = new ArrayList<>(found.get().replicas());
    var damaged = new TreeSet<NodeId>();
    for (int count = 1 + rng.below(left.size()); count > 0; count--) {
      NodeId node = left.remove(rng.below(left.size()));
      if (!world.cluster().isUp(node)) {
        continue;
      }
      world.durability().damaged(node);
      damaged.add(node);
      world.processes().bringDown(node, true);
      boolean staysAway = recovery.offlineCount() < mayBeAway && rng.below(2) == 0;
      if (staysAway) {
        recovery.offline(node);
      }
      if (!staysAway || rng.below(3) == 0) {
        recovery.lost(node, partition);
        disks.get(node).lose(directory);
        world.log(node, "its disk has lost the directory " + directory);
      }
      if (!staysAway) {
        scheduler.afterMs(rng.between(1, 500), () -> world.processes().bringUp(node));
      }
    }
    if (recovery.offlineCount() < mayBeAway && rng.below(3) == 0) {
      world.cluster().controllerNode().ifPresent(recovery::unstable);
    }
    world.await(
        "a controller", CONTROLLER_TIMEOUT_MS, () -> world.cluster().committedImage().isPresent());
    recovery.run();
    damaged.forEach(world.durability()::onRecovered);
  }
}
