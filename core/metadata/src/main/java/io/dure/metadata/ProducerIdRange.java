package io.dure.metadata;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * The producer IDs that a cluster allocates once it has a mirror. Copied batches keep the IDs of
 * their source, and clusters count from 0, so the range starts where no other cluster's IDs are.
 * All IDs are below 2^53, which JSON parsers represent exactly.
 *
 * <p>The range avoids that of the first source; other clusters in a chain are not compared. A
 * running producer keeps its ID, so it must be restarted to write to a mirrored topic. The next
 * producer of a transactional ID receives a new ID, after any open transaction is aborted with the
 * old one.
 *
 * @param start the first ID (inclusive)
 */
public record ProducerIdRange(long start) {
  public static final long SIZE = 1L << 36;

  /** The slots below this one are left to clusters that count from 0. */
  private static final int FIRST_SLOT = 16;

  private static final int SLOTS = (1 << 17) - FIRST_SLOT;

  /**
   * Returns the range of a cluster whose first mirror has this source. If both IDs select the same
   * slot, the cluster avoids it, and also the slot that the source would take to mirror it back.
   */
  public static ProducerIdRange of(String clusterId, String sourceClusterId) {
    int slot = slot(clusterId);
    if (slot == slot(sourceClusterId)) {
      slot = (slot + (clusterId.compareTo(sourceClusterId) < 0 ? 1 : 2)) % SLOTS;
    }
    return new ProducerIdRange((FIRST_SLOT + slot) * SIZE);
  }

  private static int slot(String clusterId) {
    var crc = new CRC32C();
    crc.update(clusterId.getBytes(StandardCharsets.UTF_8));
    return (int) (crc.getValue() % SLOTS);
  }

  public boolean contains(long producerId) {
    return producerId >= start && producerId - start < SIZE;
  }
}
