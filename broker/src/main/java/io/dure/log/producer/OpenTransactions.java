package io.dure.log.producer;

import java.util.ArrayDeque;
import java.util.TreeMap;

/**
 * The transactions of one log that limit its last stable offset: those without a marker, and those
 * whose marker is not known to be committed. Confined to the log's event loop.
 */
final class OpenTransactions {
  private final TreeMap<Long, Long> undecided = new TreeMap<>(); // first offset to producer

  /**
   * Ended transactions, without those that began after another one and ended before it: they never
   * limit the last stable offset. So both offsets grow from head to tail.
   */
  private final ArrayDeque<Decided> decided = new ArrayDeque<>(0);

  record Decided(long firstOffset, long markerOffset) {}

  void began(long firstOffset, long producerId) {
    undecided.put(firstOffset, producerId);
  }

  /**
   * Returns the first offset of the oldest transaction still open, or else the offset after the
   * marker.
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

  /** Everything below {@code highWatermark} (exclusive) is committed, including its markers. */
  void committedTo(long highWatermark) {
    while (!decided.isEmpty() && decided.getFirst().markerOffset() < highWatermark) {
      decided.removeFirst();
    }
  }

  /**
   * The first offset of a transaction whose outcome is not committed; {@code Long.MAX_VALUE} if
   * there is none.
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
