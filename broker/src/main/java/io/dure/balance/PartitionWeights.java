package io.dure.balance;

import io.dure.base.PartitionId;

/** Sizes and traffic of partitions; 0 where they are not known. */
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

  /** Size of one replica on disk. */
  long bytes(PartitionId partition);

  /** Rate at which producers write to the partition. */
  long bytesPerSecond(PartitionId partition);
}
