package io.dure.broker.coordinator;

import io.dure.base.MemoryAllowance;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.loop.ShareReporter;

/**
 * The memory accounting of a coordinator. Each partition of the internal topic gets an equal part
 * of the memory share, regardless of which broker leads it, so that a single broker can load all
 * partitions. Confined to the partition's event loop.
 */
final class CoordinatorMemory {
  private final ShareReporter share;
  private final PartitionId partition;
  private final String partitionName;
  private MemoryAllowance allowance = new MemoryAllowance(0);
  private long reportedBytes;

  CoordinatorMemory(ShareReporter share, String topic, PartitionId partition) {
    this.share = share;
    this.partition = partition;
    this.partitionName = topic + "-" + partition.index();
  }

  /** Returns the allowance of a new core, which replaces the previous one. */
  MemoryAllowance renew(ClusterImage image) {
    release();
    report(image);
    return allowance;
  }

  /** Reports usage and rejections, and adjusts the limit to the current partition count. */
  void report(ClusterImage image) {
    int partitions = image.topic(partition.topic()).map(t -> t.partitions().size()).orElse(1);
    allowance.setLimitBytes(share.limitBytes() / Math.max(partitions, 1));
    share.add(allowance.usedBytes() - reportedBytes);
    reportedBytes = allowance.usedBytes();
    share.countRejections(allowance.takeRejections(), partitionName);
  }

  /** Releases the memory of a discarded core. */
  void release() {
    share.countRejections(allowance.takeRejections(), partitionName);
    share.add(-reportedBytes);
    reportedBytes = 0;
    allowance = new MemoryAllowance(0);
  }
}
