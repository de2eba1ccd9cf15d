package io.dure.model;

/**
 * The state of the file system that has a broker's data directory.
 *
 * @param volume equal for brokers that share the file system
 * @param reserveBytes the free space below which the broker rejects produced records
 */
public record DiskReport(long volume, long totalBytes, long freeBytes, long reserveBytes) {
  private static final int STEPS = 500;

  public DiskReport {
    if (totalBytes <= 0 || freeBytes < 0 || reserveBytes < 0) {
      throw new IllegalArgumentException("invalid disk sizes");
    }
  }

  public long usedBytes() {
    return Math.max(0, totalBytes - freeBytes);
  }

  /** Returns whether the change since an earlier report should be announced at once. */
  public boolean differsFrom(DiskReport earlier) {
    return totalBytes != earlier.totalBytes
        || Math.abs(freeBytes - earlier.freeBytes) > totalBytes / STEPS;
  }
}
