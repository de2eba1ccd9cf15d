package io.dure.txn;

import io.dure.base.HeapSize;
import java.util.HashSet;
import java.util.Set;

/** Estimates the heap that a transactional id takes in its coordinator. */
final class TxnSize {
  /** The table's entry and the {@link Transaction}. */
  private static final int ID_BYTES = 112;

  /** The set of partitions, and the timeout or the request for markers. */
  private static final int OPEN_BYTES = 160;

  private static final int PARTITION_BYTES = 28;

  private TxnSize() {}

  /** The bytes of an id whose transaction has these partitions. */
  static long of(String transactionalId, Set<NamedPartition> partitions) {
    long bytes = ID_BYTES + HeapSize.of(transactionalId);
    if (partitions.isEmpty()) {
      return bytes;
    }
    // The timeout holds its own copy of the id.
    bytes += OPEN_BYTES + HeapSize.of(transactionalId);
    Set<String> topics = new HashSet<>();
    for (NamedPartition each : partitions) {
      bytes += PARTITION_BYTES + (topics.add(each.topic()) ? HeapSize.of(each.topic()) : 0);
    }
    return bytes;
  }
}
