package io.dure.broker.coordinator;

import io.dure.base.MemoryAllowance;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.loop.ShareReporter;

/**
 * The memory of one coordinator. Each partition of the internal topic gets an equal part of the
 * share, wherever it is led, so that a single broker can load all of them. Confined to the
 * partition's event loop.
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

  /** Reports use and rejections, and follows a change in the number of partitions. */
  void report(ClusterImage image) {
    int partitions = image.topic(partition.topic()).map(t -> t.partitions().size()).orElse(1);
    allowance.setLimitBytes(share.limitBytes() / Math.max(partitions, 1));
    share.add(allowance.usedBytes() - reportedBytes);
    reportedBytes = allowance.usedBytes();
    share.countRejections(allowance.takeRejections(), partitionName);
  }

  /** Gives back the memory of a core that is dropped. */
  void release() {
    share.countRejections(allowance.takeRejections(), partitionName);
    share.add(-reportedBytes);
    reportedBytes = 0;
    allowance = new MemoryAllowance(0);
  }
}
