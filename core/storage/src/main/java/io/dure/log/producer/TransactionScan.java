package io.dure.log.producer;

import io.dure.log.segment.AbortedTxn;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Determines, during a scan of a log, which batches belong to aborted transactions and whether a
 * marker still has data before it. Every batch must be passed in order.
 */
public final class TransactionScan {
  private final ArrayDeque<AbortedTxn> upcomingAborted;

  /** Producers in an aborted transaction, and whether any batch of it was seen. */
  private final Map<Long, Boolean> aborted = new HashMap<>();

  private final Set<Long> committed = new HashSet<>();

  /**
   * @param abortedTxns ordered by first offset
   */
  public TransactionScan(List<AbortedTxn> abortedTxns) {
    upcomingAborted = new ArrayDeque<>(abortedTxns);
  }

  /**
   * Returns whether a batch belongs to an aborted transaction. Must not be called for control
   * batches.
   */
  public boolean onBatchRead(long lastOffset, long producerId, boolean transactional) {
    if (!transactional) {
      return false;
    }
    begin(lastOffset);
    if (aborted.containsKey(producerId)) {
      aborted.put(producerId, true);
      return true;
    }
    committed.add(producerId);
    return false;
  }

  /** Processes a marker and returns whether no batch of its transaction remains in the log. */
  public boolean onMarkerRead(long lastOffset, long producerId) {
    begin(lastOffset);
    if (aborted.containsKey(producerId)) {
      return !aborted.remove(producerId);
    }
    return !committed.remove(producerId);
  }

  private void begin(long lastOffset) {
    while (!upcomingAborted.isEmpty() && upcomingAborted.peek().firstOffset() <= lastOffset) {
      AbortedTxn next = upcomingAborted.remove();
      // A transaction that ended before the scan began has no marker in it.
      if (next.lastOffset() >= lastOffset) {
        aborted.put(next.producerId(), false);
      }
    }
  }
}
