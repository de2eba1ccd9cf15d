package io.dure.runtime.durability;

import java.nio.ByteBuffer;

/**
 * A ring buffer in which {@link Journal} groups are encoded one after another. The host of a
 * virtual machine reads a group on another processor, and overwriting memory that is still in that
 * processor's cache takes four times as long. Confined to the journal.
 */
final class GroupBuffers {
  /**
   * At half this size, a processor with 32 MiB of shared cache still caches some of the old bytes.
   */
  private static final int RING_BYTES = 8 << 20;

  /** The ring is not allocated until a group reaches this size. */
  private static final int LARGE_GROUP_BYTES = 32 << 10;

  private ByteBuffer ring = JournalGroup.buffer(JournalGroup.BLOCK_BYTES);

  /**
   * Returns a buffer that is valid until the next call.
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
