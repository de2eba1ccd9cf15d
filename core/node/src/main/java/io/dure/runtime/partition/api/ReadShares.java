package io.dure.runtime.partition.api;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/**
 * Divides the memory for loads among the consumers that are catching up. Their responses together
 * take a quarter of it, and the records that are read ahead for them another, so that a load is
 * normally sent before its memory is reused. Thread-safe.
 */
public final class ReadShares {
  /** A smaller share would make the loads inefficient. A response of this size is sent at once. */
  private static final int MIN_SHARE_BYTES = 1 << 20;

  /** A consumer counts for this long after a fetch. */
  private static final long COUNTED_MS = 5_000;

  /** A consumer that takes longer between two fetches gains little from reading ahead. */
  private static final long FAST_MS = 1_000;

  private final int totalBytes;
  private final LongSupplier clockMs;

  /** The time of each consumer's last fetch, oldest first. */
  private final SequencedMap<Object, Long> fetchedMs = new LinkedHashMap<>();

  public ReadShares(int memoryBytes, LongSupplier clockMs) {
    this.totalBytes = memoryBytes / 4;
    this.clockMs = clockMs;
  }

  /** Returns how many bytes one fetch may load. */
  public synchronized int bytes() {
    long nowMs = clockMs.getAsLong();
    while (!fetchedMs.isEmpty() && nowMs - fetchedMs.firstEntry().getValue() >= COUNTED_MS) {
      fetchedMs.pollFirstEntry();
    }
    return Math.max(totalBytes / Math.max(1, fetchedMs.size()), minBytes());
  }

  /** Records a fetch that has left records to load. Returns whether to read them ahead. */
  public synchronized boolean onBehind(Object consumer) {
    long nowMs = clockMs.getAsLong();
    Long previousMs = fetchedMs.putLast(consumer, nowMs);
    return previousMs != null
        && nowMs - previousMs < FAST_MS
        && totalBytes / fetchedMs.size() >= minBytes();
  }

  private int minBytes() {
    return Math.min(MIN_SHARE_BYTES, totalBytes);
  }
}
