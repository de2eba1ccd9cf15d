package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Readers that ask where partitions end, or go on where they were, at whom they take for the leader
 * or at anybody else. A fetch tells how much is committed as far as one replica knows, which may be
 * old; but whoever asks for the end afterwards is told no less.
 */
final class Ends {
  private static final int EVERY_MS = 20;

  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;

  /** The largest answer to any reader so far. */
  private final Map<PartitionId, Long> told = new HashMap<>();

  /** How often records of a partition were lost for good: its end went back then. */
  private final Map<PartitionId, Integer> losses = new HashMap<>();

  private final Map<PartitionId, Long> toldMs = new HashMap<>();

  Ends(NodeWorld world, SimScheduler scheduler, SimRng rng) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
  }

  void begin() {
    if (Switches.ENDS_NEVER_GO_BACK) {
      next();
    }
  }

  /** Whether a reader was told where the partition ends, that late or later. */
  boolean isTold(PartitionId partition, long sinceMs) {
    return !Switches.ENDS_NEVER_GO_BACK || toldMs.getOrDefault(partition, -1L) >= sinceMs;
  }

  void lostFrom(PartitionId partition, long end) {
    losses.merge(partition, 1, Integer::sum);
    told.computeIfPresent(partition, (_, most) -> Math.min(most, end));
  }

  private void next() {
    scheduler.afterMs(
        rng.between(1, 2L * EVERY_MS),
        () -> {
          List<Producer> producers = world.clients().producers();
          NodeId node = rng.pick(world.nodes());
          if (!producers.isEmpty() && world.isUp(node)) {
            ask(node, rng.pick(producers).partition());
          }
          next();
        });
  }

  private void ask(NodeId any, PartitionId partition) {
    Optional<NodeId> leader =
        world.sim(any).node().leaderForClients(partition).map(x -> x.leader());
    NodeId node = rng.below(4) == 0 ? any : leader.filter(world::isUp).orElse(any);
    Life life = world.life(node);
    long before = told.getOrDefault(partition, 0L);
    int lossesBefore = losses.getOrDefault(partition, 0);
    Partitions partitions = world.sim(node).node().partitions();
    if (rng.below(4) == 0) {
      var request = new ReadRequest(before, 1, -1, -1, Isolation.READ_UNCOMMITTED);
      partitions.read(
          partition,
          request,
          Runnable::run,
          outcome -> {
            if (!isAsBefore(partition, lossesBefore)) {
              return;
            }
            if (outcome instanceof ReadOutcome.Found found) {
              told.merge(partition, found.highWatermark(), Math::max);
            } else if (outcome instanceof ReadOutcome.Refused refused
                && refused.error() == WireError.OFFSET_OUT_OF_RANGE
                && refused.logStart() <= before) {
              // The reader begins anew at what it takes for the end.
              world
                  .observer()
                  .tell(new NodeFact.EndTold(life, partition, before, refused.highWatermark()));
            }
          });
      return;
    }
    partitions.locate(
        partition,
        new Locate.Latest(Isolation.READ_UNCOMMITTED),
        -1,
        Runnable::run,
        outcome -> {
          if (outcome instanceof LocateOutcome.Found found && isAsBefore(partition, lossesBefore)) {
            toldMs.put(partition, world.nowMs());
            world.observer().tell(new NodeFact.EndTold(life, partition, before, found.offset()));
            told.merge(partition, found.offset(), Math::max);
          }
        });
  }

  private boolean isAsBefore(PartitionId partition, int lossesBefore) {
    return losses.getOrDefault(partition, 0) == lossesBefore;
  }
}
