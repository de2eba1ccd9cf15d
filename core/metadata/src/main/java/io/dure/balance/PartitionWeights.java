package io.dure.balance;

import io.dure.base.PartitionId;

/** The sizes and traffic of partitions. Unknown values are 0. */
public interface PartitionWeights {
  PartitionWeights UNKNOWN =
      new PartitionWeights() {
        @Override
        public long bytes(PartitionId partition) {
          return 0;
        }

        @Override
        public long bytesPerSecond(PartitionId partition) {
          return 0;
        }
      };

  /** Returns the size of one replica on disk. */
  long bytes(PartitionId partition);

  /** Returns the rate at which producers write to the partition. */
  long bytesPerSecond(PartitionId partition);
}
