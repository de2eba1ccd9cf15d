package io.dure.log.compaction;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Maps keys to their last offsets in bounded memory. Stores only 128 bits of each key's SHA-256
 * hash; the probability of a collision is negligible. Confined to one thread at a time.
 */
final class KeyOffsets {
  static final long ABSENT = -1;

  /** Three longs per slot; at most three quarters of the slots are in use. */
  private static final int WORDS = 3;

  private static final int MIN_SLOTS = 1 << 10;

  private final int maxKeys;
  private final MessageDigest digest;
  private long[] slots = new long[MIN_SLOTS * WORDS];
  private int size;

  KeyOffsets(int maxKeys) {
    this.maxKeys = maxKeys;
    try {
      this.digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }

  boolean isFull() {
    return size >= maxKeys;
  }

  /** The hash of a key and the offset of a record with that key. */
  record Entry(long high, long low, long offset) {}

  Entry entry(ByteBuffer key, long offset) {
    byte[] hash = hashOf(key);
    return new Entry(longAt(hash, 0), longAt(hash, 8), offset);
  }

  /** Adds an entry. Offsets must increase from call to call. */
  void put(Entry entry) {
    long high = entry.high();
    long low = entry.low();
    int at = slotOf(high, low);
    if (slots[at + 2] == 0) {
      if ((size + 1) * 4L > slots.length / WORDS * 3L) {
        grow();
        at = slotOf(high, low);
      }
      size++;
    }
    slots[at] = high;
    slots[at + 1] = low;
    slots[at + 2] = entry.offset() + 1; // 0 marks a free slot
  }

  /** Returns the last offset of the key, or {@link #ABSENT}. */
  long get(ByteBuffer key) {
    byte[] hash = hashOf(key);
    return slots[slotOf(longAt(hash, 0), longAt(hash, 8)) + 2] - 1;
  }

  private int slotOf(long high, long low) {
    int mask = slots.length / WORDS - 1;
    int slot = (int) high & mask;
    while (slots[slot * WORDS + 2] != 0
        && (slots[slot * WORDS] != high || slots[slot * WORDS + 1] != low)) {
      slot = slot + 1 & mask;
    }
    return slot * WORDS;
  }

  private void grow() {
    long[] before = slots;
    slots = new long[before.length * 2];
    for (int i = 0; i < before.length; i += WORDS) {
      if (before[i + 2] != 0) {
        System.arraycopy(before, i, slots, slotOf(before[i], before[i + 1]), WORDS);
      }
    }
  }

  private byte[] hashOf(ByteBuffer key) {
    digest.reset();
    digest.update(key.duplicate());
    return digest.digest();
  }

  private static long longAt(byte[] bytes, int at) {
    return ByteBuffer.wrap(bytes).getLong(at);
  }
}
