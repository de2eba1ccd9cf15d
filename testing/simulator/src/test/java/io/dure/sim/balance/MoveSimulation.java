package io.dure.sim.balance;

import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.config.BalanceKeys;
import io.dure.controller.api.Command;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.QuotaEntity;
import io.dure.metadata.TopicImage;
import io.dure.runtime.Node;
import io.dure.sim.EventCounts;
import io.dure.sim.SimLinks;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import io.dure.sim.broker.CompleteBrokers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Leaders move for every planned reason, and nothing fails. The records of {@link PlainProducer
 * producers without idempotence} must be stored once each and in order, and no write may fail. That
 * also holds while a quota leaves their requests unread, and while the disks are saturated.
 */
public final class MoveSimulation {
  private static final String TOPIC = "t";
  private static final int MOVES = 5;
  private static final int MAX_BROKERS = 5;
  private static final long DISK_BYTES = 1L << 30;
  private static final long SETTLE_MS = 60_000;
  private static final long HAND_OVER_MS = 5_000;

  /** Another topic's records occupy the disks for seconds. */
  private static final String BULK_TOPIC = "bulk";

  private static final int BULK_PARTITIONS = 12;
  private static final int BULK_BYTES = 256 << 10;
  private static final long DISK_BYTES_PER_SECOND = 900_000;

  /** About half of what a producer sends to a broker. */
  private static final double QUOTA_BYTES_PER_SECOND = 1_000;

  private enum Event {
    JOINS,
    DRAINS,
    REASSIGNMENTS,
    QUORUM_CHANGES,
    RESTARTS,
    QUOTAS,
    SATURATED_DISKS,
    SLOW_DISKS,
    DISTANT_RACKS,
    RUNS_WITH_STALE_WRITES,
    RUNS_WITH_UNREAD_REQUESTS
  }

  private final FastCluster cluster;
  private final CompleteBrokers brokers;
  private final SimRng rng;
  private final Trace trace;
  private final EventCounts<Event> counts = new EventCounts<>(Event.class);
  private final List<NodeId> nodes = new ArrayList<>();
  private final List<PlainProducer> producers = new ArrayList<>();
  private final int replicas;
  private final long maxFlushUs;

  private MoveSimulation(long seed, Trace.Sink sink) {
    rng = new SimRng(seed).split();
    cluster = new FastCluster(seed, 1 + rng.below(3));
    trace = new Trace(cluster.nodes.scheduler(), sink);
    replicas = rng.pick(List.of(1, 3, 3, 3));
    maxFlushUs = rng.pick(List.of(1_000L, 1_000L, 30_000L, 250_000L));
    if (maxFlushUs > 100_000) {
      counts.count(Event.SLOW_DISKS);
    }
    if (rng.below(4) == 0) {
      counts.count(Event.DISTANT_RACKS);
      cluster.nodes.withLinks(
          new SimLinks()
              .withRacks(List.of("a", "b", "c", "a", "b"))
              .withLink("a", "b", 2, 100 << 20)
              .withLink("a", "c", 40, 100 << 20)
              .withLink("b", "c", 40, 100 << 20));
    }
    brokers = new CompleteBrokers(cluster.nodes.scheduler(), rng.split());
    brokers.attachTo(cluster.nodes);
    while (nodes.size() < 3) {
      addBroker();
    }
    cluster.client.awaitServing();
    cluster.client.createTopic(TOPIC, 6, replicas, Map.of("retention.ms", Optional.of("-1")));
    awaitSettled();
    TopicImage topic = cluster.client.controller().image().topic(TOPIC).orElseThrow();
    for (int acks : List.of(0, 1, -1)) {
      producers.add(
          new PlainProducer(
              "acks" + acks, acks, topic, brokers, cluster.nodes.scheduler(), rng.split(), trace));
    }
  }

  public static Simulation.Stats run(long seed, Trace.Sink sink) {
    return new MoveSimulation(seed, sink).run();
  }

  private Simulation.Stats run() {
    producers.forEach(PlainProducer::start);
    for (int i = 0; i < MOVES; i++) {
      cluster.nodes.runForMs(rng.between(0, 2_000));
      Event move = rng.pick(List.of(Event.values()).subList(0, Event.SLOW_DISKS.ordinal()));
      trace.log("world", move::toString);
      counts.count(move);
      start(move);
    }
    awaitSettled();
    producers.forEach(PlainProducer::stop);
    cluster.nodes.runUntil(
        "all responses",
        SETTLE_MS,
        () -> producers.stream().allMatch(PlainProducer::hasAllResponses));
    cluster.nodes.runForMs(5_000); // a write without acknowledgement has no response
    awaitSettled();
    for (PartitionImage partition : partitionsOf(TOPIC)) {
      List<String> log =
          cluster.client.values(cluster.client.awaitLeader(partition.id()), partition.id());
      producers.forEach(it -> it.check(partition.id(), log));
    }
    if (producers.stream().anyMatch(it -> it.staleWrites() > 0)) {
      counts.count(Event.RUNS_WITH_STALE_WRITES);
    }
    if (producers.stream().anyMatch(it -> it.unreadRequests() > 0)) {
      counts.count(Event.RUNS_WITH_UNREAD_REQUESTS);
    }
    return cluster.stats(counts);
  }

  /** Starts a move, which may overlap with the following ones. */
  private void start(Event move) {
    if (move == Event.JOINS && nodes.size() < MAX_BROKERS) {
      addBroker();
    } else if (move == Event.DRAINS) {
      cluster.set(BalanceKeys.DRAINED, rng.pick(nodes).value());
      cluster.nodes.runForMs(rng.between(100, 3_000));
      cluster.set(BalanceKeys.DRAINED, "");
    } else if (move == Event.QUORUM_CHANGES) {
      setMinInSync(replicas);
      cluster.nodes.runForMs(rng.between(100, 1_000));
      setMinInSync(1);
    } else if (move == Event.RESTARTS && replicas > 1) {
      restart(rng.pick(nodes));
    } else if (move == Event.QUOTAS) {
      setQuota(Optional.of(QUOTA_BYTES_PER_SECOND));
      cluster.nodes.runForMs(rng.between(0, 3_000));
      reassignSome();
      cluster.nodes.runForMs(rng.between(1_000, 5_000));
      setQuota(Optional.empty());
    } else if (move == Event.SATURATED_DISKS) {
      moveWithSaturatedDisks();
    } else {
      reassignSome();
    }
  }

  private List<PartitionImage> partitionsOf(String name) {
    TopicId topic = cluster.client.controller().image().topic(name).orElseThrow().id();
    return cluster.partitions().stream().filter(it -> it.id().topic().equals(topic)).toList();
  }

  private void reassignSome() {
    partitionsOf(TOPIC).stream().filter(_ -> rng.below(2) == 0).forEach(this::reassign);
  }

  private void setQuota(Optional<Double> bytesPerSecond) {
    var everyClient = QuotaEntity.of(Map.of(QuotaEntity.Kind.CLIENT_ID, Optional.empty()));
    var change = new Command.QuotaChange(everyClient, Map.of("producer_byte_rate", bytesPerSecond));
    cluster.execute(new Command.AlterQuotas(List.of(change), false));
  }

  /** The backlog can outlast the drain of a leader, whose appends are then still pending. */
  private void moveWithSaturatedDisks() {
    if (cluster.client.controller().image().topic(BULK_TOPIC).isEmpty()) {
      cluster.client.createTopic(BULK_TOPIC, BULK_PARTITIONS, replicas, Map.of());
    }
    awaitSettled();
    cluster.nodes.alive().forEach(it -> it.limitDisk(DISK_BYTES_PER_SECOND));
    for (int i = 1 + rng.below(2); i > 0; i--) {
      partitionsOf(BULK_TOPIC).forEach(it -> cluster.write(it, BULK_BYTES));
    }
    cluster.nodes.runForMs(rng.between(0, 500));
    if (rng.below(2) == 0) {
      cluster.set(BalanceKeys.DRAINED, rng.pick(nodes).value());
    } else {
      reassignSome();
    }
    cluster.nodes.runForMs(10_000);
    cluster.nodes.alive().forEach(SimNode::unlimitDisk);
    cluster.set(BalanceKeys.DRAINED, "");
  }

  private void addBroker() {
    NodeId node = NodeId.of(nodes.size() + 1);
    nodes.add(node);
    cluster.add(node, DISK_BYTES, Optional.empty());
    applySpeed(cluster.nodes.sim(node));
  }

  private void applySpeed(SimNode sim) {
    SimRng turns = rng.split();
    sim.maxFlushUs(maxFlushUs);
    sim.turnUs(() -> turns.below(100) == 0 ? turns.between(0, 10_000) : 0);
  }

  private void setMinInSync(int value) {
    var change = new Command.ConfigChange("min.insync.replicas", Command.Change.SET, "" + value);
    var alteration =
        new Command.Alteration(new Command.ConfigTarget.Topic(TOPIC), false, List.of(change));
    cluster.execute(new Command.AlterConfigs(List.of(alteration), false));
  }

  private void reassign(PartitionImage partition) {
    List<NodeId> others = new ArrayList<>(nodes);
    List<NodeId> target = new ArrayList<>();
    while (target.size() < replicas) {
      target.add(others.remove(rng.below(others.size())));
    }
    var move = new Command.Reassignment(TOPIC, partition.id().index(), Optional.of(target));
    cluster.execute(new Command.AlterReassignments(List.of(move), false));
  }

  /** Stops a broker as the server does on SIGTERM, which waits for such producers to leave. */
  private void restart(NodeId id) {
    awaitSettled();
    Node node = cluster.nodes.node(id);
    boolean isController = node.metadata().leader().equals(Optional.of(id));
    var isDone = new AtomicBoolean();
    node.handOver(HAND_OVER_MS, () -> isDone.set(true));
    cluster.nodes.runUntil("the handover", 2 * HAND_OVER_MS, isDone::get);
    cluster.nodes.runForMs(PlainProducer.MAX_REFRESH_MS + 100);
    if (isController) {
      // The next controller may appoint this broker once more, before it learns of the shutdown.
      cluster.nodes.runForMs(2 * PlainProducer.MAX_REFRESH_MS);
    }
    isDone.set(false);
    brokers.afterUnread(
        cluster.nodes.sim(id), () -> node.afterForwarded(() -> node.close(() -> isDone.set(true))));
    cluster.nodes.runUntil("the stop", SETTLE_MS, isDone::get);
    cluster.nodes.kill(id);
    cluster.nodes.runForMs(rng.between(0, 2_000));
    applySpeed(cluster.nodes.start(id));
    awaitSettled();
  }

  private void awaitSettled() {
    for (long waitedMs = 0; !isSettled(); waitedMs += 100) {
      if (waitedMs > SETTLE_MS) {
        throw new AssertionError("the moves have not ended: " + cluster.partitions());
      }
      cluster.nodes.runForMs(100);
    }
  }

  private boolean isSettled() {
    return cluster.nodes.alive().stream().allMatch(it -> it.node().isServing())
        && cluster.partitions().stream()
            .allMatch(it ->
                it.leader().isPresent()
                    && !it.isChanging()
                    && it.commitQuorum() == replicas / 2 + 1
                    && it.inSync().containsAll(it.replicas()));
  }
}
