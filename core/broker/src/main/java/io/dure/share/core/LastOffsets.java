package io.dure.share.core;

import java.util.Arrays;

/**
 * The offset of the last pending record of each key, by the key's hash. An open-addressing table,
 * because a {@code HashMap} would take three times the memory.
 */
final class LastOffsets {
  static final long NONE = -1;

  /** The most that a growing table needs for each key. */
  static final int KEY_BYTES = 30;

  private static final int MIN_CAPACITY = 16;

  private final long seed;
  private long[] keys = {};
  private long[] offsets = {};
  private int size;

  /**
   * @param seed a random number, so that a producer cannot choose keys that share a slot
   */
  LastOffsets(long seed) {
    this.seed = seed;
  }

  /** Stores the offset, and returns the previous offset of the key or {@link #NONE}. */
  long put(long key, long offset) {
    if (size >= keys.length * 4L / 5) {
      resize(keys.length * 3 / 2);
    }
    int slot = slotOf(key);
    long previous = offsets[slot];
    size += previous == NONE ? 1 : 0;
    keys[slot] = key;
    offsets[slot] = offset;
    return previous;
  }

  long get(long key) {
    return size == 0 ? NONE : offsets[slotOf(key)];
  }

  int size() {
    return size;
  }

  /** Releases the unused capacity. */
  void trim() {
    if (keys.length > size * 3 / 2) {
      resize(size * 3 / 2);
    }
  }

  /** Removes a key that is present. */
  void remove(long key) {
    int hole = slotOf(key);
    for (int slot = after(hole); offsets[slot] != NONE; slot = after(slot)) {
      // An entry may move back into the hole unless that would put it before its home slot.
      if (distance(home(keys[slot]), slot) >= distance(hole, slot)) {
        keys[hole] = keys[slot];
        offsets[hole] = offsets[slot];
        hole = slot;
      }
    }
    offsets[hole] = NONE;
    size--;
    if (size < keys.length / 8 && keys.length > MIN_CAPACITY) {
      resize(keys.length / 2);
    }
  }

  void clear() {
    keys = new long[0];
    offsets = new long[0];
    size = 0;
  }

  /** Returns the size to which the table can grow with this many keys. */
  static long maxBytes(int keys) {
    return 16L * MIN_CAPACITY + (long) KEY_BYTES * keys;
  }

  long sizeBytes() {
    return 16L * keys.length;
  }

  private int slotOf(long key) {
    int slot = home(key);
    while (offsets[slot] != NONE && keys[slot] != key) {
      slot = after(slot);
    }
    return slot;
  }

  private int home(long key) {
    long mixed = (key ^ seed) * 0x9E3779B97F4A7C15L;
    mixed = (mixed ^ (mixed >>> 32)) * 0x9E3779B97F4A7C15L;
    return (int) Math.unsignedMultiplyHigh(mixed, keys.length);
  }

  private int after(int slot) {
    return slot + 1 == keys.length ? 0 : slot + 1;
  }

  private int distance(int from, int to) {
    return Math.floorMod(to - from, keys.length);
  }

  private void resize(int capacity) {
    long[] oldKeys = keys;
    long[] oldOffsets = offsets;
    keys = new long[Math.max(capacity, MIN_CAPACITY)];
    offsets = new long[keys.length];
    Arrays.fill(offsets, NONE);
    for (int i = 0; i < oldKeys.length; i++) {
      if (oldOffsets[i] != NONE) {
        int slot = slotOf(oldKeys[i]);
        keys[slot] = oldKeys[i];
        offsets[slot] = oldOffsets[i];
      }
    }
  }
}
