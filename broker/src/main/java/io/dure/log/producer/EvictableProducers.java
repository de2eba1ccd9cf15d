package io.dure.log.producer;

/** The producer state of one log, as a broker-wide bound sees it. Confined to the log's loop. */
public interface EvictableProducers {
  /** The number of producers, including those whose first batch is only announced. */
  int entries();

  /**
   * When the longest-idle entry that may be evicted was last used, by the tracker's time; {@code
   * Long.MAX_VALUE} if there is none. May be later than the true time.
   */
  long idleSinceMs();

  /**
   * Forgets the longest-idle entries, but no producer with an open transaction. Stops at the first
   * entry that is too recent. Returns the number of evicted entries.
   *
   * @param usedBeforeMs only entries last used before this time of the tracker
   * @param timestampBeforeMs only producers whose last batch has a timestamp before this one
   */
  int evict(int maxEntries, long usedBeforeMs, long timestampBeforeMs);

  /** Moves the count of entries to another tracker. All entries count as used now. */
  void track(ProducerTracker tracker);
}
