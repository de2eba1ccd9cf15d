package io.dure.sim.balance;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.BalanceKeys;
import io.dure.metadata.PartitionImage;
import io.dure.sim.EventCounts;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Consumers read with noise and bursts while controllers change. No data may be copied, no leader
 * may be exchanged twice within an hour, and a lasting skew must be corrected.
 */
public final class TrafficSimulation {
  private static final int STEP_MS = 10_000 / FastCluster.SPEED;
  private static final int MINUTE_MS = 60_000 / FastCluster.SPEED;
  private static final int FETCHED_BYTES = 100_000;

  private enum Event {
    BURSTS,
    SKEWS,
    CONTROLLER_CHANGES,
    LEADER_CHANGES
  }

  private final FastCluster cluster;
  private final SimRng rng;
  private final Trace trace;
  private final EventCounts<Event> counts = new EventCounts<>(Event.class);
  private final Map<PartitionId, NodeId> preferred = new HashMap<>();
  private final Map<PartitionId, Long> changedMs = new HashMap<>();
  private final int brokers;
  private List<PartitionId> hot = List.of();

  TrafficSimulation(long seed, Trace.Sink sink) {
    cluster = new FastCluster(seed);
    rng = cluster.nodes.rng().split();
    trace = new Trace(cluster.nodes.scheduler(), sink);
    brokers = 3 + rng.below(2);
    for (int i = 1; i <= brokers; i++) {
      cluster.add(NodeId.of(i), 1L << 30, Optional.empty());
    }
    cluster.client.awaitServing();
    cluster.set(BalanceKeys.BALANCE_GRACE_MS, 10 * MINUTE_MS);
    cluster.client.createTopic("t", 6 * brokers, 3);
  }

  public static Simulation.Stats run(long seed, Trace.Sink sink) {
    var world = new TrafficSimulation(seed, sink);
    world.skew();
    world.runMinutes(10);
    List<Long> sent =
        world.cluster.balance().outlook().brokers().values().stream()
            .map(it -> it.rates().orElseThrow().sent())
            .toList();
    Violation.require(
        Collections.max(sent) < 1.3 * sent.stream().mapToLong(it -> it).average().orElseThrow(),
        "a lasting skew is corrected within ten minutes",
        sent::toString);
    world.runWithBursts(3, true);
    return world.cluster.stats(world.counts);
  }

  /** Runs periods of about a quarter of an hour. */
  void runWithBursts(int periods, boolean hasSkews) {
    for (int i = 0; i < periods; i++) {
      if (rng.below(3) == 0) {
        counts.count(Event.CONTROLLER_CHANGES);
        cluster.restartController();
      }
      counts.count(Event.BURSTS);
      hot = ledByOneBroker();
      runMinutes(2);
      hot = List.of();
      if (hasSkews) {
        skew();
      }
      runMinutes(13);
    }
  }

  private void skew() {
    counts.count(Event.SKEWS);
    hot = ledByOneBroker();
  }

  private List<PartitionId> ledByOneBroker() {
    NodeId node = NodeId.of(1 + rng.below(brokers));
    return cluster.partitions().stream()
        .filter(it -> it.firstReplica().equals(node))
        .map(PartitionImage::id)
        .toList();
  }

  private void runMinutes(int minutes) {
    for (int i = 0; i < minutes * MINUTE_MS / STEP_MS; i++) {
      for (PartitionImage partition : cluster.partitions()) {
        long bytes =
            rng.between(70, 130) * FETCHED_BYTES / 100 * (hot.contains(partition.id()) ? 3 : 1);
        cluster
            .leaderOf(partition)
            .ifPresent(
                it -> cluster.nodes.node(it).partitions().countFetched(partition.id(), bytes));
        check(partition);
      }
      cluster.write(rng.pick(cluster.partitions()), 100);
      cluster.nodes.runForMs(STEP_MS);
    }
  }

  private void check(PartitionImage partition) {
    Violation.require(
        partition.learners().isEmpty(), "traffic copies no data", partition::toString);
    NodeId before = preferred.put(partition.id(), partition.firstReplica());
    if (before != null && !before.equals(partition.firstReplica())) {
      counts.count(Event.LEADER_CHANGES);
      trace.log(
          "world", () -> partition.id() + " prefers " + partition.firstReplica() + " to " + before);
      Long earlierMs = changedMs.put(partition.id(), cluster.nowMs());
      Violation.require(
          earlierMs == null || cluster.nowMs() - earlierMs > 59 * MINUTE_MS,
          "a leader is exchanged at most hourly",
          partition::toString);
    }
  }
}
