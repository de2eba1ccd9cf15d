package io.dure.runtime.settings;

import io.dure.base.DiskFile;
import io.dure.durability.DirectLimits;

/**
 * The settings of a node for logs whose appends bypass the page cache.
 *
 * @param cacheBytes the memory for the newest records of all such logs; 0 disables direct writes
 * @param chunkBytes the unit in which a log takes this memory; a multiple of the disk's block size
 * @param preallocatedBytes the amount by which a segment file is extended ahead of its records
 */
public record DirectSettings(
    long cacheBytes, int chunkBytes, int preallocatedBytes, DirectLimits limits) {
  /** Returns the default settings with the given cache size. */
  public static DirectSettings of(long cacheBytes) {
    return new DirectSettings(cacheBytes, 256 << 10, 16 << 20, new DirectLimits(64, 24 << 10));
  }

  /** Returns the size of the writes in which journaled appends reach the page cache. */
  public int gatheredBytes() {
    return Math.max(DiskFile.SECTOR_BYTES, chunkBytes / 4);
  }
}
