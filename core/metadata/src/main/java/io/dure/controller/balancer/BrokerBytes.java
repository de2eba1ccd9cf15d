package io.dure.controller.balancer;

import io.dure.base.NodeId;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The sizes of each broker's replicas, by their state. Reads all partitions, off the event loop.
 */
final class BrokerBytes {
  /** The replicas after the reassignments in progress. */
  final Map<NodeId, Long> assigned = new HashMap<>();

  /** The replicas that those reassignments remove. */
  final Map<NodeId, Long> outgoing = new HashMap<>();

  /** What the disks have yet to receive. */
  final Map<NodeId, Long> incoming = new HashMap<>();

  /** The brokers that receive a partition whose size is not reported yet. */
  final Set<NodeId> receivingUnknown = new HashSet<>();

  final List<PartitionImage> reassigned = new ArrayList<>();

  BrokerBytes(PlanInput input) {
    Set<NodeId> behind = new HashSet<>();
    for (TopicImage topic : input.image().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        add(partition, input.loads().latest());
        if (!partition.inSync().containsAll(partition.replicas())) {
          partition.replicas().stream()
              .filter(it -> !partition.inSync().contains(it))
              .forEach(behind::add);
        }
      }
    }
    // A broker that returns with an empty disk copies all of its replicas.
    for (NodeId node : behind) {
      long lacking =
          input
              .disks()
              .report(node)
              .map(it -> assigned.getOrDefault(node, 0L) - it.usedBytes())
              .orElse(0L);
      if (lacking > 0) {
        incoming.merge(node, lacking, Math::max);
      }
    }
  }

  private void add(PartitionImage partition, ReportedLoads loads) {
    long bytes = loads.bytes(partition.id());
    List<NodeId> wanted = partition.target().isEmpty() ? partition.replicas() : partition.target();
    for (NodeId node : partition.members()) {
      (wanted.contains(node) ? assigned : outgoing).merge(node, bytes, Long::sum);
    }
    if (!partition.target().isEmpty()) {
      reassigned.add(partition);
      partition
          .learners()
          .forEach(node -> incoming.merge(node, loads.bytesToCopy(partition, node), Long::sum));
      if (!loads.has(partition.id())) {
        receivingUnknown.addAll(partition.learners());
      }
    }
  }
}
