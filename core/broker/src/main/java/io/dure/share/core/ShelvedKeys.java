package io.dure.share.core;

import java.util.Arrays;

/**
 * The keys of the records that the current scan has left on the shelf. Later records with these
 * keys must stay there too. If the keys do not all fit, the scan collects those of due records
 * instead, and the next scan tracks exactly these.
 *
 * <p>With key order, a chain is shelved from its tail. A due record with an unknown key stays
 * shelved until the next rescan.
 */
final class ShelvedKeys {
  /** Whether an earlier record with a key is shelved. */
  enum Answer {
    NO,
    YES,
    UNKNOWN
  }

  private static final int MIN_CAPACITY = 2;
  private static final long CLEAR = 0;
  private static final long SHELVED = 1;

  private final LastOffsets keys;
  private int capacity = MIN_CAPACITY;
  private boolean isComplete = true;
  private long[] asked = {};
  private int askedCount;

  /** Questions continue where the last scan ran out of room, so that each record gets its turn. */
  private long askFrom;

  private long nextAskFrom;

  ShelvedKeys(long seed) {
    this.keys = new LastOffsets(seed);
  }

  Answer find(long key) {
    long entry = keys.get(key);
    if (entry == LastOffsets.NONE) {
      return isComplete ? Answer.NO : Answer.UNKNOWN;
    }
    return entry == SHELVED ? Answer.YES : Answer.NO;
  }

  void add(long key) {
    if (keys.get(key) != LastOffsets.NONE || (isComplete && keys.size() < capacity)) {
      keys.put(key, SHELVED);
    } else {
      isComplete = false;
    }
  }

  /** Requests that the next scan track the unknown key of a record that stays shelved. */
  void ask(long key, long offset) {
    if (offset >= askFrom && askedCount < capacity) {
      asked = asked.length < capacity ? Arrays.copyOf(asked, capacity) : asked;
      asked[askedCount++] = key;
      keys.put(key, SHELVED);
    } else if (offset >= askFrom && nextAskFrom == 0) {
      nextAskFrom = offset;
    }
  }

  /** Begins the next scan. */
  void rewind() {
    keys.clear();
    for (int i = 0; i < askedCount; i++) {
      keys.put(asked[i], CLEAR);
    }
    askedCount = 0;
    askFrom = nextAskFrom;
    nextAskFrom = 0;
    isComplete = true;
  }

  void growTo(int keyCount) {
    capacity = Math.max(capacity, keyCount);
  }

  /** Returns the size to which the tables can grow. */
  long sizeBytes() {
    return LastOffsets.maxBytes(2 * capacity) + (long) Long.BYTES * capacity;
  }
}
