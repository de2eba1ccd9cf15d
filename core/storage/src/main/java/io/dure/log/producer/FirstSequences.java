package io.dure.log.producer;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalInt;

/**
 * The lowest sequence number announced for each producer's transaction before its first batch is
 * appended. If several batches are awaiting verification, a later batch must not be appended first
 * just because the coordinator responded to it sooner. This state exists only on the leader and for
 * one epoch; losing it disables only this check.
 *
 * <p>If there are more than {@value #MAX_PRODUCERS} producers, the oldest is evicted.
 */
final class FirstSequences {
  private static final int MAX_PRODUCERS = 10_000;

  private record First(short epoch, int sequence) {}

  private Map<Long, First> lowest = new LinkedHashMap<>(2);

  /** The {@link ProducerTracker} time at which a sequence was last announced. */
  long usedMs;

  void announced(long producerId, short epoch, int sequence) {
    First known = lowest.get(producerId);
    if (known == null
        || epoch > known.epoch()
        || (epoch == known.epoch() && sequence < known.sequence())) {
      lowest.put(producerId, new First(epoch, sequence));
    }
    if (lowest.size() > MAX_PRODUCERS) {
      lowest.remove(lowest.keySet().iterator().next());
    }
  }

  /**
   * Returns the sequence number that must be appended first, or empty if none was announced in this
   * epoch.
   */
  OptionalInt of(long producerId, short epoch) {
    First known = lowest.get(producerId);
    return known == null || known.epoch() != epoch
        ? OptionalInt.empty()
        : OptionalInt.of(known.sequence());
  }

  void appended(long producerId) {
    if (!lowest.isEmpty()) {
      lowest.remove(producerId);
    }
  }

  boolean isEmpty() {
    return lowest.isEmpty();
  }

  int size() {
    return lowest.size();
  }

  void clear() {
    lowest = new LinkedHashMap<>(2);
  }
}
