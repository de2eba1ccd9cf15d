package io.dure.sim.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.BalanceKeys;
import io.dure.metadata.PartitionImage;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.sim.EventCounts;
import io.dure.sim.SimClient;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * A fourth broker joins hundreds of partitions and is decommissioned again. The controller or
 * another broker fails while they move. No acknowledged record may be lost, and the moves must end
 * with even counts.
 */
public final class ManyMovesSimulation {
  private static final int PARTITIONS = 280;
  private static final NodeId FOURTH = NodeId.of(4);
  private static final long DISK_BYTES = 1L << 30;
  private static final long SETTLE_MS = 90_000;

  /** Shorter than the grace period in some runs, and longer in others. */
  private static final long MAX_OUTAGE_MS = 5_000;

  private enum Event {
    CONTROLLER_FAILURES,
    BROKER_FAILURES,
    POWER_LOSSES,
    FAILURES_DURING_100_MOVES,
    FAILURES_DURING_SWITCHES
  }

  private record Write(String value, SimClient.Pending<AppendOutcome> outcome) {
    boolean isAcknowledged() {
      return outcome.isDone() && outcome.get() instanceof AppendOutcome.Committed;
    }
  }

  private final FastCluster cluster;
  private final SimRng rng;
  private final Trace trace;
  private final EventCounts<Event> counts = new EventCounts<>(Event.class);
  private final Map<PartitionId, List<Write>> writes = new HashMap<>();
  private int values;

  private ManyMovesSimulation(long seed, Trace.Sink sink) {
    rng = new SimRng(seed).split();
    cluster = new FastCluster(seed, 1 + rng.below(2));
    trace = new Trace(cluster.nodes.scheduler(), sink);
  }

  public static Simulation.Stats run(long seed, Trace.Sink sink) {
    return new ManyMovesSimulation(seed, sink).run();
  }

  private Simulation.Stats run() {
    IntStream.rangeClosed(1, 3).forEach(it -> add(NodeId.of(it)));
    cluster.client.awaitServing();
    cluster.client.createTopic("t", PARTITIONS, 3, Map.of("retention.ms", Optional.of("-1")));
    await("the reports of all sizes", () -> !cluster.balance().loads().isEmpty());

    add(FOURTH);
    failDuringMoves();
    await("even counts on four brokers", () -> isEven(4));

    cluster.set(BalanceKeys.DECOMMISSIONED, FOURTH.value());
    failDuringMoves();
    await("even counts on three brokers", () -> isEven(3));

    writes.forEach(this::check);
    return cluster.stats(counts);
  }

  private void add(NodeId node) {
    cluster.add(node, DISK_BYTES, Optional.empty());
  }

  private long moving() {
    return cluster.partitions().stream().filter(PartitionImage::isChanging).count();
  }

  private void failDuringMoves() {
    await("the first moves", () -> moving() > 0);
    runWriting(rng.between(0, 700));
    boolean isController = rng.below(2) == 0;
    NodeId victim =
        isController
            ? cluster.client.controller().metadata().leader().orElseThrow()
            : NodeId.of(1 + rng.below(4));
    counts.count(isController ? Event.CONTROLLER_FAILURES : Event.BROKER_FAILURES);
    if (moving() >= 100) {
      counts.count(Event.FAILURES_DURING_100_MOVES);
    }
    if (cluster.partitions().stream().anyMatch(PartitionImage::isSwitching)) {
      counts.count(Event.FAILURES_DURING_SWITCHES);
    }
    trace.log("world", () -> victim + " fails during " + moving() + " moves");
    if (rng.below(2) == 0) {
      counts.count(Event.POWER_LOSSES);
      cluster.nodes.powerOff(victim);
    } else {
      cluster.nodes.kill(victim);
    }
    runWriting(rng.between(0, MAX_OUTAGE_MS));
    // A decommissioned broker that is empty and offline is unregistered, and would join again.
    if (!victim.equals(FOURTH) || !cluster.client.controller().image().isLeaving(FOURTH)) {
      cluster.nodes.start(victim);
    }
  }

  /** Writes mostly to the partitions that are moving. */
  private void runWriting(long ms) {
    for (long untilMs = cluster.nowMs() + ms; cluster.nowMs() < untilMs; ) {
      List<PartitionImage> all = cluster.partitions();
      List<PartitionImage> moving = all.stream().filter(PartitionImage::isChanging).toList();
      for (int i = 0; i < 3; i++) {
        write(rng.pick(moving.isEmpty() || i == 0 ? all : moving));
      }
      cluster.nodes.runForMs(25);
    }
  }

  private void write(PartitionImage partition) {
    String value = "v" + values++;
    cluster
        .leaderOf(partition)
        .ifPresent(leader ->
            writes
                .computeIfAbsent(partition.id(), _ -> new ArrayList<>())
                .add(new Write(value, cluster.client.send(leader, partition.id(), value))));
  }

  private void await(String what, BooleanSupplier condition) {
    for (long untilMs = cluster.nowMs() + SETTLE_MS; !condition.getAsBoolean(); runWriting(50)) {
      if (cluster.nowMs() > untilMs) {
        throw new AssertionError(
            "timed out waiting for %s; moving: %s"
                .formatted(
                    what,
                    cluster.partitions().stream().filter(PartitionImage::isChanging).toList()));
      }
    }
  }

  private boolean isEven(int brokers) {
    List<PartitionImage> all = cluster.partitions();
    return all.stream().allMatch(it -> !it.isChanging() && it.inSync().size() == 3)
        && IntStream.rangeClosed(1, brokers)
            .mapToObj(NodeId::of)
            .allMatch(node ->
                isShare(all.stream().filter(it -> it.hasMember(node)).count(), 3, brokers)
                    && isShare(
                        all.stream().filter(it -> it.leader().equals(Optional.of(node))).count(),
                        1,
                        brokers));
  }

  private static boolean isShare(long count, int perPartition, int brokers) {
    int total = PARTITIONS * perPartition;
    return count == total / brokers || count == Math.ceilDiv(total, brokers);
  }

  private void check(PartitionId partition, List<Write> sent) {
    List<String> acknowledged =
        sent.stream().filter(Write::isAcknowledged).map(Write::value).toList();
    assertThat(cluster.client.values(cluster.client.awaitLeader(partition), partition))
        .as("the records of %s", partition)
        .doesNotHaveDuplicates()
        .containsAll(acknowledged);
  }
}
