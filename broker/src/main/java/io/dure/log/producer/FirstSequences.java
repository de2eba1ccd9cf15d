package io.dure.log.producer;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalInt;

/**
 * The lowest sequence announced for each producer's transaction before its first batch is appended.
 * If several batches wait for their verification, a later one must not be appended first because
 * its coordinator has answered sooner. Only a leader knows this, for one epoch; without it, only
 * this protection is lost.
 *
 * <p>Bounded: beyond {@value #MOST} producers, the oldest is forgotten.
 */
final class FirstSequences {
  private static final int MOST = 10_000;

  private record First(short epoch, int sequence) {}

  private Map<Long, First> lowest = new LinkedHashMap<>(2);

  /** When a sequence was last announced, by {@link ProducerTracker}. */
  long usedMs;

  void announced(long producerId, short epoch, int sequence) {
    First known = lowest.get(producerId);
    if (known == null
        || epoch > known.epoch()
        || (epoch == known.epoch() && sequence < known.sequence())) {
      lowest.put(producerId, new First(epoch, sequence));
    }
    if (lowest.size() > MOST) {
      lowest.remove(lowest.keySet().iterator().next());
    }
  }

  /** The sequence that has to come first; empty when none was announced in this epoch. */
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
