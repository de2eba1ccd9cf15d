package io.dure.sim.core;

import io.dure.sim.SimRng;
import java.util.List;
import java.util.Optional;

/**
 * Makes disks lose records, in half of the runs: the end of a log, the whole log, or the log and
 * the state. The node knows that something is missing, as a real host finds out; if the disk is an
 * {@link OlderDisk}, another node tells it. The next disk fails only after the node is complete
 * again, so at most one copy of a record is missing at a time.
 */
final class LostDisks {
  private final CoreWorld world;
  private final Trouble trouble;
  private final List<SimNode> nodes;
  private final SimRng rng;
  private final int everyMs;

  /**
   * Time until the node starts again. Messages to the previous process must not reach the next one,
   * as its connections are closed.
   */
  private final long repairMs;

  private final boolean on;
  private final OlderDisk olderDisk;
  private Optional<SimNode> struck = Optional.empty();

  LostDisks(CoreWorld world, Trouble trouble, List<SimNode> nodes, SimRng rng, long repairMs) {
    this.world = world;
    this.trouble = trouble;
    this.nodes = nodes;
    this.rng = rng;
    this.repairMs = repairMs;
    this.everyMs = 50 + rng.below(500);
    this.on = rng.chance(500);
    this.olderDisk = new OlderDisk(world);
  }

  void begin() {
    if (on) {
      next();
    }
  }

  OlderDisk olderDisk() {
    return olderDisk;
  }

  boolean isOn() {
    return on;
  }

  private void next() {
    world
        .scheduler()
        .afterUs(
            rng.between(1, 2_000L * everyMs),
            () -> {
              if (world.troubled()) {
                olderDisk.backUp(rng.pick(nodes), rng);
                SimNode node = rng.pick(nodes);
                if (struck.filter(SimNode::mayLackRecords).isEmpty() && world.canSpare(node)) {
                  strike(node);
                }
                next();
              }
            });
  }

  private void strike(SimNode node) {
    bringDown(node);
    struck = Optional.of(node);
    switch (rng.below(4)) {
      case 0 -> node.loseRecords(rng.between(node.log().start(), node.log().end()));
      case 1 -> node.loseRecords(0);
      case 2 -> node.loseDisk();
      default -> {
        if (!olderDisk.strike(node, () -> loseAll(node))) {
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
      node.powerCut();
      trouble.goneSeen(node);
    }
  }

  private void startRepaired(SimNode node) {
    node.repairUntil(world.scheduler().nowMs() + repairMs);
    world.scheduler().afterMs(repairMs + rng.between(0, 50), () -> trouble.startNow(node));
  }
}
