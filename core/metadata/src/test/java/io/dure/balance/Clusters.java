package io.dure.balance;

import io.dure.base.LeaderRacks;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Builds cluster layouts for tests and applies plans to them. */
final class Clusters {
  private Clusters() {}

  static List<Layout.Broker> brokers(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(i -> broker(i, BrokerDuty.OPEN)).toList();
  }

  static Layout.Broker broker(int id, BrokerDuty brokerDuty) {
    return new Layout.Broker(new NodeId(id), Optional.empty(), brokerDuty, 0);
  }

  static Layout.Broker broker(int id, String rack) {
    return new Layout.Broker(new NodeId(id), Optional.of(rack), BrokerDuty.OPEN, 0);
  }

  /** Returns brokers in the racks a, b, c and so on, which have these sizes. */
  static List<Layout.Broker> racks(int... sizes) {
    List<Layout.Broker> brokers = new ArrayList<>();
    for (int rack = 0; rack < sizes.length; rack++) {
      for (int i = 0; i < sizes[rack]; i++) {
        brokers.add(broker(brokers.size() + 1, Character.toString('a' + rack)));
      }
    }
    return brokers;
  }

  static Layout withLeaderRacks(Layout layout, String... names) {
    var racks = new LeaderRacks(List.of(names));
    return with(
        layout, b -> new Layout.Broker(b.node(), b.rack(), b.brokerDuty(), racks.rank(b.rack())));
  }

  static Layout.Partition partition(int topic, int index, long bytes, Integer... on) {
    return new Layout.Partition(
        "t" + topic,
        new PartitionId(new TopicId(new UUID(7, topic)), index),
        Arrays.stream(on).map(NodeId::new).toList(),
        on.length,
        Layout.Hold.FREE,
        bytes,
        0);
  }

  /**
   * Returns partitions assigned round-robin, as the controller does: P0 on 1, 2, 3; P1 on 2, 3, 1;
   * and so on.
   */
  static List<Layout.Partition> roundRobin(
      int topic, int partitions, int replicas, int brokers, long bytes) {
    List<Layout.Partition> all = new ArrayList<>();
    for (int i = 0; i < partitions; i++) {
      Integer[] on = new Integer[replicas];
      for (int c = 0; c < replicas; c++) {
        on[c] = 1 + (topic + i + c) % brokers;
      }
      all.add(partition(topic, i, bytes, on));
    }
    return all;
  }

  /** Returns partitions of random sizes on random brokers. */
  static List<Layout.Partition> scattered(
      Random random, int topics, int brokers, int replicas, long maxBytes) {
    List<Layout.Partition> all = new ArrayList<>();
    for (int topic = 0; topic < topics; topic++) {
      int partitions = 1 + random.nextInt(20);
      for (int i = 0; i < partitions; i++) {
        List<Integer> ids = new ArrayList<>(IntStream.rangeClosed(1, brokers).boxed().toList());
        java.util.Collections.shuffle(ids, random);
        long bytes = maxBytes == 0 ? 0 : (long) (random.nextDouble() * maxBytes);
        all.add(partition(topic, i, bytes, ids.subList(0, replicas).toArray(Integer[]::new)));
      }
    }
    return all;
  }

  static Layout with(Layout layout, UnaryOperator<Layout.Broker> change) {
    return new Layout(layout.brokers().stream().map(change).toList(), layout.partitions());
  }

  static Layout with(Layout layout, int broker, BrokerDuty brokerDuty) {
    return with(
        layout,
        b ->
            b.node().value() == broker
                ? new Layout.Broker(b.node(), b.rack(), brokerDuty, b.leaderRank())
                : b);
  }

  static Layout plus(Layout layout, Layout.Broker... more) {
    List<Layout.Broker> brokers = new ArrayList<>(layout.brokers());
    brokers.addAll(List.of(more));
    return new Layout(brokers, layout.partitions());
  }

  /** Returns the layout after the moves have completed. */
  static Layout after(Layout layout, List<Move> moves) {
    Map<PartitionId, Move> byId =
        moves.stream().collect(Collectors.toMap(Move::partition, move -> move));
    return new Layout(
        layout.brokers(),
        layout.partitions().stream()
            .map(p -> byId.containsKey(p.id()) ? moved(p, byId.get(p.id()).to()) : p)
            .toList());
  }

  private static Layout.Partition moved(Layout.Partition p, List<NodeId> to) {
    return new Layout.Partition(
        p.topic(),
        p.id(),
        to,
        p.targetReplicationFactor(),
        p.hold(),
        p.bytes(),
        p.bytesPerSecond());
  }

  /**
   * Executes a few moves at a time and replans after each batch. Fails if the plans do not
   * converge.
   */
  static Steps execute(Layout layout, int batchSize) {
    long bytes = 0;
    int moves = 0;
    int leadersChanged = 0;
    Layout now = layout;
    for (int i = 0; i < 100_000; i++) {
      List<Move> next = Planner.plan(now, ImbalanceTolerance.DEFAULT, batchSize);
      if (next.isEmpty()) {
        return new Steps(now, moves, bytes, leadersChanged);
      }
      bytes += next.stream().mapToLong(Move::bytes).sum();
      moves += next.size();
      leadersChanged +=
          (int)
              next.stream()
                  .filter(move -> !move.from().getFirst().equals(move.to().getFirst()))
                  .count();
      now = after(now, next);
    }
    throw new AssertionError("the plans do not converge");
  }

  record Steps(Layout layout, int moves, long bytes, int leadersChanged) {}

  static long[] replicas(Layout layout) {
    return count(layout, p -> p.replicas());
  }

  static long[] leaderCounts(Layout layout) {
    return count(layout, p -> p.replicas().subList(0, 1));
  }

  private static long[] count(
      Layout layout, java.util.function.Function<Layout.Partition, List<NodeId>> nodes) {
    long[] counts = new long[layout.brokers().size()];
    for (Layout.Partition p : layout.partitions()) {
      for (NodeId node : nodes.apply(p)) {
        counts[indexOf(layout, node)]++;
      }
    }
    return counts;
  }

  static long[] diskUsage(Layout layout) {
    long[] diskUsage = new long[layout.brokers().size()];
    for (Layout.Partition p : layout.partitions()) {
      for (NodeId node : p.replicas()) {
        diskUsage[indexOf(layout, node)] += p.bytes();
      }
    }
    return diskUsage;
  }

  static int indexOf(Layout layout, NodeId node) {
    for (int i = 0; i < layout.brokers().size(); i++) {
      if (layout.brokers().get(i).node().equals(node)) {
        return i;
      }
    }
    throw new AssertionError(node + " is unknown");
  }

  /**
   * Returns the difference between the largest and smallest count among the brokers that may
   * receive replicas.
   */
  static long spread(Layout layout, long[] counts) {
    var open =
        IntStream.range(0, counts.length)
            .filter(b -> layout.brokers().get(b).brokerDuty() == BrokerDuty.OPEN)
            .mapToLong(b -> counts[b])
            .summaryStatistics();
    return open.getMax() - open.getMin();
  }

  static Layout only(Layout layout, String topic) {
    return new Layout(
        layout.brokers(),
        layout.partitions().stream().filter(p -> p.topic().equals(topic)).toList());
  }

  static List<String> topics(Layout layout) {
    return layout.partitions().stream().map(Layout.Partition::topic).distinct().toList();
  }
}
