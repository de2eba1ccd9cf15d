package io.dure.runtime.tail;

import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * Contiguous memory of a {@link ChunkPool}, which is divided into slots of one size. A run of slots
 * starts at a multiple of its length, so that free runs join again. Guarded by the pool.
 */
final class Region {
  final ByteBuffer memory;
  final int slots;

  long lastTakenMs;

  /** Whether the region is returned as soon as all of its slots are free. */
  boolean isLeaving;

  private final BitSet used = new BitSet();
  private int freeSlots;

  Region(ByteBuffer memory, int slotBytes, long nowMs) {
    this.memory = memory;
    this.slots = memory.capacity() / slotBytes;
    this.freeSlots = slots;
    this.lastTakenMs = nowMs;
  }

  int freeSlots() {
    return freeSlots;
  }

  /** Takes the first free run of {@code count} slots. Returns its start, or -1 if there is none. */
  int take(int count) {
    for (int free = 0; freeSlots >= count; ) {
      int start = Math.ceilDiv(used.nextClearBit(free), count) * count;
      if (start + count > slots) {
        break;
      }
      free = used.nextSetBit(start);
      if (free < 0 || free >= start + count) {
        used.set(start, start + count);
        freeSlots -= count;
        return start;
      }
    }
    return -1;
  }

  void free(int start, int count) {
    used.clear(start, start + count);
    freeSlots += count;
  }
}
