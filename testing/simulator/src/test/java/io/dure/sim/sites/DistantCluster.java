package io.dure.sim.sites;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.PartitionImage;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimLinks;
import io.dure.sim.SimNode;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A simulated cluster with production timeouts and one topic, whose writes are timed at the leader.
 */
final class DistantCluster {
  static final long GIGABIT = 125_000_000;
  private static final long TIMEOUT_MS = 20_000;

  private final SimCluster cluster;
  private final SimScheduler scheduler;
  private final SimClient client;
  private final List<PartitionId> partitions;

  /** Starts the nodes, creates a partition for each, and waits until the cluster is idle. */
  DistantCluster(SimCluster nodes) {
    cluster = nodes.startAll();
    scheduler = cluster.scheduler();
    client = new SimClient(cluster);
    cluster.runUntil(
        "all brokers are serving",
        TIMEOUT_MS,
        () -> cluster.alive().stream().allMatch(node -> node.node().isServing()));
    cluster.runForMs(1_000);
    int count = cluster.voters().size();
    TopicId topic = client.createTopic("events", count, 3);
    partitions = IntStream.range(0, count).mapToObj(i -> new PartitionId(topic, i)).toList();
    cluster.runForMs(3_000);
  }

  /** Returns three brokers in three racks, with the same round trip between all of them. */
  static SimCluster threeSites(long seed, long roundTripMs) {
    return new SimCluster(seed, 3, 1)
        .withLinks(
            new SimLinks()
                .withRacks(List.of("a", "b", "c"))
                .withLink("a", "b", roundTripMs, GIGABIT)
                .withLink("b", "c", roundTripMs, GIGABIT)
                .withLink("c", "a", roundTripMs, GIGABIT));
  }

  SimCluster nodes() {
    return cluster;
  }

  List<PartitionId> partitions() {
    return partitions;
  }

  NodeId controller() {
    return client.controller().metadata().leader().orElseThrow();
  }

  int controllerEpoch() {
    return client.controller().metadata().epoch();
  }

  PartitionImage image(PartitionId partition) {
    return client.controller().image().partition(partition).orElseThrow();
  }

  NodeId leader(PartitionId partition) {
    return image(partition).leader().orElseThrow();
  }

  /** Returns a partition that the controller leads, or one that another broker leads. */
  PartitionId partition(boolean ledByController) {
    return partitions.stream()
        .filter(each -> leader(each).equals(controller()) == ledByController)
        .findFirst()
        .orElseThrow();
  }

  /**
   * Writes {@code count} batches to one partition at a fixed interval, without waiting for their
   * responses. Returns the 99th percentile of the commit latency.
   */
  long commitP99Ms(int count, long intervalUs, int valueBytes) {
    PartitionId partition = partitions.getFirst();
    NodeId leader = leader(partition);
    String value = "x".repeat(valueBytes);
    List<Long> latenciesUs = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      scheduler.afterUs(
          i * intervalUs,
          () -> {
            long sentUs = scheduler.nowUs();
            write(leader, partition, value, () -> latenciesUs.add(scheduler.nowUs() - sentUs));
          });
    }
    cluster.runUntil(
        "all batches are committed",
        count * intervalUs / 1000 + TIMEOUT_MS,
        () -> latenciesUs.size() == count);
    latenciesUs.sort(null);
    return Math.round(latenciesUs.get(count * 99 / 100) / 1000.0);
  }

  /**
   * Applies a fault to the leader of a partition, and returns the time until another broker commits
   * a record. A record is offered to each of them every 5 ms.
   */
  long failoverMs(PartitionId partition, Consumer<NodeId> fault) {
    NodeId failed = leader(partition);
    long startMs = scheduler.nowMs();
    fault.accept(failed);
    List<Long> committedMs = new ArrayList<>();
    while (committedMs.isEmpty()) {
      if (scheduler.nowMs() - startMs > TIMEOUT_MS) {
        throw new AssertionError("no commit after the failure" + client.state(partition));
      }
      for (SimNode node : cluster.alive()) {
        if (!node.id().equals(failed)) {
          write(node.id(), partition, "x", () -> committedMs.add(scheduler.nowMs()));
        }
      }
      cluster.runForMs(5);
    }
    return committedMs.getFirst() - startMs;
  }

  private void write(NodeId node, PartitionId partition, String value, Runnable onCommit) {
    cluster
        .node(node)
        .partitions()
        .append(
            partition,
            SimClient.batch(value),
            -1,
            scheduler.nowMs() + TIMEOUT_MS,
            Runnable::run,
            outcome -> {
              if (outcome instanceof AppendOutcome.Committed) {
                onCommit.run();
              }
            });
  }
}
