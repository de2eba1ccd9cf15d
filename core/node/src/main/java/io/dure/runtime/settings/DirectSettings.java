package io.dure.runtime.settings;

/**
 * The settings of a node for logs whose appends bypass the page cache.
 *
 * @param cacheBytes the memory for the newest records of all such logs; 0 disables direct writes
 * @param minChunkBytes the smallest unit in which a log takes this memory; a power of two
 * @param maxChunkBytes the largest such unit; a power of two
 */
public record DirectSettings(long cacheBytes, int minChunkBytes, int maxChunkBytes) {
  /** Returns the default settings with the given cache size. */
  public static DirectSettings of(long cacheBytes) {
    return new DirectSettings(cacheBytes, 16 << 10, 256 << 10);
  }
}
