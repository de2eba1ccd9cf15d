package io.dure.share.core;

import io.dure.share.core.PendingRecord.Flag;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Links the scanned records of each key in offset order. A chain holds the first pending records of
 * its key; any others are shelved or not scanned yet.
 *
 * <p>Chains grow only at the tail, so a redrive restarts the scan. Held records stay locked
 * meanwhile, and block the earlier records of their keys.
 *
 * <p>The scan continues past blocked records as far as memory allows. A fetch receives at most the
 * deliverable and acquired records divided by the number of members, because the first members
 * would otherwise take all keys.
 */
final class KeyChains {
  private final PendingRecords records;
  private final LastOffsets lastOffsets;

  KeyChains(PendingRecords records, long seed) {
    this.records = records;
    this.lastOffsets = new LastOffsets(seed);
  }

  /** Returns the 64-bit FNV-1a hash. Keys with the same hash are ordered as if they were one. */
  static long hash(ByteBuffer key) {
    long hash = 0xCBF29CE484222325L;
    for (int i = key.position(); i < key.limit(); i++) {
      hash = (hash ^ (key.get(i) & 0xFF)) * 0x100000001B3L;
    }
    return hash;
  }

  void append(PendingRecord record, long key) {
    record.setKey(key);
    long previous = lastOffsets.put(key, record.offset());
    if (previous > record.offset()) {
      records.get(previous).set(Flag.OVERTAKEN, true);
      record.set(Flag.HAS_PREDECESSOR, true);
    } else if (previous != LastOffsets.NONE && previous < record.offset()) {
      records.get(previous).setSuccessor(record.offset());
      record.set(Flag.HAS_PREDECESSOR, true);
    }
  }

  /** Makes a new scan block the earlier records of a key while a member holds this one. */
  void reserve(PendingRecord held) {
    held.set(Flag.CHAINED, true);
    long previous = lastOffsets.put(held.key(), held.offset());
    if (previous != LastOffsets.NONE) {
      records.get(previous).set(Flag.CHAINED, false);
    }
  }

  @Nullable PendingRecord successor(PendingRecord record) {
    return record.is(Flag.HAS_SUCCESSOR) ? records.get(record.successor()) : null;
  }

  /** Removes the first record of a chain, and returns the next. */
  @Nullable PendingRecord removeHead(PendingRecord head) {
    PendingRecord next = successor(head);
    if (next != null) {
      next.set(Flag.HAS_PREDECESSOR, false);
    } else if (head.is(Flag.CHAINED)) {
      lastOffsets.remove(head.key());
    }
    return next;
  }

  /** Ends the chain of a key with {@code last}, or removes the chain if that is null. */
  void cut(long key, @Nullable PendingRecord last) {
    if (last == null) {
      lastOffsets.remove(key);
    } else {
      last.set(Flag.HAS_SUCCESSOR, false);
      lastOffsets.put(key, last.offset());
    }
  }

  void clear() {
    lastOffsets.clear();
  }

  void trim() {
    lastOffsets.trim();
  }

  long sizeBytes(boolean keyOrder) {
    return Math.max(
        lastOffsets.sizeBytes(), keyOrder ? LastOffsets.maxBytes(records.counts.tracked()) : 0);
  }
}
