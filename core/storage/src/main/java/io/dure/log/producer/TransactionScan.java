package io.dure.log.producer;

import io.dure.log.segment.AbortedTxn;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Determines, during a scan of a log, which batches belong to aborted transactions and whether a
 * marker still has data before it. Every batch must be passed in order.
 */
public final class TransactionScan {
  private final Supplier<Optional<AbortedTxn>> abortedTxns;
  private Optional<AbortedTxn> upcoming;

  /** Producers in an aborted transaction, and whether any batch of it was seen. */
  private final Map<Long, Boolean> aborted = new HashMap<>();

  private final Set<Long> committed = new HashSet<>();

  /**
   * @param abortedTxns returns the next transaction in the order of first offsets, or empty after
   *     the last
   */
  public TransactionScan(Supplier<Optional<AbortedTxn>> abortedTxns) {
    this.abortedTxns = abortedTxns;
    this.upcoming = abortedTxns.get();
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
    while (upcoming.isPresent() && upcoming.get().firstOffset() <= lastOffset) {
      AbortedTxn next = upcoming.get();
      upcoming = abortedTxns.get();
      // A transaction that ended before the scan began has no marker in it.
      if (next.lastOffset() >= lastOffset) {
        aborted.put(next.producerId(), false);
      }
    }
  }
}
