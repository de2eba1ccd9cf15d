package io.dure.sim.core;

import io.dure.sim.SimRng;
import java.util.List;
import java.util.Optional;

/**
 * Injects data loss in half of the runs: the tail of a log, the whole log, or the log and the
 * state. The node knows that data is missing, because a real host detects it; for an {@link
 * OutdatedDisk}, another node reports it. The next disk fails only after the node is complete
 * again, so at most one replica of a record is missing at a time.
 */
final class DiskLossInjector {
  private final CoreWorld world;
  private final FaultInjector faultInjector;
  private final List<SimNode> nodes;
  private final SimRng rng;
  private final int intervalMs;

  /**
   * The time until the node restarts. Messages to the previous process must not reach the next one,
   * because its connections are closed.
   */
  private final long repairMs;

  private final boolean enabled;
  private final OutdatedDisk olderDisk;
  private Optional<SimNode> affected = Optional.empty();

  DiskLossInjector(
      CoreWorld world,
      FaultInjector faultInjector,
      List<SimNode> nodes,
      SimRng rng,
      long repairMs) {
    this.world = world;
    this.faultInjector = faultInjector;
    this.nodes = nodes;
    this.rng = rng;
    this.repairMs = repairMs;
    this.intervalMs = 50 + rng.below(500);
    this.enabled = rng.chance(500);
    this.olderDisk = new OutdatedDisk(world);
  }

  void begin() {
    if (enabled) {
      next();
    }
  }

  OutdatedDisk olderDisk() {
    return olderDisk;
  }

  boolean isEnabled() {
    return enabled;
  }

  private void next() {
    world
        .scheduler()
        .afterUs(
            rng.between(1, 2_000L * intervalMs),
            () -> {
              if (world.faultsEnabled()) {
                olderDisk.backUp(rng.pick(nodes), rng);
                SimNode node = rng.pick(nodes);
                if (areAllComplete() && world.toleratesLossOf(node)) {
                  injectLoss(node);
                }
                next();
              }
            });
  }

  /**
   * A replica can be incomplete without an injected loss: it was deleted and added again within an
   * epoch, and its leader has an acknowledgment of the deleted log.
   */
  private boolean areAllComplete() {
    return affected.filter(SimNode::mayLackRecords).isEmpty()
        && nodes.stream()
            .noneMatch(it -> it.core() instanceof PartitionCore core && core.isIncomplete());
  }

  private void injectLoss(SimNode node) {
    bringDown(node);
    affected = Optional.of(node);
    switch (rng.below(4)) {
      case 0 -> node.loseRecords(rng.between(node.log().start(), node.log().end()));
      case 1 -> node.loseRecords(0);
      case 2 -> node.loseDisk();
      default -> {
        if (olderDisk.restoreBackup(node, () -> loseAll(node))) {
          world.count(CoreWorld.Event.DISKS_RESTORED);
        } else {
          node.loseDisk();
        }
      }
    }
    startRepaired(node);
  }

  private void loseAll(SimNode node) {
    bringDown(node);
    node.loseDisk();
    startRepaired(node);
  }

  private void bringDown(SimNode node) {
    if (node.running()) {
      node.losePower();
      faultInjector.notifyPeersOfExit(node);
    }
  }

  private void startRepaired(SimNode node) {
    node.repairUntil(world.scheduler().nowMs() + repairMs);
    world.scheduler().afterMs(repairMs + rng.between(0, 50), () -> faultInjector.startNow(node));
  }
}
