package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Temporarily fills disks in some runs, one or several at a time: until the free space is below the
 * reserve, below half of it, or so low that a write fails.
 */
final class FullDiskInjector {
  /** The disk reserve of the nodes in these runs. */
  static final long RESERVE_BYTES = 60_000;

  private static final int INTERVAL_MS = 900;
  private static final int MAX_DURATION_MS = 1_500;

  private final Map<NodeId, SimDisk> disks;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final BiConsumer<NodeId, String> trace;
  private final RunCounts counts;
  private boolean stopped;

  FullDiskInjector(
      Map<NodeId, SimDisk> disks,
      SimScheduler scheduler,
      SimRng rng,
      RunCounts counts,
      BiConsumer<NodeId, String> trace) {
    this.disks = disks;
    this.scheduler = scheduler;
    this.rng = rng;
    this.counts = counts;
    this.trace = trace;
  }

  void begin() {
    stopped = false;
    if (rng.below(3) == 0) {
      next();
    }
  }

  private void next() {
    scheduler.afterMs(
        rng.between(1, 2 * INTERVAL_MS),
        () -> {
          if (!stopped) {
            fill(rng.pick(List.copyOf(disks.keySet())));
            if (rng.below(3) == 0) {
              fill(rng.pick(List.copyOf(disks.keySet())));
            }
            next();
          }
        });
  }

  private void fill(NodeId node) {
    SimDisk disk = disks.get(node);
    counts.fullDisks++;
    long left = rng.below((int) RESERVE_BYTES * 5 / 4);
    disk.capacity(disk.usedBytes() + left);
    trace.accept(node, "has " + left + " bytes left on its disk");
    scheduler.afterMs(
        rng.between(10, MAX_DURATION_MS),
        () -> {
          disk.capacity(Long.MAX_VALUE);
          trace.accept(node, "has free disk space again");
        });
  }

  boolean hasFilledAnyDisk() {
    return counts.fullDisks > 0;
  }

  void end() {
    stopped = true;
    new ArrayList<>(disks.values()).forEach(disk -> disk.capacity(Long.MAX_VALUE));
  }
}
