package io.dure.controller.election;

import io.dure.base.Assurance;
import io.dure.base.NodeId;
import io.dure.controller.TestCluster;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.metadata.PartitionImage;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Simulated replicas that respond to every fence request and catch up immediately. */
final class SimulatedReplicas {
  private final TestCluster cluster;

  SimulatedReplicas(TestCluster cluster) {
    this.cluster = cluster;
  }

  void run(long ms, Integer... live) {
    Set<NodeId> up = new TreeSet<>(TestCluster.nodes(live));
    int[] heartbeating = List.of(live).stream().mapToInt(Integer::intValue).toArray();
    for (long until = cluster.nowMs + ms; cluster.nowMs < until; ) {
      cluster.advanceTime(50, heartbeating);
      List<ControllerEffect.SendFence> fences = List.copyOf(cluster.fences);
      cluster.fences.clear();
      for (ControllerEffect.SendFence fence : fences) {
        if (up.contains(fence.to())) {
          respond(fence);
        }
      }
      reportInSync(up);
    }
  }

  private void respond(ControllerEffect.SendFence fence) {
    cluster.step(
        new ControllerEvent.FenceResponsesReceived(
            fence.to(),
            fence.controllerEpoch(),
            cluster.incarnation(fence.to().value()),
            Long.MAX_VALUE,
            fence.fences().stream()
                .map(of ->
                    new ControllerEvent.FenceResponse(
                        of.partition(), of.epoch(), of.epoch() - 1, 0, 10, Assurance.INTACT))
                .toList()));
  }

  private void reportInSync(Set<NodeId> up) {
    cluster
        .image
        .topics()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(partition -> {
                  Set<NodeId> isr = new TreeSet<>(partition.members());
                  isr.retainAll(up);
                  if (partition.leader().isPresent() && !partition.inSync().equals(isr)) {
                    cluster.step(
                        new ControllerEvent.InSyncReported(
                            partition.leader().get(), partition.id(), partition.epoch(), isr));
                  }
                }));
  }

  long leaders(String topic, int broker) {
    return cluster.topic(topic).partitions().stream()
        .map(PartitionImage::leader)
        .filter(leader -> leader.filter(TestCluster.node(broker)::equals).isPresent())
        .count();
  }
}
