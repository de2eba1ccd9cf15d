package io.dure.controller.balancer;

import io.dure.balance.PartitionWeights;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.SortedTree;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEvent;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.model.BalanceOutlook.Rates;
import io.dure.model.LoadReport;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The sizes and traffic of partitions, as reported by their leaders. Immutable, so that plans can
 * read it off the event loop. Kept in memory only, because leaders report again to a new
 * controller. A size or rate is accepted only from the current leader of a partition, so delayed or
 * duplicate reports are harmless, and the image bounds the number of entries.
 */
final class ReportedLoads implements PartitionWeights {
  /**
   * Planning requires reports for at least this many out of every ten partitions that a broker
   * leads.
   */
  private static final int MIN_REPORTED_TENTHS = 9;

  /**
   * Refers to the image's instance of the ID, so that the report's instance is not retained.
   *
   * @param copied the sizes that the learners have reported
   */
  private record Load(
      PartitionId partition,
      long bytes,
      long bytesPerSecond,
      long fetchedBytesPerSecond,
      int fetchWindowMs,
      boolean isWrittenSteadily,
      Map<NodeId, Long> copied) {
    Load withCopied(Map<NodeId, Long> sizes) {
      return new Load(
          partition,
          bytes,
          bytesPerSecond,
          fetchedBytesPerSecond,
          fetchWindowMs,
          isWrittenSteadily,
          Map.copyOf(sizes));
    }
  }

  /** A partition whose leader traffic must not change before a time. */
  private record Kept(PartitionId partition, long untilMs) {}

  private static final Comparator<PartitionId> ORDER =
      Comparator.comparing((PartitionId id) -> id.topic().value())
          .thenComparingInt(PartitionId::index);

  static final ReportedLoads EMPTY =
      new ReportedLoads(SortedTree.empty(ORDER), SortedTree.empty(ORDER), 0);

  private final SortedTree<PartitionId, Load> loads;
  private final SortedTree<PartitionId, Kept> kept;
  private final long nowMs;

  private ReportedLoads(
      SortedTree<PartitionId, Load> loads, SortedTree<PartitionId, Kept> kept, long nowMs) {
    this.loads = loads;
    this.kept = kept;
    this.nowMs = nowMs;
  }

  ReportedLoads with(ControllerEvent.LoadsReported report, ClusterImage image, long receivedMs) {
    SortedTree<PartitionId, Load> newLoads = loads;
    SortedTree<PartitionId, Kept> newKept = kept;
    for (LoadReport load : report.loads()) {
      PartitionImage partition = image.partition(load.partition()).orElse(null);
      if (partition == null) {
        continue;
      }
      PartitionId id = partition.id();
      if (partition.leader().filter(report.from()::equals).isPresent()) {
        newLoads = newLoads.with(id, merged(partition, load));
      } else if (partition.isLearner(report.from()) && has(id)) {
        Map<NodeId, Long> copied = copiedByLearners(partition);
        copied.put(report.from(), load.bytes());
        newLoads = newLoads.with(id, loads.get(id).orElseThrow().withCopied(copied));
      }
      if (load.leaderKeptMs() > 0) {
        newKept = keeping(newKept, id, receivedMs + load.leaderKeptMs());
      }
    }
    return new ReportedLoads(newLoads, newKept, receivedMs);
  }

  /**
   * Followers see no fetches, so the old rate stays until a new leader has measured for as long.
   */
  private Load merged(PartitionImage partition, LoadReport load) {
    PartitionId id = partition.id();
    Optional<Load> longer = loads.get(id).filter(old -> old.fetchWindowMs > load.fetchWindowMs());
    return new Load(
        id,
        load.bytes(),
        load.bytesPerSecond(),
        longer.map(Load::fetchedBytesPerSecond).orElse(load.fetchedBytesPerSecond()),
        longer.map(Load::fetchWindowMs).orElse(load.fetchWindowMs()),
        load.isWrittenSteadily(),
        Map.copyOf(copiedByLearners(partition)));
  }

  private Map<NodeId, Long> copiedByLearners(PartitionImage partition) {
    Map<NodeId, Long> copied =
        new HashMap<>(loads.get(partition.id()).map(Load::copied).orElse(Map.of()));
    copied.keySet().retainAll(partition.learners());
    return copied;
  }

  /** Forgets the progress of earlier copies, before a new one begins. */
  ReportedLoads withoutCopied(PartitionId partition) {
    return loads
        .get(partition)
        .map(
            it -> new ReportedLoads(loads.with(it.partition, it.withCopied(Map.of())), kept, nowMs))
        .orElse(this);
  }

  /** Returns what a broker has yet to receive, if it is a learner or becomes one. */
  long bytesToCopy(PartitionImage partition, NodeId node) {
    return loads
        .get(partition.id())
        .map(it ->
            Math.max(
                0, it.bytes - (partition.isLearner(node) ? it.copied.getOrDefault(node, 0L) : 0)))
        .orElse(0L);
  }

  private static SortedTree<PartitionId, Kept> keeping(
      SortedTree<PartitionId, Kept> kept, PartitionId id, long untilMs) {
    return kept.get(id).filter(it -> it.untilMs >= untilMs).isPresent()
        ? kept
        : kept.with(id, new Kept(id, untilMs));
  }

  ReportedLoads keepingLeader(PartitionId partition, long untilMs) {
    return new ReportedLoads(loads, keeping(kept, partition, untilMs), nowMs);
  }

  ReportedLoads without(PartitionId partition) {
    return new ReportedLoads(loads.without(partition), kept.without(partition), nowMs);
  }

  /** Returns the reported partitions that no longer exist. */
  List<PartitionId> erased(ClusterImage image) {
    return Stream.concat(
            loads.values().stream().map(Load::partition),
            kept.values().stream().map(Kept::partition))
        .filter(id -> image.partition(id).isEmpty())
        .toList();
  }

  /** Returns whether every live leader has reported nearly all partitions that it leads. */
  boolean covers(ClusterImage image) {
    return covers(image, _ -> true);
  }

  private boolean covers(ClusterImage image, Predicate<Load> isUsable) {
    Map<NodeId, int[]> knownAndAll = new HashMap<>();
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        partition
            .leader()
            .filter(image::isLive)
            .ifPresent(leader -> {
              int[] counts = knownAndAll.computeIfAbsent(leader, _ -> new int[2]);
              counts[0] += loads.get(partition.id()).filter(isUsable).isPresent() ? 1 : 0;
              counts[1]++;
            });
      }
    }
    return knownAndAll.values().stream()
        .allMatch(counts -> counts[0] * 10L >= counts[1] * (long) MIN_REPORTED_TENTHS);
  }

  /** Like {@link #covers(ClusterImage)}, for the fetches, which only leaders measure. */
  boolean coversFetches(ClusterImage image) {
    return covers(image, load -> load.fetchWindowMs > 0);
  }

  boolean has(PartitionId partition) {
    return loads.get(partition).isPresent();
  }

  /** Returns the load of every registered broker. */
  Map<NodeId, CommandResult.BrokerLoad> brokerLoads(ClusterImage image) {
    Map<NodeId, CommandResult.BrokerLoad> sums = new HashMap<>();
    image.brokers().forEach(broker -> sums.put(broker.node(), new CommandResult.BrokerLoad(0, 0)));
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        long bytes = bytes(partition.id());
        partition.replicas().forEach(node -> add(sums, node, bytes, 0));
        partition
            .leader()
            .ifPresent(leader -> add(sums, leader, 0, rates(partition.id(), 1).received()));
      }
    }
    return sums;
  }

  private static void add(
      Map<NodeId, CommandResult.BrokerLoad> sums, NodeId node, long bytes, long bytesPerSecond) {
    sums.computeIfPresent(
        node,
        (_, sum) ->
            new CommandResult.BrokerLoad(
                sum.bytes() + bytes, sum.bytesPerSecond() + bytesPerSecond));
  }

  @Override
  public long bytes(PartitionId partition) {
    return loads.get(partition).map(Load::bytes).orElse(0L);
  }

  @Override
  public Rates rates(PartitionId partition, int replicas) {
    return loads
        .get(partition)
        .map(it ->
            new Rates(
                it.bytesPerSecond, it.fetchedBytesPerSecond + it.bytesPerSecond * (replicas - 1)))
        .orElse(Rates.NONE);
  }

  /** Returns the write rate, or 0 if the writes have just begun or have paused. */
  long steadyBytesPerSecond(PartitionId partition) {
    return loads
        .get(partition)
        .filter(Load::isWrittenSteadily)
        .map(Load::bytesPerSecond)
        .orElse(0L);
  }

  @Override
  public boolean keepsLeader(PartitionId partition) {
    return kept.get(partition).filter(it -> it.untilMs > nowMs).isPresent();
  }
}
