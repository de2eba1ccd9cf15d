package io.dure.sim.queue;

import io.dure.base.PartitionId;
import io.dure.memory.MemoryBudget;
import io.dure.memory.Reservation;
import io.dure.rpc.ShareKey;
import io.dure.share.core.Acknowledgement;
import io.dure.share.host.Deliveries;
import io.dure.share.host.Deliveries.Acquisition;
import io.dure.sim.queue.Brokers.Broker;
import java.util.List;
import java.util.Map;

/**
 * The slow worker of a second group, with key order. Its backlog usually outlasts the run, and it
 * takes each record before it accepts the previous one, so its share-partition is never idle. The
 * first group must complete its records nevertheless, however small the budget.
 */
final class BusyNeighbor {
  static final String GROUP = "neighbor";
  static final Map<String, String> SETTINGS =
      Map.of("share.auto.offset.reset", "earliest", "share.ordering", "key");

  private static final long FETCH_INTERVAL_MS = 600;
  private static final long WORK_MS = 900;

  private final QueueWorld world;
  private final ShareKey key;
  private final Membership membership;
  private long deliveries;

  BusyNeighbor(QueueWorld world, PartitionId partition, PartitionId offsets) {
    this.world = world;
    this.key = new ShareKey(GROUP, partition);
    this.membership = new Membership(world.brokers(), world.scheduler(), offsets, GROUP, "slow");
  }

  long deliveries() {
    return deliveries;
  }

  void start() {
    membership.start();
    run();
  }

  /** Lets the neighbor take the memory while the first group has no workers, if it has records. */
  void runUntilDelivery() {
    long before = deliveries;
    for (int i = 0; i < 60 && deliveries == before; i++) {
      world.scheduler().runForMs(FETCH_INTERVAL_MS);
    }
  }

  private void run() {
    world
        .brokers()
        .leaderOf(key.partition())
        .ifPresent(leader -> world.brokers().send(leader, () -> fetch(leader)));
    world.scheduler().afterMs(FETCH_INTERVAL_MS, this::run);
  }

  private void fetch(Broker leader) {
    var memory = new Reservation(new MemoryBudget(1_000));
    var demand =
        new Deliveries.Demand(membership.memberId(), 1, true, 1, 0, 1, true, memory, () -> {});
    leader
        .deliveries()
        .acquire(
            key,
            demand,
            leader.sim().loop(),
            result -> {
              if (result instanceof Acquisition.Records records) {
                deliveries++;
                long offset = records.ranges().getFirst().first();
                records.grant().awaitConfirmation(leader.sim().loop(), _ -> {});
                leader.sim().loop().schedule(WORK_MS, () -> accept(leader, offset));
              }
            });
  }

  private void accept(Broker leader, long offset) {
    var accepted = new Acknowledgement(offset, offset, List.of(Acknowledgement.Type.ACCEPT));
    leader
        .deliveries()
        .acknowledge(key, membership.memberId(), List.of(accepted), leader.sim().loop(), _ -> {});
  }
}
