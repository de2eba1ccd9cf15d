package io.dure.log.producer;

import java.util.ArrayDeque;
import java.util.TreeMap;

/**
 * The transactions of a log that limit its last stable offset: transactions without a marker, and
 * transactions whose marker is not known to be committed. Confined to the log's event loop.
 */
final class OpenTransactions {
  private final TreeMap<Long, Long> undecided = new TreeMap<>(); // first offset to producer

  /**
   * Completed transactions. A transaction that started after another and ended before it is
   * omitted, because it never limits the last stable offset. Both offsets therefore increase from
   * head to tail.
   */
  private final ArrayDeque<Decided> decided = new ArrayDeque<>(0);

  record Decided(long firstOffset, long markerOffset) {}

  void began(long firstOffset, long producerId) {
    undecided.put(firstOffset, producerId);
  }

  /**
   * Completes a transaction. Returns the first offset of the oldest open transaction, or the offset
   * after the marker if no transaction is open.
   */
  long ended(long firstOffset, long markerOffset) {
    undecided.remove(firstOffset);
    addDecided(new Decided(firstOffset, markerOffset));
    return undecided.isEmpty() ? markerOffset + 1 : undecided.firstKey();
  }

  void addDecided(Decided ended) {
    while (!decided.isEmpty() && decided.getLast().firstOffset() >= ended.firstOffset()) {
      decided.removeLast();
    }
    decided.addLast(ended);
  }

  /**
   * Records that all offsets below {@code highWatermark} (exclusive) are committed, including
   * markers.
   */
  void committedTo(long highWatermark) {
    while (!decided.isEmpty() && decided.getFirst().markerOffset() < highWatermark) {
      decided.removeFirst();
    }
  }

  /**
   * Returns the first offset of the oldest transaction whose outcome is not committed, or {@code
   * Long.MAX_VALUE} if there is no such transaction.
   */
  long firstUnstable() {
    long first = undecided.isEmpty() ? Long.MAX_VALUE : undecided.firstKey();
    return decided.isEmpty() ? first : Math.min(first, decided.getFirst().firstOffset());
  }

  Iterable<Decided> decided() {
    return decided;
  }

  int decidedCount() {
    return decided.size();
  }

  void clear() {
    undecided.clear();
    decided.clear();
  }

  void replaceBy(OpenTransactions other) {
    clear();
    undecided.putAll(other.undecided);
    decided.addAll(other.decided);
  }
}
