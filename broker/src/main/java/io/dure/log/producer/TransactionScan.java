package io.dure.log.producer;

import io.dure.log.segment.AbortedTxn;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tells during a scan of a log, from its start, which batches belong to aborted transactions, and
 * whether a marker still has data before it. Must get every batch in order.
 */
public final class TransactionScan {
  private final ArrayDeque<AbortedTxn> comingAborted;

  /** Producers in an aborted transaction, and whether any batch of it was seen. */
  private final Map<Long, Boolean> aborted = new HashMap<>();

  private final Set<Long> committed = new HashSet<>();

  /**
   * @param abortedTxns ordered by first offset
   */
  public TransactionScan(List<AbortedTxn> abortedTxns) {
    comingAborted = new ArrayDeque<>(abortedTxns);
  }

  /** Whether a batch belongs to an aborted transaction. Not for control batches. */
  public boolean isAborted(long lastOffset, long producerId, boolean transactional) {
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

  /** For a marker: returns whether no batch of its transaction is left in the log. */
  public boolean endsNothing(long lastOffset, long producerId) {
    begin(lastOffset);
    if (aborted.containsKey(producerId)) {
      return !aborted.remove(producerId);
    }
    return !committed.remove(producerId);
  }

  private void begin(long lastOffset) {
    while (!comingAborted.isEmpty() && comingAborted.peek().firstOffset() <= lastOffset) {
      aborted.put(comingAborted.remove().producerId(), false);
    }
  }
}
