package io.dure.log.compaction;

import io.dure.log.format.ByteSink;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * Maps keys to their last offsets in bounded memory. Stores only 126 bits of each key's SHA-256
 * hash; the probability of a collision is negligible. Confined to one thread at a time.
 */
final class KeyOffsets {
  static final long ABSENT = -1;

  /** Three longs per slot; at most three quarters of the slots are in use. */
  private static final int WORDS = 3;

  private static final int MIN_SLOTS = 1 << 9;

  /** The hash of a key and the offset of a record with that key. */
  record Entry(long high, long low, long offset) {}

  private final int maxKeys;
  private final MessageDigest digest;
  private final ByteSink keySink;
  private final byte[] salt;
  private long[] slots;
  private int size;

  /**
   * @param salt varies the hashes, so that no fixed set of keys falls into one slot or round
   */
  KeyOffsets(int maxKeys, long salt) {
    this.maxKeys = maxKeys;
    this.salt = ByteBuffer.allocate(Long.BYTES).putLong(salt).array();
    this.slots = slotsAbove(MIN_SLOTS);
    try {
      this.digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
    this.keySink = digest::update;
  }

  /** Allocates the next size. The sizes double, and the last one is just enough for all keys. */
  private long[] slotsAbove(int count) {
    int next = maxKeys / 3 * 4 + 4;
    while (next / 2 > count) {
      next /= 2;
    }
    return new long[next * WORDS];
  }

  boolean isFull() {
    return size >= maxKeys;
  }

  /** Returns the receiver of the key to which the next {@link #entry} or {@link #get} refers. */
  ByteSink beginKey() {
    digest.reset();
    digest.update(salt);
    return keySink;
  }

  Entry entry(long offset) {
    ByteBuffer hash = ByteBuffer.wrap(digest.digest());
    return new Entry(hash.getLong() >>> 1, hash.getLong() >>> 1, offset);
  }

  /**
   * Adds an entry to a table that is not full. Offsets must increase from call to call.
   *
   * @return the key's previous offset, or {@link #ABSENT}
   */
  long put(Entry entry) {
    if ((size + 1) * 4L > slots.length / WORDS * 3L) {
      grow();
    }
    int at = slotOf(entry.high(), entry.low());
    long previous = slots[at + 2] - 1;
    if (previous == ABSENT) {
      size++;
    }
    slots[at] = entry.high();
    slots[at + 1] = entry.low();
    slots[at + 2] = entry.offset() + 1; // 0 marks a free slot
    return previous;
  }

  /** Returns the last offset of the key, or {@link #ABSENT}. */
  long get() {
    Entry entry = entry(ABSENT);
    return slots[slotOf(entry.high(), entry.low()) + 2] - 1;
  }

  /**
   * Moves all entries into one run. The slots are nearly in order, which suits an insertion sort.
   */
  void drainTo(SortedRuns runs) {
    int end = 0;
    for (int from = 0; from < slots.length; from += WORDS) {
      long high = slots[from];
      long low = slots[from + 1];
      long offset = slots[from + 2] - 1;
      if (offset != ABSENT) {
        int at = end;
        while (at > 0 && slots[at - WORDS] > high) {
          at -= WORDS;
        }
        System.arraycopy(slots, at, slots, at + WORDS, end - at);
        slots[at] = high;
        slots[at + 1] = low;
        slots[at + 2] = offset;
        end += WORDS;
      }
    }
    for (int at = 0; at < end; at += WORDS) {
      runs.add(slots[at], slots[at + 1], slots[at + 2]);
    }
    Arrays.fill(slots, 0);
    size = 0;
  }

  /** Removes all entries, and releases their memory. */
  void clear() {
    slots = slotsAbove(MIN_SLOTS);
    size = 0;
  }

  private int slotOf(long high, long low) {
    int at = (int) Math.multiplyHigh(high, 2L * (slots.length / WORDS)) * WORDS;
    while (slots[at + 2] != 0 && (slots[at] != high || slots[at + 1] != low)) {
      at = at + WORDS == slots.length ? 0 : at + WORDS;
    }
    return at;
  }

  private void grow() {
    long[] before = slots;
    slots = slotsAbove(before.length / WORDS);
    for (int i = 0; i < before.length; i += WORDS) {
      if (before[i + 2] != 0) {
        System.arraycopy(before, i, slots, slotOf(before[i], before[i + 1]), WORDS);
      }
    }
  }
}
