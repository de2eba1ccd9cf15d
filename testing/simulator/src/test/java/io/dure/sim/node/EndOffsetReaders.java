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
 * Consumers that request the end offset of a partition, or resume fetching, at the presumed leader
 * or at any other node. A fetch returns one replica's high watermark, which may be stale, but a
 * later request for the end offset must not return less.
 */
final class EndOffsetReaders {
  private static final int INTERVAL_MS = 20;

  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;

  /** The largest offset returned to any consumer so far. */
  private final Map<PartitionId, Long> reported = new HashMap<>();

  /**
   * The number of permanent data losses of each partition. Its end offset may decrease with each
   * loss.
   */
  private final Map<PartitionId, Integer> losses = new HashMap<>();

  private final Map<PartitionId, Long> reportedMs = new HashMap<>();

  EndOffsetReaders(NodeWorld world, SimScheduler scheduler, SimRng rng) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
  }

  void begin() {
    if (Switches.MONOTONIC_END_OFFSETS) {
      next();
    }
  }

  /**
   * Returns true if a consumer has received the partition's end offset at or after {@code sinceMs}.
   */
  boolean wasReportedSince(PartitionId partition, long sinceMs) {
    return !Switches.MONOTONIC_END_OFFSETS || reportedMs.getOrDefault(partition, -1L) >= sinceMs;
  }

  void lostFrom(PartitionId partition, long end) {
    losses.merge(partition, 1, Integer::sum);
    reported.computeIfPresent(partition, (_, most) -> Math.min(most, end));
  }

  private void next() {
    scheduler.afterMs(
        rng.between(1, 2L * INTERVAL_MS),
        () -> {
          List<Producer> producers = world.clients().producers();
          NodeId node = rng.pick(world.nodes());
          if (!producers.isEmpty() && world.cluster().isUp(node)) {
            query(node, rng.pick(producers).partition());
          }
          next();
        });
  }

  private void query(NodeId any, PartitionId partition) {
    Optional<NodeId> leader =
        world.cluster().sim(any).node().leaderForClients(partition).map(x -> x.leader());
    NodeId node = rng.below(4) == 0 ? any : leader.filter(world.cluster()::isUp).orElse(any);
    NodeIncarnation life = world.processes().incarnation(node);
    long before = reported.getOrDefault(partition, 0L);
    int lossesBefore = losses.getOrDefault(partition, 0);
    Partitions partitions = world.cluster().sim(node).node().partitions();
    if (rng.below(4) == 0) {
      var request = new ReadRequest(before, 1, -1, -1, Isolation.READ_UNCOMMITTED);
      partitions.read(
          partition,
          request,
          this::afterTurn,
          outcome -> {
            if (!hasNoNewLosses(partition, lossesBefore)) {
              return;
            }
            if (outcome instanceof ReadOutcome.Found found) {
              reported.merge(partition, found.highWatermark(), Math::max);
            } else if (outcome instanceof ReadOutcome.Rejected rejected
                && rejected.error() == WireError.OFFSET_OUT_OF_RANGE
                && rejected.logStart() <= before) {
              // The consumer resets its position to the reported end offset.
              world
                  .observer()
                  .report(
                      new NodeFact.EndOffsetReturned(
                          life, partition, before, rejected.highWatermark()));
            }
          });
      return;
    }
    partitions.locate(
        partition,
        new Locate.Latest(Isolation.READ_UNCOMMITTED),
        -1,
        this::afterTurn,
        outcome -> {
          if (outcome instanceof LocateOutcome.Found found
              && hasNoNewLosses(partition, lossesBefore)) {
            reportedMs.put(partition, world.nowMs());
            world
                .observer()
                .report(new NodeFact.EndOffsetReturned(life, partition, before, found.offset()));
            reported.merge(partition, found.offset(), Math::max);
          }
        });
  }

  /** A permitted loss is observed only after the turn in which the new leader may respond. */
  private void afterTurn(Runnable response) {
    scheduler.afterUs(1, response);
  }

  private boolean hasNoNewLosses(PartitionId partition, int lossesBefore) {
    return losses.getOrDefault(partition, 0) == lossesBefore;
  }
}
