package io.dure.txn;

import io.dure.base.HeapSize;
import java.util.HashSet;
import java.util.Set;

/**
 * Estimates the heap usage of a transactional ID in its coordinator.
 *
 * <p>An ID takes about 150 bytes plus its length, and during a transaction another 300 plus 28 per
 * partition.
 */
final class TxnSize {
  /** The size of the table entry and the {@link Transaction}. */
  private static final int ID_BYTES = 112;

  /** The size of the partition set, plus the timeout or the marker request. */
  private static final int OPEN_BYTES = 160;

  private static final int PARTITION_BYTES = 28;

  private TxnSize() {}

  /** Returns the size of a transactional ID whose transaction has the given partitions. */
  static long of(String transactionalId, Set<NamedPartition> partitions) {
    long bytes = ID_BYTES + HeapSize.of(transactionalId);
    if (partitions.isEmpty()) {
      return bytes;
    }
    // The timeout keeps a separate copy of the ID.
    bytes += OPEN_BYTES + HeapSize.of(transactionalId);
    Set<String> topics = new HashSet<>();
    for (NamedPartition each : partitions) {
      bytes += PARTITION_BYTES + (topics.add(each.topic()) ? HeapSize.of(each.topic()) : 0);
    }
    return bytes;
  }
}
