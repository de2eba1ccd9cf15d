package io.dure.balance;

import io.dure.base.PartitionId;
import io.dure.model.BalanceOutlook;

/** The sizes and traffic of partitions. Unknown values are 0. */
public interface PartitionWeights {
  /** Returns the size of one replica on disk. */
  long bytes(PartitionId partition);

  /** Returns the traffic of the leader, if the partition has this many replicas. */
  BalanceOutlook.Rates rates(PartitionId partition, int replicas);

  /** See {@link Layout.Hold#RECENT}. */
  boolean keepsLeader(PartitionId partition);
}
