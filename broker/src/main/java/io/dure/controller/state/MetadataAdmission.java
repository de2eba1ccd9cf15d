package io.dure.controller.state;

import io.dure.base.MemoryAllowance;
import io.dure.base.MemoryBudget;
import io.dure.base.MemoryShare;
import io.dure.base.NodeId;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Rejects requests that would make the metadata larger than its share of the heap, or give a broker
 * more replicas than its heap holds. All brokers are assumed to have the controller's heap. The
 * controller's own records, deletions and broker settings are not subject to it.
 */
public final class MetadataAdmission {
  /** An idle replica takes about 2 KiB; the rest is for those in use and for the other shares. */
  private static final long HEAP_PER_REPLICA = 12 << 10;

  private final long maxReplicas;
  private final MemoryAllowance memory;

  /** The end offset of the image that was last measured. */
  private long measuredEnd = -1;

  public MetadataAdmission(MemoryBudget budget) {
    maxReplicas = budget.heapBytes() / HEAP_PER_REPLICA;
    memory = new MemoryAllowance(budget.limit(MemoryShare.METADATA));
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

  /** Counts records that are appended. Deletions are noticed when the image is measured again. */
  void onAppend(ClusterImage before, List<MetadataRecord> records) {
    memory.add(Math.max(MetadataSize.growth(before, records), 0));
  }

  /** Returns why the records must not be appended; empty if there is memory for them. */
  Optional<CommandResult.Result> rejection(
      ClusterImage image,
      BrokerLoads loads,
      MemoryAllowance.Growth growth,
      List<MetadataRecord> records) {
    long bytes = MetadataSize.growth(image, records);
    if (!memory.fits(growth, bytes) && measuredEnd != image.endOffset()) {
      measure(image);
    }
    if (!memory.admit(growth, bytes)) {
      return rejected(
          ("The metadata takes %d KiB of the %d KiB that a broker's heap has for it, which leaves"
                  + " no room for this request. Delete unused topics, ACLs, users, quotas or"
                  + " configurations, or give all brokers a larger heap.")
              .formatted(memory.usedBytes() >> 10, memory.limitBytes() >> 10));
    }
    Map<NodeId, Integer> added = new TreeMap<>();
    for (MetadataRecord record : records) {
      if (record instanceof MetadataRecord.PartitionCreated created) {
        created.replicas().forEach(node -> added.merge(node, 1, Integer::sum));
      }
    }
    for (Map.Entry<NodeId, Integer> each : added.entrySet()) {
      long replicas = (long) loads.copies(each.getKey()) + each.getValue();
      if (replicas > maxReplicas) {
        memory.countRejection();
        return rejected(
            ("Broker %d would have %d replicas, and its heap holds at most %d. Delete unused"
                    + " topics, add brokers, or give all brokers a larger heap.")
                .formatted(each.getKey().value(), replicas, maxReplicas));
      }
    }
    return Optional.empty();
  }

  private static Optional<CommandResult.Result> rejected(String message) {
    return Optional.of(CommandResult.Result.refused(WireError.POLICY_VIOLATION, message));
  }

  public long takeRejections() {
    return memory.takeRejections();
  }
}
