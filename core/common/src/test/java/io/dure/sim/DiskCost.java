package io.dure.sim;

/** The quantities that a {@link SimDisk} reports to its {@link Meter}. */
public enum DiskCost {
  /** Opens, reads, writes, flushes, and calls on names. */
  OPERATIONS,
  READ_BYTES,
  WRITTEN_BYTES,
  LISTED_ENTRIES,
  /** Reads that wait for the device; see {@link SimDisk#evictPages}. */
  UNCACHED_READS,
  /** Bytes that a truncation frees, or a file when it has lost its name and its last descriptor. */
  FREED_BYTES,
  /** The change in the number of open files. */
  DESCRIPTORS,
  /** The change in the size of all files, including deleted ones that are open. */
  USED_BYTES;

  /** Receives each cost within the call that causes it. */
  public interface Meter {
    void count(DiskCost cost, String name, long amount);
  }
}
