package io.dure.controller.state;

import io.dure.base.NodeId;
import io.dure.controller.api.CommandResult;
import io.dure.memory.Budget;
import io.dure.memory.MemoryBudget;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MetadataSize;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.wire.WireError;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Rejects requests that would make the metadata larger than its memory budget, or give a broker
 * more replicas than fit into its heap. All brokers are assumed to have the controller's heap size.
 * The controller's own records, deletions and broker settings are exempt.
 *
 * <p>Overrides for groups and client metrics are rejected above 88 % of the budget, and those for
 * topics at 100 %.
 */
public final class MetadataAdmission {
  /**
   * An idle replica uses about 2 KiB; the rest is for active replicas and for the memory budgets.
   */
  private static final long HEAP_PER_REPLICA = 12 << 10;

  private final long maxReplicas;
  private final MemoryBudget memory;

  /** The end offset of the image that was last measured. */
  private long measuredEnd = -1;

  public MetadataAdmission(MemoryBudgets budgets) {
    maxReplicas = budgets.heapBytes() / HEAP_PER_REPLICA;
    memory = budgets.of(Budget.METADATA).forecast("the controller");
  }

  /** Starts from the image of a newly activated controller. */
  void reset(ClusterImage image) {
    measure(image);
    memory.markLoaded();
  }

  private void measure(ClusterImage image) {
    memory.add(MetadataSize.of(image) - memory.usedBytes());
    measuredEnd = image.endOffset();
  }

  /** Counts appended records. Deletions are accounted for when the image is next measured. */
  void onAppend(ClusterImage before, List<MetadataRecord> records) {
    memory.add(Math.max(MetadataSize.growth(before, records), 0));
  }

  /** Returns why the records must not be appended; empty if there is memory for them. */
  Optional<CommandResult.Result> rejection(
      ClusterImage image,
      BrokerLoads loads,
      MemoryBudget.Growth growth,
      List<MetadataRecord> records) {
    long bytes = MetadataSize.growth(image, records);
    if (!memory.fits(growth, bytes) && measuredEnd != image.endOffset()) {
      measure(image);
    }
    if (!memory.admit(growth, bytes)) {
      return rejected(
          ("The metadata uses %d KiB of the %d KiB of broker heap reserved for it, which"
                  + " leaves no room for this request. Delete unused topics, ACLs, users, quotas or"
                  + " configurations, or increase the heap size of all brokers.")
              .formatted(memory.usedBytes() >> 10, memory.limitBytes() >> 10));
    }
    for (Map.Entry<NodeId, Integer> each : addedReplicas(records).entrySet()) {
      long replicas = (long) loads.replicaCount(each.getKey()) + each.getValue();
      if (replicas > maxReplicas) {
        memory.countRejection("the controller");
        return rejected(
            ("Broker %d would have %d replicas, but its heap size allows at most %d. Delete"
                    + " unused topics, add brokers, or increase the heap size of all brokers.")
                .formatted(each.getKey().value(), replicas, maxReplicas));
      }
    }
    return Optional.empty();
  }

  private static Map<NodeId, Integer> addedReplicas(List<MetadataRecord> records) {
    Map<NodeId, Integer> added = new TreeMap<>();
    for (MetadataRecord record : records) {
      if (record instanceof MetadataRecord.PartitionCreated created) {
        created.replicas().forEach(node -> added.merge(node, 1, Integer::sum));
      }
    }
    return added;
  }

  /** See {@link ControllerContext#deletedTopicsToErase}. */
  List<TopicImage> deletedTopicsToErase(
      ClusterImage image,
      BrokerLoads loads,
      int maxPartitions,
      List<MetadataRecord> records,
      Comparator<TopicImage> order) {
    if (image.partitionCount() == image.forClients().partitionCount()) {
      return List.of();
    }
    long bytes = MetadataSize.growth(image, records);
    if (!memory.fits(MemoryBudget.Growth.NEW, bytes) && measuredEnd != image.endOffset()) {
      measure(image);
    }
    long partitions =
        image.partitionCount()
            + records.stream().filter(MetadataRecord.PartitionCreated.class::isInstance).count();
    Map<NodeId, Integer> replicas = addedReplicas(records);
    replicas.replaceAll((node, added) -> added + loads.replicaCount(node));
    if (fits(bytes, 0, partitions <= maxPartitions, replicas)) {
      return List.of();
    }
    List<TopicImage> deleted = image.deletedTopics().stream().sorted(order).toList();
    long freedBytes = 0;
    for (int i = 0; i < deleted.size(); i++) {
      TopicImage topic = deleted.get(i);
      freedBytes += MetadataSize.of(topic);
      partitions -= topic.partitions().size();
      for (PartitionImage partition : topic.partitions()) {
        partition.members().forEach(node -> replicas.computeIfPresent(node, (_, n) -> n - 1));
      }
      if (fits(bytes, freedBytes, partitions <= maxPartitions, replicas)) {
        return deleted.subList(0, i + 1);
      }
    }
    return List.of();
  }

  private boolean fits(
      long bytes, long freedBytes, boolean partitionsFit, Map<NodeId, Integer> replicas) {
    memory.add(-freedBytes);
    boolean bytesFit = memory.fits(MemoryBudget.Growth.NEW, bytes);
    memory.add(freedBytes);
    return bytesFit && partitionsFit && replicas.values().stream().allMatch(n -> n <= maxReplicas);
  }

  private static Optional<CommandResult.Result> rejected(String message) {
    return Optional.of(CommandResult.Result.rejected(WireError.POLICY_VIOLATION, message));
  }
}
