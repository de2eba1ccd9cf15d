package io.dure.cli.records;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.PartitionInfo;

/**
 * Assigns records without a key to the partitions in turn. The producer's own partitioner changes
 * the partition only after a full batch, so a short input would go to a single partition.
 */
final class ProduceRotation {
  /** Starts at a random partition, so that commands that write one record are also spread. */
  private long turn = ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);

  /** Returns the next partition that has a leader, or any partition if none has one. */
  int next(List<PartitionInfo> partitions) {
    PartitionInfo next;
    int tried = 0;
    do {
      next = partitions.get((int) (turn++ % partitions.size()));
    } while (next.leader() == null && ++tried < partitions.size());
    return next.partition();
  }
}
