package io.dure.runtime.stall;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.runtime.partition.NodeProbe;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** The base of tests that write to one topic of a simulated cluster while a disk has a fault. */
abstract class WrittenCluster {
  SimCluster cluster;
  SimClient client;
  List<PartitionId> partitions;

  void start(int nodes, int loops, int partitionCount) {
    start(new SimCluster(3, nodes, loops), partitionCount, nodes);
  }

  void start(SimCluster stopped, int partitionCount, int replicas) {
    cluster = stopped.startAll();
    client = new SimClient(cluster);
    client.awaitServing();
    TopicId topic =
        client.createTopic(
            "t", partitionCount, replicas, Map.of("min.insync.replicas", Optional.of("2")));
    partitions =
        IntStream.range(0, partitionCount).mapToObj(i -> new PartitionId(topic, i)).toList();
    partitions.forEach(partition -> client.produceUntilCommitted(partition, "first"));
    cluster.runForMs(3_000);
  }

  SimNode node(boolean isController) {
    return cluster.alive().stream()
        .filter(sim -> sim.node().metadata().controllerHere() == isController)
        .findFirst()
        .orElseThrow();
  }

  Optional<NodeId> leader(SimNode asked, PartitionId partition) {
    return asked.node().image().partition(partition).orElseThrow().leader();
  }

  /** Sends a record to each partition every 100 ms until one is committed. Returns the time. */
  long writeToAll(SimNode asked) {
    long startMs = cluster.scheduler().nowMs();
    List<PartitionId> left = new ArrayList<>(partitions);
    while (!left.isEmpty() && cluster.scheduler().nowMs() - startMs < 30_000) {
      List<Runnable> checks = new ArrayList<>();
      for (PartitionId partition : left) {
        leader(asked, partition)
            .map(leader -> client.send(leader, partition, "next"))
            .ifPresent(response ->
                checks.add(() -> {
                  if (response.isDone() && response.get() instanceof AppendOutcome.Committed) {
                    left.remove(partition);
                  }
                }));
      }
      cluster.runForMs(100);
      checks.forEach(Runnable::run);
    }
    return cluster.scheduler().nowMs() - startMs;
  }

  /** Writes for the given time, and returns the longest time that a round of writes took. */
  long longestWrite(SimNode stalled, long forMs) {
    SimNode asked =
        cluster.alive().stream().filter(sim -> sim != stalled).findFirst().orElseThrow();
    long longestMs = 0;
    for (long untilMs = cluster.scheduler().nowMs() + forMs;
        cluster.scheduler().nowMs() < untilMs; ) {
      longestMs = Math.max(longestMs, writeToAll(asked));
    }
    return longestMs;
  }

  void awaitAllEqual() {
    cluster.runForMs(3_000);
    for (PartitionId partition : partitions) {
      long end = client.produceUntilCommitted(partition, "last") + 1;
      for (SimNode sim : cluster.alive()) {
        if (!sim.node().image().partition(partition).orElseThrow().hasMember(sim.id())) {
          continue;
        }
        cluster.runUntil(
            sim.id() + " has caught up",
            200,
            () -> NodeProbe.describe(sim.node(), partition).contains(" end " + end + " "));
      }
    }
  }

  /** Stalls a disk for 3 s under load. Returns the longest time that a round of writes took. */
  long stall(SimNode stalled, SimNode.DiskStall kind) {
    stalled.stallDisk(kind);
    cluster.scheduler().afterMs(3_000, stalled::resumeDisk);
    return longestWrite(stalled, 5_000);
  }

  /** Returns the number of partitions that the node leads, according to the controller. */
  long leaderships(NodeId node) {
    return partitions.stream()
        .filter(each -> leader(node(true), each).equals(Optional.of(node)))
        .count();
  }
}
