package io.dure.runtime.durability;

import java.nio.ByteBuffer;

/**
 * The memory in which groups of the {@link Journal} are encoded: a ring, in which each group
 * follows the last one. The host of a virtual machine reads a group on another processor, and to
 * overwrite what that one still has in its cache takes four times as long. Confined to the journal.
 */
final class GroupBuffers {
  /** With half of it, a processor with 32 MiB of shared cache still has some of the old bytes. */
  private static final int RING_BYTES = 8 << 20;

  /** Until a group has this size, the ring is not worth its memory. */
  private static final int LARGE_GROUP_BYTES = 32 << 10;

  private ByteBuffer ring = JournalGroup.buffer(JournalGroup.BLOCK_BYTES);

  /**
   * A buffer that is valid until the next call.
   *
   * @param bytes a multiple of {@link JournalGroup#BLOCK_BYTES}
   */
  ByteBuffer next(int bytes) {
    if (ring.remaining() < bytes) {
      int wanted = bytes < LARGE_GROUP_BYTES ? bytes : Math.max(bytes, RING_BYTES);
      ring = ring.capacity() < wanted ? JournalGroup.buffer(wanted) : ring.clear();
    }
    ByteBuffer buffer = ring.slice(ring.position(), bytes);
    ring.position(ring.position() + bytes);
    return buffer;
  }
}
