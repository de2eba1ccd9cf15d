package io.dure.runtime.settings;

import io.dure.durability.DirectLimits;

/**
 * The settings of a node for logs whose appends bypass the page cache.
 *
 * @param cacheBytes the memory for the newest records of all such logs; 0 disables direct writes.
 *     If negative, it is derived from the heap size
 * @param chunkBytes the unit in which a log takes this memory; a multiple of the disk's block size
 * @param preallocatedBytes the amount by which a segment file is extended ahead of its records
 */
public record DirectSettings(
    long cacheBytes, int chunkBytes, int preallocatedBytes, DirectLimits limits) {
  private static final long MAX_DERIVED_BYTES = 256L << 20;

  /** Returns the default settings with the given cache size. */
  public static DirectSettings of(long cacheBytes) {
    return new DirectSettings(cacheBytes, 256 << 10, 16 << 20, new DirectLimits(128, 48 << 10));
  }

  /** Returns the size of the cache for a broker with the given heap. */
  public long cacheBytes(long heapBytes) {
    return cacheBytes >= 0 ? cacheBytes : Math.min(MAX_DERIVED_BYTES, heapBytes / 8);
  }
}
