package io.dure.share.core;

/**
 * Chooses the offset at which a fetch begins to search for available records. Confined to its
 * share-partition.
 *
 * <p>Lower offsets go first, but records that keep becoming due would then starve the higher ones.
 * While many are delayed, or some are retried beyond the delivery limit, deliveries therefore go in
 * laps through the scanned offsets. Each of the latter may cost a worker its process or a whole
 * lock duration, so they also take turns with the records that have never been delivered.
 */
final class DeliveryOrder {
  private final Window window;
  private long lapOffset;
  private long lapEnd;

  /** The offset after the highest one that was delivered since the state was loaded. */
  private long deliveredEnd;

  private boolean lapHasFailingRecords;
  private boolean prefersNewRecords;

  DeliveryOrder(Window window) {
    this.window = window;
  }

  /** Returns the start of the next search. Laps apply from {@code manyDelayed} delayed records. */
  long start(int manyDelayed) {
    if (prefersNewRecords && hasNewRecords()) {
      return deliveredEnd;
    }
    boolean hasLaps = lapHasFailingRecords || window.delayedRecords() >= manyDelayed;
    PendingRecord next = hasLaps ? window.records.nextAvailable(lapOffset) : null;
    if (next == null || next.offset() >= lapEnd) {
      lapOffset = 0;
      lapEnd = window.end();
      lapHasFailingRecords = false;
    }
    return lapOffset;
  }

  /** Returns whether it is the turn of new records, and the scan has found none yet. */
  boolean awaitsNewRecords() {
    return prefersNewRecords && !hasNewRecords();
  }

  private boolean hasNewRecords() {
    return window.records.nextAvailable(deliveredEnd) != null;
  }

  /**
   * @param isFailing whether the record is retried beyond the delivery limit
   */
  void onDelivered(long lastOffset, boolean isFailing) {
    if (!prefersNewRecords || lastOffset < deliveredEnd) {
      lapOffset = lastOffset + 1;
    }
    deliveredEnd = Math.max(deliveredEnd, lastOffset + 1);
    lapHasFailingRecords |= isFailing;
    prefersNewRecords = isFailing;
  }
}
